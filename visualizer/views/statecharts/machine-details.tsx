/**
 * Shows the details of a machine that are not visible in its statechart: its last transition, the
 * events that it currently handles, and its context.
 */

import { formatMessageType } from '../../../protocol/cluster/raft-names.ts';
import { labelState } from '../../model/role-labels.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { listActiveStates } from './activity.ts';
import { type Chart, listHandledEvents } from './chart.ts';
import { formatStateValue } from './implementation-names.ts';
import { describeCause, type LastStep } from './last-step.ts';
import { MachineContext } from './machine-context.tsx';
import { findPeerReason } from './peer-states.ts';
import { TrailList } from './trail-list.tsx';

interface Props {
  readonly model: ViewModel;
  readonly playback: PlaybackFrame;
  readonly chart: Chart;
  readonly node: string;
  readonly value: unknown;
  readonly step: LastStep | undefined;
  /** True if the transition was taken in the current step of a replay. */
  readonly hasSpotlight: boolean;
}

export const MachineDetails = ({
  model,
  playback,
  chart,
  node,
  value,
  step,
  hasSpotlight,
}: Props) => {
  const active = listActiveStates(value);
  const handledEvents = new Set(
    chart.transitions.filter(({ from }) => active.has(from)).map(({ trigger }) => trigger),
  );
  const view = playback.district.nodes.get(node);
  const reason = view && findPeerReason(view, chart.name);
  return (
    <div class="chart-facts">
      <section aria-label="Last transition" class={hasSpotlight ? 'spotlight' : ''}>
        <h2>Last transition</h2>
        {step ? (
          <>
            <p>
              <button type="button" class="plain" onClick={() => model.pause(step.shownMs)}>
                <time title={`${Math.round(playback.t - step.atMs)} ms before the displayed time`}>
                  {formatTimestamp(step.atMs)}
                </time>
              </button>
            </p>
            <p class="values">
              {labelState(chart.name, formatStateValue(step.from))} <span class="faint">→</span>{' '}
              <strong>{labelState(chart.name, formatStateValue(step.to))}</strong>
            </p>
            <p title="Inferred from the preceding event, because a journal records only states">
              {describeCause(step)}
            </p>
          </>
        ) : (
          !reason && (
            <p class="faint">
              {value === undefined ? 'The machine reports no state.' : 'None yet.'}
            </p>
          )
        )}
        {reason && <p>Reason: {reason}</p>}
      </section>
      <MachineContext model={model} playback={playback} node={node} machine={chart.name} />
      <TrailList model={model} playback={playback} machine={chart.name} />
      <section aria-label="Events">
        <h2>Handled events</h2>
        <ul>
          {listHandledEvents(chart).map((type) => (
            <li key={type} class={handledEvents.has(type) ? '' : 'faint'}>
              <span aria-hidden="true">{handledEvents.has(type) ? '●' : '○'}</span>{' '}
              {formatMessageType(type)}
              <span class="unseen">
                {handledEvents.has(type)
                  ? ' is handled in the current state'
                  : ' is not handled in the current state'}
              </span>
            </li>
          ))}
        </ul>
      </section>
    </div>
  );
};
