/** Shows what the chart of an actor does not: its status, its last event and its context. */
import { type Actor, statusOf } from '../../model/actor-log.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import { formatStateValue } from '../statecharts/implementation-names.ts';
import { nameActor } from './actor-chart.ts';
import { indentJson, labelStatus } from './actor-text.ts';

const DATA_HEADINGS = { error: 'Error', output: 'Output', context: 'Context', input: 'Input' };

interface Props {
  readonly actor: Actor;
  readonly actors: ReadonlyMap<string, Actor>;
}

export const ActorDetails = ({ actor, actors }: Props) => {
  const { value, data, lastEvent } = actor.state;
  const status = statusOf(actor);
  const state = formatStateValue(value);
  return (
    <>
      <section aria-label="Status">
        <h2>Status</h2>
        <p class={status === 'error' ? 'bad' : ''}>
          {labelStatus(actor)}
          {state !== '' && (status === 'active' ? ' in ' : ', last in ')}
          <strong>{state}</strong>
        </p>
      </section>
      <section aria-label="Last event">
        <h2>Last event</h2>
        {lastEvent ? (
          <>
            <p>
              <strong>{lastEvent.type}</strong>
              {lastEvent.senderId && ` from ${nameActor(lastEvent.senderId, actors)}`}{' '}
              <time class="faint">{formatTimestamp(lastEvent.atMs)}</time>
            </p>
            {lastEvent.payload && <pre>{indentJson(lastEvent.payload)}</pre>}
            {!lastEvent.hasSnapshot && <p class="faint">No snapshot has followed this event.</p>}
          </>
        ) : (
          <p class="faint">None yet.</p>
        )}
      </section>
      {Object.entries(DATA_HEADINGS).map(([field, heading]) => {
        const text = data[field];
        if (text === undefined) return null;
        return (
          <section key={field} aria-label={heading}>
            <h2>{heading}</h2>
            <pre>{indentJson(text)}</pre>
            {field === 'error' && text === '{}' && (
              <p class="faint">@statelyai/inspect does not send the message of an Error.</p>
            )}
          </section>
        );
      })}
    </>
  );
};
