/**
 * Measures the duration of planning steps and their share of a run's wall-clock time. The
 * measurement is external because machines cannot read a clock. A planning step is the stage
 * controller's handling of one traffic estimate: deciding whether to extend the green, choosing the
 * next stage, and sending lamp commands.
 */
import type { Stopwatch, TimestampedEvent } from '../../actors/bus/bus.ts';
import { quantile } from '../../protocol/quantile.ts';

/**
 * Timing statistics of the planning steps (the stage controller's handling of traffic estimates).
 */
export interface PlanningStatistics {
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
const isPlanningEvent = ({ type }: TimestampedEvent): boolean => type === 'arrivals.expected';

/**
 * Times planning steps. All nodes of a process share one instance, because they handle events
 * sequentially.
 */
export class PlannerTimer implements Stopwatch {
  readonly #now: () => number;
  readonly #durationsMs: number[] = [];
  #startedMs = 0;

  /** @param now - A monotonic clock in milliseconds, with sub-millisecond resolution. */
  constructor(now: () => number) {
    this.#now = now;
  }

  begin(event: TimestampedEvent): void {
    if (isPlanningEvent(event)) this.#startedMs = this.#now();
  }

  end(event: TimestampedEvent): void {
    if (isPlanningEvent(event)) this.#durationsMs.push(this.#now() - this.#startedMs);
  }

  /**
   * Returns the statistics for a run that took `wallMs`. All values are zero if no step was timed.
   */
  outcome(wallMs: number): PlanningStatistics {
    const durationsMs = this.#durationsMs;
    const totalMs = durationsMs.reduce((sum, one) => sum + one, 0);
    const quantileMs = (share: number) =>
      durationsMs.length > 0 ? roundToThousandths(quantile(durationsMs, share)) : 0;
    return {
      steps: durationsMs.length,
      wallPercent: wallMs > 0 ? roundToThousandths((100 * totalMs) / wallMs) : 0,
      medianMs: quantileMs(0.5),
      p99Ms: quantileMs(0.99),
      maxMs: quantileMs(1),
    };
  }
}

/** Rounds to three decimals, because a planning step often takes less than 0.1 ms. */
const roundToThousandths = (value: number): number => Math.round(value * 1000) / 1000;
