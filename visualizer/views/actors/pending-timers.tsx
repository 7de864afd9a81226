/** Lists the deadlines of a replicated actor or of its child. */
import type { Actor } from '../../model/actor-log.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import { readReplication } from './replication-details.ts';

const formatDeadline = (dueMs: number): string => {
  const day = new Date(dueMs).toLocaleDateString('en-GB', { dateStyle: 'medium' });
  return `${formatTimestamp(dueMs)} on ${day}`;
};

export const PendingTimers = ({ actor }: { actor: Actor }) => {
  const { timers } = readReplication(actor);
  if (timers.length === 0) return null;
  return (
    <section class="actor-transitions" aria-label="Timers">
      <h2>Timers</h2>
      <ul>
        {timers.map(({ event, dueMs }, index) => (
          <li key={index}>
            <strong>{event.replace(/^xstate\.after\./, 'after ')}</strong> fires at{' '}
            <time>{formatDeadline(dueMs)}</time>
          </li>
        ))}
      </ul>
    </section>
  );
};
