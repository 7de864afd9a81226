/** Table of nodes, showing each node's own state and its status as observed by its peers. */

import { signOf } from '../../elements/badge.ts';
import { type DistrictView, leaderOf, type NodeView, roleOf } from '../../model/district-view.ts';
import { bytesText, milliseconds } from '../../view-model/format.ts';
import type { Moment, ViewModel } from '../../view-model/view-model.ts';
import { suspicionLevelsAt } from './suspicion-level.ts';

interface Props {
  readonly model: ViewModel;
  readonly moment: Moment;
}

const HEADS: readonly (readonly [string, string])[] = [
  ['Node', 'The node and the intersection that it controls'],
  ['Role', 'The node’s role in the cluster; V marks a voter'],
  ['Term', 'The latest election term known to the node'],
  ['Commit', 'The highest log index that the node knows to be committed'],
  ['View', 'Peers in the node’s membership view, out of all other running nodes'],
  ['φ', 'The failure detector’s suspicion level for the node, and how many peers suspect it'],
  ['Incarnation', 'The node’s incarnation number, which increases with every restart'],
  ['Clock', 'Maximum offset between the node’s clock and cluster time'],
  ['Sent', 'Bytes sent per second'],
  ['Received', 'Bytes received per second'],
  ['Stage', 'The stage that is currently green, and the control mode'],
];

export const NodeTable = ({ model, moment }: Props) => {
  const { district } = moment;
  const { nodes } = district;
  const silences = suspicionLevelsAt(moment);
  const running = [...nodes.values()].filter((node) => isRunning(node)).length;
  const leader = leaderOf(district)?.node;
  const voters = new Set(district.voters.map(({ node }) => node));
  return (
    <div class="scrolled node-table">
      <table>
        <caption class="unseen">Nodes</caption>
        <thead>
          <tr>
            {HEADS.map(([name, meaning]) => (
              <th key={name} scope="col" title={meaning}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {[...nodes.values()].map((node) => (
            <Row
              key={node.node}
              model={model}
              node={node}
              district={district}
              running={running}
              isLeader={node.node === leader}
              isVoter={voters.has(node.node)}
              silence={silences.get(node.node)}
            />
          ))}
        </tbody>
      </table>
    </div>
  );
};

const isRunning = ({ standing }: NodeView) => standing === 'up' || standing === 'stalled';

interface RowProps {
  readonly model: ViewModel;
  readonly district: DistrictView;
  /** The node's suspicion level φ, as observed by the leader. */
  readonly silence: number | undefined;
  readonly node: NodeView;
  readonly running: number;
  readonly isLeader: boolean;
  readonly isVoter: boolean;
}

const Row = ({ model, node, district, running, isLeader, isVoter, silence }: RowProps) => {
  const isChosen = model.selection.value.node === node.node;
  const role = node.standing === 'stalled' ? 'suspended' : roleOf(node);
  const isThere = isRunning(node);
  const select = () => {
    const { node: id, intersection } = node;
    model.selection.value = { node: id, ...(intersection !== undefined && { intersection }) };
  };
  return (
    <tr class={isChosen ? 'chosen' : ''} data-node={node.node} data-role={role}>
      <th scope="row">
        <button type="button" class="plain" onClick={select}>
          {node.node}
        </button>{' '}
        <span class="faint">{node.intersection}</span>
      </th>
      <td class={`role ${isLeader ? 'leader' : role}`}>
        <span aria-hidden="true">{signOf(node)}</span> {role}
        {isVoter && <abbr title="voter"> V</abbr>}
      </td>
      <td class="number">{isThere ? node.term : ''}</td>
      <td class="number">{isThere ? node.commit : ''}</td>
      <td class="number">{isThere ? viewText(node, running) : ''}</td>
      <td>{suspicionText(node, district, silence)}</td>
      <td class="number">{node.incarnation}</td>
      <td class="number">{node.boundMs === undefined ? '' : `± ${milliseconds(node.boundMs)}`}</td>
      <td class="number">{bytesText(node.said.perSecond)}</td>
      <td class="number">{bytesText(node.heard.perSecond)}</td>
      <td>
        {isThere && node.stage} <span class="faint">{isThere && node.mode}</span>
      </td>
    </tr>
  );
};

/**
 * Formats the size of a node's membership view. Returns a dash for an observer's journal, which
 * records neither membership views nor machine states.
 */
const viewText = ({ view, machines }: NodeView, running: number): string => {
  const isObserved = Object.keys(machines).length === 0 && running > 1;
  return isObserved ? '–' : `${view.size} / ${running - 1}`;
};

const suspicionText = (
  { node, phi, standing }: NodeView,
  { nodes }: DistrictView,
  silence: number | undefined,
): string => {
  const phis = [...nodes.values()].flatMap(({ view }) => view.get(node)?.suspected?.phi ?? []);
  if (phis.length > 0) return `φ ${Math.max(...phis).toFixed(1)}, suspected by ${phis.length}`;
  const heard = phi ?? (standing === 'down' ? undefined : silence);
  return heard === undefined ? '' : `φ ${heard.toFixed(1)}`;
};
