/** Lists the events around the displayed one, newest first. A click pauses at an event. */
import type { Step } from '../../model/actor-log.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import { nameActor } from './actor-chart.ts';
import { isIgnored, isUnprocessed } from './actor-text.ts';
import type { ActorsModel } from './actors-model.ts';

const LATER_SHOWN = 3;
const EVENTS_SHOWN = 20;

const findRemark = (step: Step, model: ActorsModel): string | undefined => {
  const { delivery, transitions, snapshot } = step;
  if (!delivery) return undefined;
  if (snapshot?.status === 'error') return 'failed';
  if (isUnprocessed(step, model.actors.value.get(delivery.actorId))) return 'not processed';
  return isIgnored(delivery.event.type, transitions, snapshot) ? 'no transition' : undefined;
};

export const EventList = ({ model }: { model: ActorsModel }) => {
  const [steps, index] = [model.steps.value, model.index.value];
  const end = Math.min(steps.length, index + 1 + LATER_SHOWN);
  const start = Math.max(0, end - EVENTS_SHOWN);
  const untilMs = model.incompleteUntilMs.value;
  const isIncomplete =
    untilMs !== undefined && (start === 0 || (steps[start]?.atMs ?? 0) <= untilMs);
  const rows = steps.slice(start, end).map((step, offset) => {
    const { atMs, program, delivery } = step;
    const remark = findRemark(step, model);
    return (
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
          {remark && <span class="ignored"> {remark}</span>}
        </button>
      </li>
    );
  });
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
      {isIncomplete && <p>Events up to {formatTimestamp(untilMs)} are incomplete.</p>}
      <ol>{rows.reverse()}</ol>
    </section>
  );
};
