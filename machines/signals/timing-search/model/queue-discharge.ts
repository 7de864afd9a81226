/**
 * Runs the queue of a lane group through a cycle, as cyclic flow profiles with one value per second.
 *
 * Sources: Robertson, "TRANSYT: a traffic network study tool" (1969) for the profiles. Highway
 * Capacity Manual 2000, equation 16-12, for the delay of residual queues.
 */
import { createProfile, sumProfile } from '../../coordination/flow-profile.ts';

/** The analysis period, in hours: the time for which the flows are assumed to last. */
export const PERIOD_H = 0.25;
const SHARE_MIN = 1e-3;

/** Returns the fraction of the cycle that is effective green. */
export const computeGreenShare = (capacity: Float64Array): number =>
  Math.min(1, Math.max(SHARE_MIN, sumProfile(capacity) / capacity.length));

/** Returns the manual's delay d2. `randomness` is k × I: 0.5 at an isolated fixed-time signal. */
export const computeIncrementalDelayS = (
  degree: number,
  capacityVph: number,
  randomness = 0.5,
): number => {
  const excess = degree - 1;
  const random = (8 * randomness * degree) / (capacityVph * PERIOD_H);
  return 900 * PERIOD_H * (excess + Math.sqrt(excess ** 2 + random));
};

export interface Discharge {
  /** The mean wait per vehicle, without overflow. */
  readonly waitS: number;
  /** The fraction of vehicles that stop. */
  readonly stopped: number;
  /** The departures in each second, relative to the mean flow. */
  readonly departures: Float64Array;
}

/**
 * Runs a lane group's queue through the cycle. `arrivals` is relative to the mean flow, and even by
 * default. Demand above capacity is left to `computeIncrementalDelayS`.
 */
export const dischargeQueue = (
  capacity: Float64Array,
  ratio: number,
  arrivals?: Float64Array,
): Discharge => {
  const { length } = capacity;
  const rate = 1 / Math.min(ratio, computeGreenShare(capacity));
  const departures = createProfile(length);
  let queue = 0;
  // A first round finds the queue with which the cycle begins.
  for (let k = 0; k < length; k += 1)
    queue = Math.max(0, queue + ((arrivals ? (arrivals[k] ?? 1) : 1) - rate * (capacity[k] ?? 0)));
  let waited = 0;
  let stopped = 0;
  for (let k = 0; k < length; k += 1) {
    const arriving = arrivals ? (arrivals[k] ?? 1) : 1;
    const growth = arriving - rate * (capacity[k] ?? 0);
    const next = Math.max(0, queue + growth);
    const queuedFraction = next > 0 ? 1 : queue > 0 ? queue / -growth : 0;
    waited += (queuedFraction * (queue + next)) / 2;
    stopped += queuedFraction * arriving;
    departures[k] = queue + arriving - next;
    queue = next;
  }
  return { waitS: waited / length, stopped: stopped / length, departures };
};
