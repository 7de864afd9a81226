/** Displays the details of the selected node or intersection, and the actions available for it. */

import { OrderList } from '../elements/order-list.tsx';
import type { Action } from '../model/actions.ts';
import { type NodeView, outermost, placeOf, roleOf, type Streets } from '../model/district-view.ts';
import { milliseconds } from '../view-model/format.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { LinkPanel } from './link-panel.tsx';
import { PreemptPanel } from './preempt-panel.tsx';
import { SignalsPanel } from './signals-panel.tsx';

const STALL_S = 5;
const DRIFT_PPM = 2000;

export const SelectionPanel = ({ model }: { model: ViewModel }) => {
  const moment = model.slow.value;
  const { node, intersection } = model.selection.value;
  if (!moment) return null;
  const { district } = moment;
  const selected = node === undefined ? undefined : district.nodes.get(node);
  return (
    <>
      {selected && <NodePanel model={model} node={selected} streets={district.streets} />}
      {intersection !== undefined && <OrderList district={district} intersection={intersection} />}
      {intersection !== undefined && (
        <SignalsPanel model={model} moment={moment} intersection={intersection} />
      )}
      {intersection !== undefined && (
        <PreemptPanel model={model} district={district} intersection={intersection} />
      )}
      {selected && <LinkPanel model={model} district={district} node={selected.node} />}
    </>
  );
};

interface NodePanelProps {
  readonly model: ViewModel;
  readonly node: NodeView;
  readonly streets: Streets;
}

const NodePanel = ({ model, node, streets }: NodePanelProps) => {
  const place = node.intersection && placeOf(streets, node.intersection);
  const isThere = node.standing !== 'down' && node.standing !== 'unknown';
  const facts: (readonly [string, string | number | undefined])[] = [
    ['Role', node.standing === 'stalled' ? 'suspended' : roleOf(node)],
    ['Leader', node.leader],
    ['Term', isThere ? node.term : undefined],
    ['Commit index', isThere ? node.commit : undefined],
    ['Plan', node.plan],
    ['Stage', node.stage && `${node.stage} (${node.mode})`],
    ['Clock error', node.boundMs === undefined ? undefined : `± ${milliseconds(node.boundMs)}`],
    ['Clock drift', node.driftPpm === 0 ? undefined : `${node.driftPpm} µs/s`],
    ['Cluster', node.group],
    ['PID', node.pid],
  ];
  return (
    <section aria-label={`Node ${node.node}`}>
      <h2>
        {node.node} <span class="faint">{place}</span>
      </h2>
      <dl class="facts">
        {facts.map(
          ([name, value]) =>
            value !== undefined && (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{value}</dd>
              </div>
            ),
        )}
      </dl>
      <NodeActions model={model} node={node} />
      <Machines node={node} />
      {node.trouble !== undefined && <p class="bad">{node.trouble}</p>}
    </section>
  );
};

const NodeActions = ({ model, node: view }: { model: ViewModel; node: NodeView }) => {
  const { node, standing } = view;
  const isDrifting = view.driftPpm !== 0;
  const isDown = standing === 'down';
  const ppm = isDrifting ? 0 : DRIFT_PPM;
  const actions: { text: string; title: string; action: Action; done: string; isOff: boolean }[] = [
    {
      text: 'Kill',
      title: 'Terminate the node immediately with SIGKILL, without notifying its peers',
      action: { kind: 'kill', node },
      done: `${node} was killed.`,
      isOff: isDown,
    },
    {
      text: 'Stop',
      title: 'Shut the node down gracefully, transferring leadership if it is the leader',
      action: { kind: 'stop', node },
      done: `${node} is shutting down.`,
      isOff: isDown,
    },
    {
      text: `Suspend for ${STALL_S} s`,
      title: 'Suspend the process with SIGSTOP, then resume it with SIGCONT',
      action: { kind: 'stall', node, forS: STALL_S },
      done: `${node} is suspended for ${STALL_S} s.`,
      isOff: isDown,
    },
    {
      text: 'Restart',
      title: 'Restart the node with its persisted state',
      action: { kind: 'restart', node },
      done: `${node} is starting.`,
      isOff: !isDown,
    },
    {
      text: isDrifting ? 'Correct clock' : 'Skew clock',
      title: `Turn a host clock drift of ${DRIFT_PPM} µs/s on or off`,
      action: { kind: 'drift', node, ppm },
      done: `Clock drift of ${node} set to ${ppm} µs/s.`,
      isOff: false,
    },
  ];
  const offered = actions.filter(({ action }) => model.source.can(action.kind));
  if (offered.length === 0) return null;
  return (
    <fieldset class="action-buttons" aria-label={`Fault injection for ${node}`}>
      {offered.map(({ text, title, action, done, isOff }) => (
        <button
          key={action.kind}
          type="button"
          class={action.kind === 'kill' ? 'bad' : ''}
          title={title}
          disabled={isOff}
          onClick={() => void model.act(action, done)}
        >
          {text}
        </button>
      ))}
    </fieldset>
  );
};

const Machines = ({ node: { machines } }: { node: NodeView }) => {
  const names = Object.keys(machines).sort();
  if (names.length === 0) return null;
  return (
    <details class="machines">
      <summary>{names.length} state machines</summary>
      <dl class="facts">
        {names.map((name) => (
          <div key={name} title={JSON.stringify(machines[name])}>
            <dt>{name}</dt>
            <dd>{stateText(machines[name])}</dd>
          </div>
        ))}
      </dl>
    </details>
  );
};

/**
 * Formats a state value as a dotted path, such as `follower.waiting`. For a parallel state, only
 * the first region is shown.
 */
const stateText = (value: unknown): string => {
  const name = outermost(value) ?? '';
  if (typeof value !== 'object' || value === null) return name;
  return `${name}.${stateText((value as Record<string, unknown>)[name])}`;
};
