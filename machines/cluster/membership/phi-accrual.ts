/**
 * Arithmetic of the φ accrual failure detector: φ = -log10 of the probability that the next
 * heartbeat arrives later than now (Hayashibara, Défago, Yared, Katayama: "The φ accrual failure
 * detector", SRDS 2004, section IV). A logistic curve approximates the tail of the normal
 * distribution.
 *
 * The equation is solved for the elapsed time at which φ reaches the threshold, so that a single
 * timer suffices and φ need not be polled.
 */

export interface IntervalStats {
  readonly meanMs: number;
  readonly deviationMs: number;
}

/**
 * Computes the mean and standard deviation of the heartbeat intervals. Falls back to `expectedMs`
 * if there are fewer than four intervals.
 */
export const computeIntervalStats = (
  intervalsMs: readonly number[],
  { expectedMs, floorMs }: { expectedMs: number; floorMs: number },
): IntervalStats => {
  if (intervalsMs.length < 4)
    return { meanMs: expectedMs, deviationMs: Math.max(floorMs, expectedMs / 4) };
  // Plain loops for speed: this runs for every peer several times per second.
  let sum = 0;
  for (const ms of intervalsMs) sum += ms;
  const meanMs = sum / intervalsMs.length;
  let squares = 0;
  for (const ms of intervalsMs) squares += (ms - meanMs) * (ms - meanMs);
  const variance = squares / intervalsMs.length;
  return { meanMs, deviationMs: Math.max(floorMs, Math.sqrt(variance)) };
};

const PHI_MAX = 16;

/**
 * Computes φ for a delay of `y` standard deviations. The result is capped, so that it stays finite
 * when the exponential overflows.
 */
const phiOfDeviations = (y: number): number =>
  Math.min(PHI_MAX, Math.log10(1 + Math.exp(y * (1.5976 + 0.070566 * y * y))));

/** Returns φ after `silenceMs` without a heartbeat. */
export const phiAfter = (silenceMs: number, { meanMs, deviationMs }: IntervalStats): number =>
  phiOfDeviations((silenceMs - meanMs) / deviationMs);

/**
 * Finds, by bisection, the number of standard deviations above the mean at which φ reaches `phi`.
 */
const deviationsAt = (phi: number): number => {
  let low = 0;
  let high = 20;
  for (let step = 0; step < 40; step++) {
    const middle = (low + high) / 2;
    if (phiOfDeviations(middle) < phi) low = middle;
    else high = middle;
  }
  return high;
};

/**
 * Caches the last bisection result. One entry is enough, because a cluster configuration has only
 * one φ threshold.
 */
let cachedSolution = { phi: 0, deviations: 0 };

/** Returns the time without a heartbeat, in milliseconds, after which φ reaches `phi`. */
export const timeToPhiMs = (phi: number, { meanMs, deviationMs }: IntervalStats): number => {
  if (cachedSolution.phi !== phi) cachedSolution = { phi, deviations: deviationsAt(phi) };
  return meanMs + cachedSolution.deviations * deviationMs;
};
