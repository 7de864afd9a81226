/**
 * The `has_data` measure: the bins in which the log has no gaps. Binned measures omit all other
 * bins, because a partial count would look like low traffic.
 */
import { STANDARD_CODE_MAX } from '../../formats/event-log/event-codes.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import { GAP_PERIOD_MS, type LogGap } from '../../formats/event-log/log-gaps.ts';
import { binOf } from './bins.ts';
import type { Measure } from './measure.ts';

export const hasData: Measure = {
  name: 'has_data',
  title: 'bins without gaps in the log',
  columns: ['TimeStamp', 'DeviceId'],
  codes: [],
  isBinned: true,
  count: ({ device, completeBins }, emit) => ({
    add: () => {},
    end: () => {
      for (const bin of completeBins()) emit({ TimeStamp: new Date(bin), DeviceId: device });
    },
  }),
};

/** A log is assumed to have a gap if a period contains fewer events. */
const EVENTS_MIN = 3;

/** Determines which bins have gaps in the log. */
export class GapFinder {
  readonly #binMs: number;
  /** The number of events in each period, keyed by the start of the period. */
  readonly #periods = new Map<number, { events: number }>();
  #current = { from: Number.NaN, events: 0 };

  constructor(binMs: number) {
    this.#binMs = binMs;
  }

  add({ at, code }: LogEvent): void {
    if (code > STANDARD_CODE_MAX) return;
    const from = binOf(at, GAP_PERIOD_MS);
    if (from !== this.#current.from) {
      this.#current = { from, events: this.#periods.get(from)?.events ?? 0 };
      this.#periods.set(from, this.#current);
    }
    this.#current.events += 1;
  }

  /**
   * Maps the start time of each non-empty time bin to true if the log has no gaps in that bin. A
   * bin has no gaps if each of its sub-periods contains the minimum number of events, and none of
   * the `known` gaps touches it.
   */
  bins(known: readonly LogGap[]): Map<number, boolean> {
    const counts = new Map<number, number>();
    for (const [period, { events }] of this.#periods) {
      const bin = binOf(period, this.#binMs);
      counts.set(bin, (counts.get(bin) ?? 0) + (events >= EVENTS_MIN ? 1 : 0));
    }
    for (const bin of counts.keys()) {
      if (known.some(({ from, to }) => from < bin + this.#binMs && to >= bin)) counts.set(bin, 0);
    }
    return new Map(
      [...counts].map(([bin, periods]) => [bin, periods === this.#binMs / GAP_PERIOD_MS]),
    );
  }
}
