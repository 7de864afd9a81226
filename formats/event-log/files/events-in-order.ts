/**
 * Merges logs into one chronological stream without duplicates. One controller usually has a file
 * per hour, and the files may overlap. A city has hundreds of logs that cover the same period. To
 * limit memory use, only the logs that cover the current time slice are open, and only one
 * minute of events is buffered.
 */
import type { Reporter } from '../formats/log-source.ts';
import { compareEvents, type LogEvent } from '../log-event.ts';
import { formatCount } from '../message-text.ts';
import type { ScannedLog } from './log-scan.ts';
import { RepeatedHourSorter } from './repeated-hour.ts';

const SLICE_MS = 60_000;

/**
 * Yields batches of one minute of events, sorted by time, code and parameter. An hour that may
 * be repeated comes in one batch, the second occurrence after the first. After the last batch, it
 * reports the events that it left out.
 */
export async function* mergeLogs(
  logs: readonly Pick<ScannedLog, 'from' | 'events' | 'devices'>[],
  { note, describe }: Reporter = { note: () => {} },
): AsyncGenerator<LogEvent[]> {
  const repeatedHours = new RepeatedHourSorter(logs.map(({ devices }) => devices));
  let duplicates = 0;
  const withEvents = logs.filter(({ from }) => from < Infinity);
  const unopened = withEvents.sort((one, other) => other.from - one.from);
  let open: LogCursor[] = [];
  try {
    while (open.length > 0 || unopened.length > 0) {
      const nextTimes = [...open.map(({ next }) => next), unopened.at(-1)?.from ?? Infinity];
      const end = nextTimes.reduce((least, next) => Math.min(least, next)) + SLICE_MS;
      for (let log = unopened.at(-1); log && log.from < end; log = unopened.at(-1)) {
        open.push(new LogCursor(log.events()));
        unopened.pop();
      }
      const events: LogEvent[] = [];
      for (const log of open) await log.readUntil(end, events);
      open = open.filter(({ next }) => next < Infinity);
      const due = repeatedHours.sort(events.sort(compareEvents));
      const isLast = open.length === 0 && unopened.length === 0;
      const sorted = isLast ? due.concat(repeatedHours.release()) : due;
      const unique = removeDuplicates(sorted);
      duplicates += sorted.length - unique.length;
      yield unique;
    }
    for (const warning of repeatedHours.listWarnings()) note(warning);
    if (duplicates > 0) describe?.(`skipped ${formatCount(duplicates, 'duplicate event')}`);
  } finally {
    // Close the files that are still open if the caller stops iterating early.
    for (const log of open) await log.close();
  }
}

/** A read cursor in one log. */
class LogCursor {
  /** The time of the next event, or `Infinity` at the end of the log. */
  next = -Infinity;
  readonly #batches: AsyncIterator<readonly LogEvent[]>;
  #batch: readonly LogEvent[] = [];
  #index = 0;

  constructor(batches: AsyncIterable<readonly LogEvent[]>) {
    this.#batches = batches[Symbol.asyncIterator]();
  }

  async close(): Promise<void> {
    await this.#batches.return?.();
  }

  async readUntil(end: number, events: LogEvent[]): Promise<void> {
    for (;;) {
      for (; this.#index < this.#batch.length; this.#index += 1) {
        const event = this.#batch[this.#index] as LogEvent;
        this.next = event.at;
        if (event.at >= end) return;
        events.push(event);
      }
      const { done, value } = await this.#batches.next();
      if (done) {
        this.next = Infinity;
        return;
      }
      [this.#batch, this.#index] = [value, 0];
    }
  }
}

/**
 * Removes duplicates from sorted events. Logs can overlap, and some controllers log an event twice.
 */
const removeDuplicates = (events: readonly LogEvent[]): LogEvent[] =>
  events.filter((event, k) => {
    const previous = k === 0 ? undefined : events[k - 1];
    return (
      !previous || compareEvents(previous, event) !== 0 || previous.isRepeated !== event.isRepeated
    );
  });
