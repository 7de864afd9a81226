/**
 * Intervals without a gap in the log. Rows of all measures by interval are left out elsewhere: half
 * a count would look like little traffic.
 */
import { STANDARD_CODE_MAX } from '../event-codes.ts';
import type { LogEvent } from '../log-event.ts';
import { binOf } from './bins.ts';
import type { Measure } from './measure.ts';

export const hasData: Measure = {
  name: 'has_data',
  title: 'intervals without a gap in the log',
  columns: ['TimeStamp', 'DeviceId'],
  isBinned: true,
  count: ({ device, completeBins }, give) => ({
    add: () => {},
    end: () => {
      for (const bin of completeBins()) give({ TimeStamp: new Date(bin), DeviceId: device });
    },
  }),
};

/** Every so often there must be some events; even a quiet signal has them. */
const PART_MS = 5 * 60_000;
const EVENTS_MIN = 3;

/** Finds out which intervals have gaps. */
export class GapFinder {
  readonly #binMs: number;
  /** The number of events in each part. */
  readonly #parts = new Map<number, number>();

  constructor(binMs: number) {
    this.#binMs = binMs;
  }

  add({ at, code }: LogEvent): void {
    if (code > STANDARD_CODE_MAX) return;
    const part = binOf(at, PART_MS);
    this.#parts.set(part, (this.#parts.get(part) ?? 0) + 1);
  }

  /** The beginning of each interval with events, and whether all its parts have enough. */
  bins(): Map<number, boolean> {
    const counts = new Map<number, number>();
    for (const [part, events] of this.#parts) {
      const bin = binOf(part, this.#binMs);
      counts.set(bin, (counts.get(bin) ?? 0) + (events >= EVENTS_MIN ? 1 : 0));
    }
    return new Map([...counts].map(([bin, parts]) => [bin, parts === this.#binMs / PART_MS]));
  }
}
