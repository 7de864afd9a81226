/**
 * Computes the cycle and the greens of one traffic light from the measured flows, as a starting
 * point for the search.
 *
 * Source: Webster, "Traffic signal settings", Road Research Technical Paper 39 (1958). His rule of
 * equal saturation needs one critical lane per phase, which programs with overlaps and permissive
 * turns do not have. This module therefore minimises his delay formula directly, in the form of the
 * Highway Capacity Manual 2000 (equations 16-11 and 16-12), which also holds above capacity.
 */

import { roundToMs, sumOf } from '../../protocol/arithmetic.ts';
import type { ExistingLight } from './existing-lights.ts';
import { computeHeadwayS, type QueueModel } from './queue-model.ts';
import { CAR_SPACING_M, type Queue } from './queue-network.ts';
import { type LightTiming, minCycleOf } from './timing.ts';

/** The traffic of one lane that obeys one signal. */
interface Stream {
  readonly perSecond: number;
  readonly headwayS: number;
  /** The capacity of each phase, relative to a protected green. */
  readonly weights: readonly number[];
}

/** The streams of each incoming lane of a light. */
export type LaneFlows = readonly (readonly Stream[])[];

const GREEN_WEIGHTS = new Map([
  ['G', 1],
  ['O', 1],
  ['g', 0.5],
  ['o', 0.5],
  ['s', 0.3],
]);
const ANALYSIS_PERIOD_S = 900;

export const measureLaneFlows = (
  { network, headwayFactors, period }: QueueModel,
  light: number,
  { program }: ExistingLight,
): LaneFlows => {
  const lanes = new Map<Queue, Stream[]>();
  for (const { exits, vehicles, index } of network.movements.filter((m) => m.light === light)) {
    for (const exit of exits) {
      const link = exit.signal?.link ?? -1;
      const weights = program.phases.map(({ state }) => GREEN_WEIGHTS.get(state[link] ?? '') ?? 0);
      if (sumOf(weights) === 0) continue;
      const stream = {
        perSecond: vehicles / exits.length / (period.endS - period.beginS),
        headwayS: computeHeadwayS(CAR_SPACING_M, exit) * (headwayFactors[index] ?? 1),
        weights,
      };
      lanes.getOrInsert(exit.queue, []).push(stream);
    }
  }
  return [...lanes.values()];
};

/** Returns the delay of all lanes together, in vehicle-seconds per second. */
export const estimateWebsterDelay = (lanes: LaneFlows, durationsS: readonly number[]): number => {
  const cycleS = sumOf(durationsS);
  let delay = 0;
  for (const streams of lanes) {
    let [flow, saturation, redWeight] = [0, 0, 0];
    for (const { perSecond, headwayS, weights } of streams) {
      const share = weights.reduce((sum, w, k) => sum + w * (durationsS[k] ?? 0), 0) / cycleS;
      flow += perSecond;
      saturation += (perSecond * headwayS) / share;
      redWeight += perSecond * (1 - share);
    }
    const red = redWeight / flow;
    const uniformS =
      red > 0 ? (cycleS * red ** 2) / (2 - 2 * Math.min(1, saturation) * (1 - red)) : 0;
    const excess = saturation - 1;
    const randomness = (4 * saturation ** 2) / (flow * ANALYSIS_PERIOD_S);
    const overflowS = (ANALYSIS_PERIOD_S / 4) * (excess + Math.sqrt(excess ** 2 + randomness));
    delay += flow * (uniformS + overflowS);
  }
  return delay;
};

/**
 * Starts from the minimum greens, and gives each further second to the phase where it saves most.
 * Returns the timing of every cycle from the shortest to `cycleMaxS`.
 */
export const listWebsterTimings = (
  light: ExistingLight,
  lanes: LaneFlows,
  cycleMaxS: number,
): LightTiming[] => {
  let durationsS = light.minimumsS;
  const timings = [{ durationsS, offsetS: 0 }];
  for (let cycleS = minCycleOf(light); cycleS < cycleMaxS; cycleS += 1) {
    const trials = light.adjustable.map((k) => {
      const longer = durationsS.with(k, roundToMs((durationsS[k] ?? 0) + 1));
      return { longer, delay: estimateWebsterDelay(lanes, longer) };
    });
    durationsS = trials.reduce((a, b) => (b.delay < a.delay ? b : a)).longer;
    timings.push({ durationsS, offsetS: 0 });
  }
  return timings;
};
