/**
 * Computes the shortest split of each stage of a computed plan, and fits splits into a cycle.
 * Pure helper functions for the modules that compute plans.
 *
 * Minimums count per signal group, so consecutive stages share the minimum of a group that they all
 * serve. Only a file with `intergreensS` or `opposing` gets the shorter splits. In any other, each
 * stage has its whole minimum, so that existing files keep their timing.
 */
import { stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { listGreenWindows } from '../../../protocol/district/plan-windows.ts';
import { plannedChangeOf } from '../signal-control/stages/splits.ts';

export interface TargetSplit {
  readonly stage: string;
  readonly splitS: number;
  readonly minS: number;
}

/** Shortest split of a computed plan. */
const SPLIT_MIN_S = 1;

/** Returns the time from the end of each stage's vehicle greens to the start of the next stage. */
export const computeChangesS = (intersection: Intersection, stages: readonly Stage[]): number[] =>
  stages.map(
    (stage, k) =>
      plannedChangeOf(intersection, stage, stages[(k + 1) % stages.length] ?? stage).changesMs /
      1000,
  );

/** Returns the minimum split of each stage, in seconds, if the stages run in the given order. */
export const computeMinSplitsS = (
  intersection: Intersection,
  stages: readonly Stage[],
): number[] => {
  if (!intersection.intergreensS && !intersection.opposing) {
    return stages.map((stage) => stageSecondsMin(intersection, stage));
  }
  const minSplitsS = computeChangesS(intersection, stages).map((s) => Math.max(s, SPLIT_MIN_S));
  const splitAt = (k: number) => minSplitsS[k] ?? 0;
  const splits = stages.map(({ id }) => ({ stage: id, splitS: 0 }));
  const windows = listGreenWindows(intersection, { id: intersection.id, offsetS: 0, splits });
  for (const window of windows.sort((a, b) => a.splits.length - b.splits.length)) {
    const missingS = window.requiredS - window.splits.reduce((sum, k) => sum + splitAt(k), 0);
    const longest = window.splits.reduce((a, b) => (splitAt(b) > splitAt(a) ? b : a));
    minSplitsS[longest] = splitAt(longest) + Math.max(0, missingS);
  }
  return minSplitsS;
};

/**
 * Scales splits to fill the cycle, keeping each at or above its minimum. Splits are rounded down to
 * tenths of a second, so that the rounding remainder can only lengthen a split.
 */
export const fitToCycle = (targets: readonly TargetSplit[], cycleS: number) => {
  const targetSlack = targets.reduce((sum, { splitS, minS }) => sum + splitS - minS, 0);
  const slack = cycleS - targets.reduce((sum, { minS }) => sum + minS, 0);
  const splits = targets.map(({ stage, splitS, minS }) => {
    const share = targetSlack > 0 ? (splitS - minS) / targetSlack : 1 / targets.length;
    return {
      stage,
      splitS: Math.max(minS, Math.floor((minS + slack * share) * 10 + 1e-9) / 10),
    };
  });
  const remainder = cycleS - splits.reduce((sum, { splitS }) => sum + splitS, 0);
  const longest = splits.reduce((a, b) => (b.splitS > a.splitS ? b : a));
  return splits.map((split) =>
    split === longest
      ? { ...split, splitS: Math.round((split.splitS + remainder) * 1e6) / 1e6 }
      : split,
  );
};
