/**
 * Measures how long planning steps take, and their part of a run. It measures from outside, because
 * machines read no clock. A step is everything that the stage controller does when it receives a
 * traffic estimate: whether the green goes on, what follows it, and what is sent to the lamps.
 */
import type { OnBus, Stopwatch } from '../../../actors/bus/bus.ts';
import { quantile } from '../../../runtime/durations.ts';

/** The duration of the planning steps. */
export interface Planning {
  /** The steps of all intersections together. */
  readonly steps: number;
  /** In percent of the whole run's real time. */
  readonly wallPercent: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** Only the stage controller handles this event, and it plans with it. */
const isPlanned = ({ type }: OnBus): boolean => type === 'arrivals.expected';

/** One timer serves all nodes of a process, because they handle events one at a time. */
export class PlannerTimer implements Stopwatch {
  readonly #now: () => number;
  readonly #tookMs: number[] = [];
  #sinceMs = 0;

  /** `now`: a monotonic clock in milliseconds, with a finer resolution. */
  constructor(now: () => number) {
    this.#now = now;
  }

  begin(event: OnBus): void {
    if (isPlanned(event)) this.#sinceMs = this.#now();
  }

  end(event: OnBus): void {
    if (isPlanned(event)) this.#tookMs.push(this.#now() - this.#sinceMs);
  }

  /** The figures of a run that took `wallMs`; all are zero without a step. */
  outcome(wallMs: number): Planning {
    const took = this.#tookMs;
    const totalMs = took.reduce((sum, one) => sum + one, 0);
    const at = (share: number) => (took.length > 0 ? fine(quantile(took, share)) : 0);
    return {
      steps: took.length,
      wallPercent: wallMs > 0 ? fine((100 * totalMs) / wallMs) : 0,
      medianMs: at(0.5),
      p99Ms: at(0.99),
      maxMs: at(1),
    };
  }
}

/** Rounds to a microsecond: a step often takes less than a tenth of a millisecond. */
const fine = (value: number): number => Math.round(value * 1000) / 1000;
