/** Selects the events of a cabinet's process from a local time on. */
import { LATE_MS_MAX } from '../recording/merge-records.ts';
import type { CabinetRecord } from '../recording/records.ts';

/** A poller has not stopped at an event that is this much later than the time that it gives. */
const QUIET_MS_MAX = 3_600_000;

interface Selection {
  readonly since: number;
  /** If true, and the time goes back after it has reached `since`, all that follows is selected. */
  readonly isPoll: boolean;
  readonly toLocalTime: (atMs: number) => number;
}

/** Yields the records with their selected events, in the order in which they were written. */
export async function* selectSince(
  records: AsyncIterable<CabinetRecord>,
  { since, isPoll, toLocalTime }: Selection,
): AsyncGenerator<CabinetRecord> {
  let latest = Number.NEGATIVE_INFINITY;
  let hasReached = false;
  let hasGoneBack = false;
  for await (const record of records) {
    const times = record.events.map(({ at }) => toLocalTime(at));
    hasReached ||= times.some((at) => at >= since - LATE_MS_MAX && at < since + QUIET_MS_MAX);
    if (hasReached) latest = Math.max(latest, ...times);
    hasGoneBack ||= isPoll && Math.min(...times) < latest - LATE_MS_MAX;
    const events = record.events.filter((_, k) => hasGoneBack || (times[k] ?? since) >= since);
    if (events.length > 0) yield { ...record, events };
  }
}
