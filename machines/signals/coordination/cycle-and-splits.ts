/**
 * Computes the cycle length and the splits of one intersection from measured flows. Pure helper
 * functions for `plan-builder.ts`.
 *
 * Source: Webster, "Traffic signal settings", Road Research Technical Paper 39 (1958). The
 * minimum-delay cycle is (1.5 L + 5) / (1 − Y) seconds, where L is the lost time per cycle and Y is
 * the sum of the critical flow ratios. Greens are proportional to those ratios, so that all
 * critical lane groups have the same degree of saturation.
 *
 * A lane group that is green in several stages is not critical in any single stage. The greens are
 * therefore found by a search that serves all lane groups, and that weights each stage by how
 * effective its green is for each lane group.
 */

import { sumOf } from '../../../protocol/arithmetic.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import {
  computeLaneGroups,
  type Flows,
  type LaneGroup,
  START_UP_LOSS_S,
} from '../intersection-model/lane-groups.ts';
import { computeChangesS, computeMinSplitsS, type TargetSplit } from './minimum-splits.ts';

/**
 * Minimum cycle length. In shorter cycles, the delay caused by one slow-starting vehicle outweighs
 * the shorter red times.
 */
export const CYCLE_MIN_S = 40;
/** Maximum cycle length. Longer cycles add little capacity and increase delay for all traffic. */
export const CYCLE_MAX_S = 120;
/** Reference cycle length for comparing the capacity of alternative sets of stages. */
const REFERENCE_CYCLE_S = 90;
/**
 * Bounds of the binary search for the degree of saturation: from almost no traffic to four times
 * the capacity.
 */
const DEGREE_MIN = 0.01;
const DEGREE_MAX = 4;
const BISECTION_STEPS = 14;

/** A stage with the duration of its change interval and its minimum split, in seconds. */
interface StageTimes {
  readonly stage: Stage;
  readonly changeS: number;
  readonly minS: number;
}

const computeStageTimes = (intersection: Intersection, stages: readonly Stage[]): StageTimes[] => {
  const changesS = computeChangesS(intersection, stages);
  const minSplitsS = computeMinSplitsS(intersection, stages);
  return stages.map((stage, k) => {
    const changeS = changesS[k] ?? 0;
    return { stage, changeS, minS: Math.max(minSplitsS[k] ?? 0, changeS) };
  });
};

/** Returns Webster's minimum-delay cycle in seconds, clamped to the allowed range. */
export const computeWebsterCycle = (
  intersection: Intersection,
  stages: readonly Stage[],
  flows: Flows,
): number => {
  const lostS = sumOf(
    computeStageTimes(intersection, stages).map(({ changeS }) => changeS + START_UP_LOSS_S),
  );
  const laneGroups = computeLaneGroups(intersection, stages, flows);
  const critical = sumOf(
    allocateGreens(
      stages.map((stage) => ({ stage, minS: 0 })),
      laneGroups,
      { wholeS: 1, startS: 0 },
    ),
  );
  const spare = 1 - critical;
  const bestS = spare > 0 ? (1.5 * lostS + 5) / spare : CYCLE_MAX_S;
  return Math.min(CYCLE_MAX_S, Math.max(CYCLE_MIN_S, bestS));
};

interface SplitInput {
  readonly flows: Flows;
  readonly cycleS: number;
}

/**
 * Computes green times that equalise the degree of saturation of all critical lane groups. Returns
 * the green times and the resulting degree of saturation.
 */
const balanceGreens = (
  intersection: Intersection,
  stageTimes: readonly StageTimes[],
  { flows, cycleS }: SplitInput,
): { greens: number[]; degree: number } => {
  const minGreens = stageTimes.map(({ stage, changeS, minS }) => ({ stage, minS: minS - changeS }));
  const stages = stageTimes.map(({ stage }) => stage);
  const laneGroups = computeLaneGroups(intersection, stages, flows);
  const totalGreenS = cycleS - sumOf(stageTimes.map(({ changeS }) => changeS));
  let [low, high] = [DEGREE_MIN, DEGREE_MAX];
  for (let k = 0; k < BISECTION_STEPS; k += 1) {
    const degree = (low + high) / 2;
    const greens = allocateGreens(minGreens, laneGroups, {
      wholeS: cycleS / degree,
      startS: START_UP_LOSS_S,
    });
    [low, high] = sumOf(greens) <= totalGreenS ? [low, degree] : [degree, high];
  }
  const greens = allocateGreens(minGreens, laneGroups, {
    wholeS: cycleS / high,
    startS: START_UP_LOSS_S,
  });
  return { greens, degree: high };
};

/**
 * Computes splits that give all critical lane groups the same degree of saturation. No split is
 * below its minimum.
 */
export const computeWebsterSplits = (
  intersection: Intersection,
  stages: readonly Stage[],
  input: SplitInput,
): TargetSplit[] => {
  const stageTimes = computeStageTimes(intersection, stages);
  const { greens } = balanceGreens(intersection, stageTimes, input);
  return stageTimes.map(({ stage, changeS, minS }, k) => ({
    stage: stage.id,
    splitS: Math.max(minS, (greens[k] ?? 0) + changeS),
    minS,
  }));
};

/**
 * Returns the lowest degree of saturation that the stages can achieve with a cycle length of
 * `REFERENCE_CYCLE_S`.
 */
export const computeSaturation = (
  intersection: Intersection,
  stages: readonly Stage[],
  flows: Flows,
): number =>
  balanceGreens(intersection, computeStageTimes(intersection, stages), {
    flows,
    cycleS: REFERENCE_CYCLE_S,
  }).degree;

/**
 * Allocates green time to the stages. Each lane group needs its flow ratio times `wholeS`, plus
 * `startS` seconds. No green is shorter than its minimum. If a lane group is green in several
 * stages, its missing green time is added to the stage where it most reduces the total shortfall of
 * all lane groups.
 */
const allocateGreens = (
  stages: readonly { readonly stage: Stage; readonly minS: number }[],
  laneGroups: readonly LaneGroup[],
  { wholeS, startS }: { wholeS: number; startS: number },
): number[] => {
  const greens = stages.map(({ minS }) => minS);
  const needs = laneGroups
    .filter(({ ratio }) => ratio > 0)
    .map(({ ratio, greenWeights }) => ({
      needS: ratio * wholeS + startS,
      worth: stages.map(({ stage }) => greenWeights.get(stage.id) ?? 0),
    }));
  type Need = (typeof needs)[number];
  const computeDeficit = ({ needS, worth }: Need) =>
    Math.max(0, needS - greens.reduce((sum, green, k) => sum + (worth[k] ?? 0) * green, 0));
  const countStages = ({ worth }: Need) => worth.filter((value) => value > 0).length;
  for (const need of needs.sort((a, b) => countStages(a) - countStages(b))) {
    const deficitS = computeDeficit(need);
    if (deficitS === 0) continue;
    const fullyServingStages = need.worth.flatMap((value, k) => (value === 1 ? [k] : []));
    const computeGain = (k: number) =>
      fullyServingStages.length === 1
        ? 0
        : sumOf(needs.map((other) => (other.worth[k] ?? 0) * computeDeficit(other)));
    const best = fullyServingStages.reduce((a, b) =>
      computeGain(b) > computeGain(a) + 1e-9 ? b : a,
    );
    greens[best] = (greens[best] ?? 0) + deficitS;
  }
  return greens;
};
