/** Lists the events around the displayed one, newest first. A click pauses at an event. */
import { formatTimestamp } from '../../view-model/format.ts';
import { nameActor } from './actor-chart.ts';
import { isIgnored } from './actor-text.ts';
import type { ActorsModel } from './actors-model.ts';

const LATER_SHOWN = 3;
const EVENTS_SHOWN = 20;

export const EventList = ({ model }: { model: ActorsModel }) => {
  const [steps, index] = [model.steps.value, model.index.value];
  const end = Math.min(steps.length, index + 1 + LATER_SHOWN);
  const start = Math.max(0, end - EVENTS_SHOWN);
  const rows = steps
    .slice(start, end)
    .map(({ atMs, program, delivery, transitions, snapshot }, offset) => (
      <li key={end - start - offset}>
        <button
          type="button"
          class="plain"
          title={`${delivery?.event.type ?? 'disconnected'} at ${formatTimestamp(atMs)}`}
          aria-current={start + offset === index}
          onClick={() => {
            model.pauseAt(start + offset);
            if (delivery) model.select(delivery.actorId);
          }}
        >
          <span class="faint">
            {delivery ? nameActor(delivery.actorId, model.allActors.value) : program}
          </span>{' '}
          <span>{delivery?.event.type ?? 'disconnected'}</span>
          {delivery &&
            isIgnored(delivery.event.type, { transitions, status: snapshot?.status }) && (
              <span class="ignored"> no transition</span>
            )}
        </button>
      </li>
    ));
  return (
    <section class="actor-events" aria-label="Recent events">
      <header>
        <h2>Recent events</h2>
        <label>
          <input
            type="checkbox"
            checked={model.isFiltered.value}
            onChange={({ currentTarget }) => model.filter({ isFiltered: currentTarget.checked })}
          />{' '}
          only this actor
        </label>
      </header>
      <ol>{rows.reverse()}</ol>
    </section>
  );
};
