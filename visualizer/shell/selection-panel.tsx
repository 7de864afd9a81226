/** Displays the details of the selected node or intersection, and the actions available for it. */

import { planNameOf } from '../../machines/district/commands/plan-ids.ts';
import { OrderList } from '../elements/order-list.tsx';
import type { Action } from '../model/actions.ts';
import {
  type DistrictView,
  describeControl,
  findServedStage,
  formatIntersection,
  type NodeView,
  topLevelStateOf,
} from '../model/district-view.ts';
import { labelRole, labelState } from '../model/role-labels.ts';
import { formatMilliseconds, formatTimestamp } from '../view-model/format.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { LinkPanel } from './link-panel.tsx';
import { PreemptPanel } from './preempt-panel.tsx';
import { SignalsPanel } from './signals-panel.tsx';
import { onSingleClick } from './single-click.ts';

const STALL_S = 5;
const DRIFT_PPM = 2000;

export const SelectionPanel = ({ model }: { model: ViewModel }) => {
  const frame = model.throttledFrame.value;
  const { node, intersection } = model.selection.value;
  if (!frame) return null;
  const { district } = frame;
  const selected = node === undefined ? undefined : district.nodes.get(node);
  const described = district.streets.intersections.find(({ id }) => id === intersection);
  return (
    <>
      <section>
        <div class="action-buttons">
          {intersection !== undefined && (
            <button type="button" onClick={() => model.openIntersection(intersection)}>
              Open intersection view (I)
            </button>
          )}
          <button
            type="button"
            aria-label="Close the details"
            title="Close the details (Escape)"
            onClick={() => {
              model.selection.value = {};
            }}
          >
            ✕
          </button>
        </div>
      </section>
      {selected && <NodePanel model={model} node={selected} district={district} />}
      {intersection !== undefined && <OrderList district={district} intersection={intersection} />}
      {described && <SignalsPanel model={model} frame={frame} intersection={described} />}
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
  readonly district: DistrictView;
}

const NodePanel = ({ model, node, district }: NodePanelProps) => {
  const intersectionLabel =
    node.intersection && formatIntersection(district.streets, node.intersection);
  const isRunning = node.standing !== 'down' && node.standing !== 'unknown';
  const control = describeControl(node);
  const details: (readonly [string, string | number | undefined])[] = [
    ['Role', labelRole(district, node)],
    ['Leader', node.leader],
    ['Term', isRunning ? node.term : undefined],
    ['Commit', isRunning ? node.commit : undefined],
    ['Plan', node.plan && planNameOf({ id: node.plan })],
    ['Stage', findServedStage(node)],
    ['Mode', control?.mode],
    ['Reason', control?.reason],
    [
      'Clock error',
      node.boundMs === undefined ? undefined : `± ${formatMilliseconds(node.boundMs)}`,
    ],
    ['Clock drift', node.driftPpm === 0 ? undefined : `${node.driftPpm} µs/s`],
    ['Cluster', node.group],
    ['PID', node.pid],
  ];
  return (
    <section aria-label={`Node ${node.node}`}>
      <h2>
        {node.node} <span class="faint">{intersectionLabel}</span>
      </h2>
      <dl class="facts">
        {details.map(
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
      {node.trouble !== undefined && (
        <p class="bad">
          {node.troubleMs !== undefined && `At ${formatTimestamp(node.troubleMs)}: `}
          {node.trouble}
        </p>
      )}
    </section>
  );
};

const NodeActions = ({ model, node: view }: { model: ViewModel; node: NodeView }) => {
  const { node, standing } = view;
  const isDrifting = view.driftPpm !== 0;
  const isDown = standing === 'down';
  const ppm = isDrifting ? 0 : DRIFT_PPM;
  const actions: {
    text: string;
    title: string;
    action: Action;
    successText: string;
    isDisabled: boolean;
  }[] = [
    {
      text: 'Kill',
      title: 'Terminate the node immediately with SIGKILL, without notifying its peers',
      action: { kind: 'kill', node },
      successText: `${node} was killed.`,
      isDisabled: isDown,
    },
    {
      text: 'Stop',
      title: 'Shut the node down gracefully, transferring leadership if it is the leader',
      action: { kind: 'stop', node },
      successText: `${node} is shutting down.`,
      isDisabled: isDown,
    },
    {
      text: `Suspend for ${STALL_S} s`,
      title: 'Suspend the process with SIGSTOP, then resume it with SIGCONT',
      action: { kind: 'stall', node, forS: STALL_S },
      successText: `${node} is suspended for ${STALL_S} s.`,
      isDisabled: isDown,
    },
    {
      text: 'Restart',
      title: 'Restart the node with its persisted state',
      action: { kind: 'restart', node },
      successText: `${node} is starting.`,
      isDisabled: !isDown,
    },
    {
      text: isDrifting ? 'Correct clock' : 'Skew clock',
      title: `Turn a host clock drift of ${DRIFT_PPM} µs/s on or off`,
      action: { kind: 'drift', node, ppm },
      successText: `Clock drift of ${node} set to ${ppm} µs/s.`,
      isDisabled: false,
    },
  ];
  const supported = actions.filter(({ action }) => model.can(action.kind));
  if (supported.length === 0) return null;
  return (
    <fieldset class="action-buttons" aria-label={`Fault injection for ${node}`}>
      {supported.map(({ text, title, action, successText, isDisabled }) => (
        <button
          key={action.kind}
          type="button"
          class={action.kind === 'kill' ? 'bad' : ''}
          title={title}
          disabled={isDisabled}
          onClick={onSingleClick(() => model.act(action, successText))}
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
            <dd>{labelState(name, formatStateValue(machines[name]))}</dd>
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
const formatStateValue = (value: unknown): string => {
  const name = topLevelStateOf(value) ?? '';
  if (typeof value !== 'object' || value === null) return name;
  return `${name}.${formatStateValue((value as Record<string, unknown>)[name])}`;
};
