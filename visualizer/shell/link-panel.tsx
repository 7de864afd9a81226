/**
 * Fault injection controls for the network link between the selected node and a peer. Faults apply
 * in both directions.
 */
import { useState } from 'preact/hooks';
import type { Action } from '../model/actions.ts';
import type { DistrictView } from '../model/district-view.ts';
import { isCut } from '../model/network-view.ts';
import type { ViewModel } from '../view-model/view-model.ts';

const ADDED_DELAY_MS = 300;

interface Props {
  readonly model: ViewModel;
  readonly district: DistrictView;
  readonly node: string;
}

export const LinkPanel = ({ model, district, node }: Props) => {
  const [selectedPeer, setSelectedPeer] = useState('');
  const others = listPeers(district, node);
  const peer = others.includes(selectedPeer) ? selectedPeer : others[0];
  if (peer === undefined || !model.can('cut')) return null;
  const { network } = district;
  const slow = network.slow.find(([from, to]) => from === node && to === peer);
  const endpoints = { from: node, to: peer };
  const link = `The link between ${node} and ${peer}`;
  const actions: { text: string; action: Action; successText: string }[] = [
    { text: 'Disconnect', action: { kind: 'cut', ...endpoints }, successText: `${link} is down.` },
    {
      text: `Delay by ${ADDED_DELAY_MS} ms`,
      action: { kind: 'slow', ...endpoints, byMs: ADDED_DELAY_MS },
      successText: `${link} has ${ADDED_DELAY_MS} ms of added delay.`,
    },
    {
      text: 'Restore',
      action: { kind: 'mend', ...endpoints },
      successText: `${link} is restored.`,
    },
  ];
  const state = isCut(network, node, peer)
    ? 'disconnected'
    : slow
      ? `${slow[2]} ms added delay`
      : 'normal';
  return (
    <section aria-label="Link">
      <h2>
        Link to{' '}
        <select
          aria-label="Peer node"
          value={peer}
          onChange={({ currentTarget }) => setSelectedPeer(currentTarget.value)}
        >
          {others.map((id) => (
            <option key={id} value={id}>
              {id}
            </option>
          ))}
        </select>{' '}
        <span class="faint">{state}</span>
      </h2>
      <div class="action-buttons">
        {actions.map(({ text, action, successText }) => (
          <button key={text} type="button" onClick={() => void model.act(action, successText)}>
            {text}
          </button>
        ))}
      </div>
    </section>
  );
};

/** Lists all other nodes, starting with those at the same or a neighbouring intersection. */
const listPeers = ({ nodes, streets }: DistrictView, node: string): string[] => {
  const own = nodes.get(node)?.intersection;
  const neighbours = new Set(
    streets.links.flatMap(({ from, to }) => (from === own ? [to] : to === own ? [from] : [])),
  );
  const isNear = (id: string) => {
    const intersection = nodes.get(id)?.intersection;
    return intersection !== undefined && (intersection === own || neighbours.has(intersection));
  };
  const others = [...nodes.keys()].filter((id) => id !== node);
  return [...others.filter(isNear), ...others.filter((id) => !isNear(id))];
};
