/**
 * Sorts a log that is not in chronological order, such as an export sorted by signal. The whole log
 * must be held in memory, so the events are packed by period, and one period is sorted at a time.
 */
import type { LogEvent } from '../log-event.ts';
import { PackedEvents } from './packed-events.ts';

/** Maximum number of events in an unsorted log. They take about 300 MB. */
export const UNSORTED_EVENTS_MAX = 50_000_000;
const PERIOD_MS = 15 * 60_000;

/** Yields the events in chronological order, in batches of one period. */
export async function* sortByTime(
  batches: AsyncIterable<readonly LogEvent[]>,
): AsyncGenerator<LogEvent[]> {
  const periods = new Map<number, PackedEvents>();
  for await (const batch of batches) {
    for (const event of batch) {
      const key = Math.floor(event.at / PERIOD_MS);
      const period = periods.get(key) ?? new PackedEvents();
      if (period.byteLength === 0) periods.set(key, period);
      period.add(event);
    }
  }
  for (const key of [...periods.keys()].sort((one, other) => one - other)) {
    const events: LogEvent[] = [];
    for (const batch of periods.get(key)?.batches() ?? []) events.push(...batch);
    periods.delete(key);
    yield events.sort((one, other) => one.at - other.at);
  }
}
