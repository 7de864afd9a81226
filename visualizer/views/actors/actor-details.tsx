/** Shows what the chart of an actor does not: its status, its last event, its data and its options. */
import { useErrorBoundary } from 'preact/hooks';
import { SKIPPED_EVENT } from '../../../xstate-tools/inspector-client/messages.ts';
import { ValueTree } from '../../elements/value-tree.tsx';
import { type Actor, statusOf } from '../../model/actor-log.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { Chart } from '../statecharts/chart.ts';
import { formatStateValue } from '../statecharts/implementation-names.ts';
import { checkChartSize, findChart, nameActor } from './actor-chart.ts';
import { isIgnored, labelStatus } from './actor-text.ts';
import { PendingTimers } from './pending-timers.tsx';
import { ActiveTransitions, TakenTransitions } from './transition-lists.tsx';

const DATA_HEADINGS = {
  error: 'Error',
  output: 'Output',
  replication: 'Replication',
  context: 'Context',
  input: 'Input',
};

interface Props {
  readonly actor: Actor;
  readonly actors: ReadonlyMap<string, Actor>;
}

export const ActorDetails = ({ actor, actors }: Props) => {
  // The canvas reports a definition that overflows the stack.
  const [error] = useErrorBoundary();
  const { value, data, lastEvent } = actor.state;
  const status = statusOf(actor);
  const state = status === 'created' ? '' : formatStateValue(value);
  const found = error ? undefined : findChart(actor);
  const chart = typeof found === 'object' ? found : undefined;
  return (
    <>
      <section aria-label="Status">
        <h2>Status</h2>
        <p class={status === 'error' ? 'bad' : ''}>{labelStatus(actor)}</p>
        {state !== '' && (
          <p>
            {status === 'active' ? 'State' : 'Last state'}: <strong>{state}</strong>
          </p>
        )}
      </section>
      <LastEvent actor={actor} actors={actors} chart={chart} />
      {status === 'active' && <PendingTimers actor={actor} />}
      {Object.entries(DATA_HEADINGS).map(([field, heading]) => {
        const json = data[field];
        if (json === undefined || status === 'created') return null;
        const previousJson = field === 'context' ? lastEvent?.before?.context : undefined;
        return (
          <section key={field} aria-label={heading}>
            <h2>{heading}</h2>
            <ValueTree json={json} previousJson={previousJson} />
            {field === 'error' && json === '{}' && (
              <p class="faint">
                @statelyai/inspect does not send the message of an Error, but greenwave/inspect
                does.
              </p>
            )}
          </section>
        );
      })}
      {chart && status === 'active' && <ActiveTransitions chart={chart} value={value} />}
    </>
  );
};

const LastEvent = ({ actor, actors, chart }: Props & { readonly chart: Chart | undefined }) => {
  const { lastEvent } = actor.state;
  // Inference takes too long in a chart that is too large to draw.
  const isListed = chart && (lastEvent?.transitions || checkChartSize(chart) === undefined);
  return (
    <section aria-label="Last event">
      <h2>Last event</h2>
      {lastEvent ? (
        <>
          <p>
            <strong>{lastEvent.type}</strong>
            {lastEvent.senderId && ` from ${nameActor(lastEvent.senderId, actors)}`}{' '}
            <time class="faint">{formatTimestamp(lastEvent.atMs)}</time>
          </p>
          {lastEvent.payload && <ValueTree json={lastEvent.payload} />}
          {!lastEvent.hasSnapshot && <p class="faint">No snapshot has followed this event.</p>}
          {lastEvent.type === SKIPPED_EVENT && (
            <p class="warn">The program has skipped events, because the inspector was behind.</p>
          )}
          {isIgnored(lastEvent.type, lastEvent.transitions, {
            ...actor.state,
            status: statusOf(actor),
          }) && <p class="warn">This event took no transition.</p>}
          {isListed && <TakenTransitions chart={chart} state={actor.state} />}
        </>
      ) : (
        <p class="faint">None is known.</p>
      )}
    </section>
  );
};
