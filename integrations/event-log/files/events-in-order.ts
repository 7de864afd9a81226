/**
 * Merges logs into one chronological stream without duplicates. One controller usually has a file
 * per hour, and the files may overlap. A city has hundreds of logs that cover the same period. To
 * limit memory use, only the logs that cover the current time slice are open, and only a few
 * minutes of events are buffered.
 */
import { compareEvents, type LogEvent } from '../log-event.ts';
import type { SurveyedLog } from './survey.ts';

const SLICE_MS = 5 * 60_000;

/** Yields batches of a few minutes of events, sorted by time, code and parameter. */
export async function* eventsInOrder(logs: readonly SurveyedLog[]): AsyncGenerator<LogEvent[]> {
  const withEvents = logs.filter(({ devices }) => devices.size > 0);
  const waiting = withEvents.sort((one, other) => other.from - one.from);
  let open: OpenLog[] = [];
  try {
    while (open.length > 0 || waiting.length > 0) {
      const nexts = [...open.map(({ next }) => next), waiting.at(-1)?.from ?? Infinity];
      const end = nexts.reduce((least, next) => Math.min(least, next)) + SLICE_MS;
      for (let log = waiting.at(-1); log && log.from < end; log = waiting.at(-1)) {
        open.push(new OpenLog(log.events()));
        waiting.pop();
      }
      const events: LogEvent[] = [];
      for (const log of open) await log.takeUntil(end, events);
      open = open.filter(({ next }) => next < Infinity);
      yield withoutDoubles(events.sort(compareEvents));
    }
  } finally {
    // Files are still open if the caller stops iterating early.
    for (const log of open) await log.close();
  }
}

/** A read cursor in one log. */
class OpenLog {
  /** The time of the next event, or `Infinity` at the end of the log. */
  next = -Infinity;
  readonly #batches: AsyncIterator<readonly LogEvent[]>;
  #batch: readonly LogEvent[] = [];
  #place = 0;

  constructor(batches: AsyncIterable<readonly LogEvent[]>) {
    this.#batches = batches[Symbol.asyncIterator]();
  }

  async close(): Promise<void> {
    await this.#batches.return?.();
  }

  async takeUntil(end: number, events: LogEvent[]): Promise<void> {
    for (;;) {
      for (; this.#place < this.#batch.length; this.#place += 1) {
        const event = this.#batch[this.#place] as LogEvent;
        this.next = event.at;
        if (event.at >= end) return;
        events.push(event);
      }
      const { done, value } = await this.#batches.next();
      if (done) {
        this.next = Infinity;
        return;
      }
      [this.#batch, this.#place] = [value, 0];
    }
  }
}

/**
 * Removes duplicates from sorted events. Logs can overlap, and some controllers log an event twice.
 */
const withoutDoubles = (events: readonly LogEvent[]): LogEvent[] =>
  events.filter((event, k) => k === 0 || compareEvents(events[k - 1] as LogEvent, event) !== 0);
