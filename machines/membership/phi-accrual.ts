/**
 * Arithmetic of the φ-accrual failure detector: φ = -log10 of the probability that a heartbeat
 * arrives even later (Hayashibara, Défago, Yared, Katayama: "The φ accrual failure detector", SRDS
 * 2004, section IV). A logistic curve approximates the tail of the normal distribution.
 *
 * The equation is solved for the silence at which φ reaches the threshold, so that one timer is
 * enough and φ is not polled.
 */

export interface Arrivals {
  readonly meanMs: number;
  readonly deviationMs: number;
}

/**
 * Mean and standard deviation of the intervals. With fewer than four, `expectedMs` is used instead.
 */
export const arrivalsOf = (
  intervalsMs: readonly number[],
  { expectedMs, floorMs }: { expectedMs: number; floorMs: number },
): Arrivals => {
  if (intervalsMs.length < 4)
    return { meanMs: expectedMs, deviationMs: Math.max(floorMs, expectedMs / 4) };
  // Loops, because this is done for every peer a few times a second.
  let sum = 0;
  for (const ms of intervalsMs) sum += ms;
  const meanMs = sum / intervalsMs.length;
  let squares = 0;
  for (const ms of intervalsMs) squares += (ms - meanMs) * (ms - meanMs);
  const variance = squares / intervalsMs.length;
  return { meanMs, deviationMs: Math.max(floorMs, Math.sqrt(variance)) };
};

const LARGEST = 16;

/** Limited, so that an exponential beyond the range of numbers still gives a finite result. */
const phiOfDeviations = (y: number): number =>
  Math.min(LARGEST, Math.log10(1 + Math.exp(y * (1.5976 + 0.070566 * y * y))));

/** φ after `silenceMs` without a heartbeat. */
export const phiAfter = (silenceMs: number, { meanMs, deviationMs }: Arrivals): number =>
  phiOfDeviations((silenceMs - meanMs) / deviationMs);

/** The number of standard deviations above the mean at which φ reaches `phi`. */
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

/** The last solution, because a contract has only one threshold. */
let solved = { phi: 0, deviations: 0 };

/** The silence after which φ reaches `phi`, in milliseconds. */
export const silenceUntil = (phi: number, { meanMs, deviationMs }: Arrivals): number => {
  if (solved.phi !== phi) solved = { phi, deviations: deviationsAt(phi) };
  return meanMs + solved.deviations * deviationMs;
};
