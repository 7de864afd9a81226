/**
 * Measures the duration of planning steps and their share of a run. The measurement is external
 * because machines cannot read a clock. A planning step is the stage controller's whole reaction to
 * a traffic estimate: deciding whether to extend the green, choosing the next stage, and sending
 * lamp commands.
 */
import type { OnBus, Stopwatch } from '../../../actors/bus/bus.ts';
import { quantile } from '../../../runtime/durations.ts';

/** Timing statistics of the planning steps. */
export interface Planning {
  /** Number of planning steps, summed over all intersections. */
  readonly steps: number;
  /** Total planning time as a percentage of the run's wall-clock time. */
  readonly wallPercent: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/**
 * True for the event that triggers a planning step. Only the stage controller handles this event.
 */
const isPlanned = ({ type }: OnBus): boolean => type === 'arrivals.expected';

/**
 * Times planning steps. All nodes of a process share one instance, because they handle events
 * sequentially.
 */
export class PlannerTimer implements Stopwatch {
  readonly #now: () => number;
  readonly #tookMs: number[] = [];
  #sinceMs = 0;

  /** @param now - A monotonic clock in milliseconds, with sub-millisecond resolution. */
  constructor(now: () => number) {
    this.#now = now;
  }

  begin(event: OnBus): void {
    if (isPlanned(event)) this.#sinceMs = this.#now();
  }

  end(event: OnBus): void {
    if (isPlanned(event)) this.#tookMs.push(this.#now() - this.#sinceMs);
  }

  /**
   * Returns the statistics for a run that took `wallMs`. All values are zero if no step was timed.
   */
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

/** Rounds to three decimals, because a planning step often takes less than 0.1 ms. */
const fine = (value: number): number => Math.round(value * 1000) / 1000;
