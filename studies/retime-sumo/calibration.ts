/**
 * Fits the saturation headways of the queue model to the delays that SUMO measured for each
 * movement. Whatever the model omits, such as bus stops or pedestrians in the way of a turn, becomes
 * a longer headway, and the error that remains becomes a weight on the movement's delay. A candidate
 * that overloads a movement in SUMO thereby corrects the next one.
 */
import { computeMean } from '../comparison/statistics.ts';
import type { MeasuredTrip } from './measured-trips.ts';
import type { QueueModel } from './queue-model.ts';
import type { QueueNetwork } from './queue-network.ts';
import type { Timing } from './timing.ts';

/** The mean delay of each movement in one SUMO run. It is undefined for an unused movement. */
export interface Observation {
  readonly timing: Timing;
  readonly delaysS: readonly (number | undefined)[];
}

/** Added to both delays before they are compared, so that small delays have little influence. */
const DELAY_FLOOR_S = 10;
const ITERATIONS = 10;
const STEP = 0.12;
/** Pulls a factor towards 1 where the delay hardly depends on it. */
const REGULARISATION = 0.7;
const FACTOR_MIN = 0.7;
const FACTOR_MAX = 3;

/** When a vehicle would have reached a stop line without delay, and when it crossed it, if it did. */
export interface Passage {
  readonly dueS: number;
  readonly exitS: number | undefined;
}

/** Lists the passages of each movement. The delay between two lights belongs to the second. */
export const listPassages = (
  network: QueueNetwork,
  trips: readonly MeasuredTrip[],
): Passage[][] => {
  const passages = network.movements.map((): Passage[] => []);
  for (const { departS, edges, exitsS } of trips) {
    let freeArrivalS = departS;
    for (const [k, edge] of edges.entries()) {
      freeArrivalS += network.freeTimeS(edge, edges[k + 1]);
      const movement = network.movementOf(edge, edges[k + 1]);
      if (!movement) continue;
      const exitS = exitsS[k];
      // SUMO records the exit at the stop line, but the free time includes the junction.
      const crossingS = movement.exits[0]?.crossingS ?? 0;
      passages[movement.index]?.push({ dueS: freeArrivalS - crossingS, exitS });
      if (exitS === undefined) break;
      freeArrivalS = exitS + crossingS;
    }
  }
  return passages;
};

export const measureMovementDelays = (
  network: QueueNetwork,
  trips: readonly MeasuredTrip[],
  endS: number,
): Observation['delaysS'] =>
  listPassages(network, trips).map((passages) =>
    passages.length > 0
      ? computeMean(passages.map(({ dueS, exitS = endS }) => Math.max(0, exitS - dueS)))
      : undefined,
  );

export const calibrate = async (
  model: QueueModel,
  observations: readonly Observation[],
  checkpoint: () => Promise<void>,
): Promise<void> => {
  const factors = model.headwayFactors;
  for (let iteration = 0; iteration < ITERATIONS; iteration += 1) {
    const errors = new Float64Array(factors.length);
    for (const { timing, delaysS } of observations) {
      await checkpoint();
      const { byMovementS, vehicles } = model.estimate(timing);
      for (const [k, measuredS] of delaysS.entries()) {
        const modelledS = (byMovementS[k] ?? 0) / (vehicles[k] ?? 0);
        if (measuredS === undefined || !Number.isFinite(modelledS)) continue;
        const error = Math.log((measuredS + DELAY_FLOOR_S) / (modelledS + DELAY_FLOOR_S));
        errors[k] = (errors[k] ?? 0) + Math.max(-1, Math.min(1, error)) / observations.length;
      }
    }
    for (const [k, factor] of factors.entries()) {
      const change = STEP * ((errors[k] ?? 0) - REGULARISATION * Math.log(factor));
      factors[k] = Math.max(FACTOR_MIN, Math.min(FACTOR_MAX, factor * Math.exp(change)));
      model.delayWeights[k] = Math.exp(errors[k] ?? 0);
    }
  }
};
