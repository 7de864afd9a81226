/**
 * Adjusts the splits of one intersection to its measured flows, for a given cycle. The stages keep
 * their order. Pure helper functions for `plan-refinement.ts`.
 *
 * The search minimises delay instead of balancing saturation as Webster's method does, which would
 * give a nearly empty side street the same degree of saturation as the main street.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import { stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { existingTimingOf, type SignalTiming } from '../signal-control/plans/existing-timing.ts';
import { computeSplitCutsS } from '../signal-control/plans/stretched-program.ts';
import { asRetimed, isStretchable } from './adjustable.ts';
import type { Site } from './delay-estimate.ts';
import { computeStageWindows } from './green-windows.ts';
import {
  computeGreenShare,
  computeIsolatedDelayS,
  findExistingShare,
  serveLanes,
} from './lane-service.ts';
import { fitToCycle, type TargetSplit } from './minimum-splits.ts';

/** The search takes at most this share of a stage's split, because it extrapolates measurements. */
const SPLIT_CUT_MAX = 0.25;
/** A split exceeds its minimum by this much, so that the controller can correct its offset. */
const SLACK_S = 1;
const STEP_S = 1;
const STEPS_MAX = 60;

interface SplitSearchOptions {
  readonly cycleS: number;
  /** The time that a vehicle loses by stopping, in addition to its wait. */
  readonly stopS: number;
  readonly existing: SignalTiming;
  /** How much of its existing share of the time above the minimum splits a stage keeps. */
  readonly existingShareMin: number;
}

/** Returns the splits that may change, each with its minimum. */
const listAdjustableSplits = (intersection: Intersection, timing: SignalTiming): TargetSplit[] => {
  const targets = computeStageWindows(intersection, timing.splits).map(({ stage, splitS }) => ({
    stage: stage.id,
    splitS,
    // A shorter split relies on its neighbours for its minimum greens, and is never shortened.
    minS: Math.min(splitS, stageSecondsMin(intersection, stage) + SLACK_S),
  }));
  if (!isStretchable(intersection, timing)) return targets;
  const cutsS = computeSplitCutsS(intersection, SLACK_S);
  return targets.flatMap((target, k) => {
    const [existing, cutS] = [existingTimingOf(intersection)?.splits[k], cutsS.get(target.stage)];
    if (!existing || cutS === undefined) return [];
    return {
      ...target,
      minS: Math.max(target.minS, Math.min(target.splitS, existing.splitS - cutS)),
    };
  });
};

/** Returns the best splits near those of `timing`, or undefined if the cycle is too short. */
export const searchSplits = (
  { intersection, flows }: Site,
  timing: SignalTiming,
  { cycleS, stopS, existing, existingShareMin }: SplitSearchOptions,
): SignalTiming['splits'] | undefined => {
  const targets = listAdjustableSplits(intersection, timing);
  if (targets.length === 0) return cycleS === timing.cycleS ? timing.splits : undefined;
  const availableS = sumOf(targets.map(({ splitS }) => splitS)) + cycleS - timing.cycleS;
  if (sumOf(targets.map(({ minS }) => minS)) > availableS + 1e-6) return undefined;
  const withSplits = (changed: SignalTiming['splits']) => {
    const splits = timing.splits.map(
      (one) => changed.find(({ stage }) => stage === one.stage) ?? one,
    );
    return asRetimed({ ...timing, cycleS, splits });
  };
  const start = fitToCycle(targets, availableS);
  const existingSplits = fitToCycle(
    targets.map((target) => {
      const existingS = existing.splits.find(({ stage }) => stage === target.stage)?.splitS ?? 0;
      return { ...target, splitS: Math.max(target.minS, existingS) };
    }),
    availableS,
  );
  const floorsS = targets.map(({ minS }, k) =>
    Math.max(
      minS + existingShareMin * ((existingSplits[k]?.splitS ?? 0) - minS),
      (start[k]?.splitS ?? 0) * (1 - SPLIT_CUT_MAX),
    ),
  );
  const existingLanes = serveLanes(intersection, existing, flows);
  const laneGroups = serveLanes(intersection, withSplits(start), flows).map((laneGroup) => ({
    laneGroup,
    existingShare: findExistingShare(laneGroup, existingLanes),
    greenS: cycleS * computeGreenShare(laneGroup.capacity),
    weights: start.map(({ stage }) =>
      laneGroup.blockedStages.includes(stage) ? 0 : (laneGroup.greenWeights.get(stage) ?? 0),
    ),
  }));
  const addedS = start.map(() => 0);
  // The change in delay if one stage alone gained `changeS`.
  const computeEffect = (stage: number, changeS: number) =>
    laneGroups.reduce((sum, { laneGroup, existingShare, greenS, weights }) => {
      const nowS = weights.reduce((all, weight, k) => all + weight * (addedS[k] ?? 0), greenS);
      const delayWith = (moreS: number) =>
        computeIsolatedDelayS(laneGroup, { greenS: nowS + moreS, cycleS, stopS, existingShare });
      const weight = weights[stage] ?? 0;
      return weight === 0
        ? sum
        : sum + laneGroup.perHour * (delayWith(weight * changeS) - delayWith(0));
    }, 0);
  const splitAt = (k: number) => (start[k]?.splitS ?? 0) + (addedS[k] ?? 0);
  for (let step = 0; step < STEPS_MAX; step += 1) {
    const gains = start.map((_, k) => -computeEffect(k, STEP_S));
    const losses = floorsS.map((floorS, k) =>
      splitAt(k) - STEP_S < floorS ? Number.POSITIVE_INFINITY : computeEffect(k, -STEP_S),
    );
    const [gain, loss] = [Math.max(...gains), Math.min(...losses)];
    const [taker, giver] = [gains.indexOf(gain), losses.indexOf(loss)];
    if (gain <= loss || taker === giver) break;
    addedS[taker] = (addedS[taker] ?? 0) + STEP_S;
    addedS[giver] = (addedS[giver] ?? 0) - STEP_S;
  }
  const found = withSplits(
    start.map(({ stage }, k) => ({ stage, splitS: Math.round(splitAt(k) * 1e6) / 1e6 })),
  );
  // An intergreen that spans a whole stage can forbid a cut that the minimum greens allow.
  const losesCycleGreens =
    isStretchable(intersection, timing) && !isStretchable(intersection, found);
  return losesCycleGreens ? undefined : found.splits;
};
