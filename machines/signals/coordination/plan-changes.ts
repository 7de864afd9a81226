/**
 * Applies an operator's changes to the cycle, offsets and splits of a plan. This module does not
 * validate; the result is validated like any other plan.
 *
 * Values that the operator did not specify are adjusted to fit. If the cycle or a split changes,
 * the other stages share the remaining time in their previous proportions, and none falls below its
 * minimum. Offsets keep their value in seconds, because an offset usually reflects the travel time
 * from a neighbouring intersection. A half cycle stays half of the common cycle, and the settings
 * of actuated coordination are kept. The splits of a free intersection are maximum greens, so each
 * changes alone, and the common cycle does not affect them.
 */
import { roundToMs, sumOf } from '../../../protocol/arithmetic.ts';
import { stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';
import { followsPlan, isShared } from '../../../protocol/district/queries.ts';
import { planNameOf } from '../../district/commands/plan-ids.ts';
import { fitToCycle, type TargetSplit } from './minimum-splits.ts';
import { findCommonCycleS, rescaleOwnCycleS } from './own-cycle.ts';

/** The changes to the cycle length, offsets and splits that an operator requested, in seconds. */
export interface PlanChanges {
  readonly cycleS?: number | undefined;
  readonly offsets: readonly { readonly intersection: string; readonly offsetS: number }[];
  readonly splits: readonly {
    readonly intersection: string;
    readonly stage: string;
    readonly splitS: number;
  }[];
}

/**
 * Returns the plan with the changes applied. The result has a new id, because nodes use the id to
 * identify the plan that they follow.
 */
export const applyPlanChanges = (
  plan: Plan,
  changes: PlanChanges,
  intersections: readonly Intersection[],
): Plan => {
  const { cycleS = plan.cycleS, offsets } = changes;
  return {
    id: deriveChangedId(plan),
    cycleS,
    intersections: plan.intersections.map((planned) => {
      if (planned.free) return applyFreeChanges(planned, changes);
      const requested = offsets.findLast(({ intersection }) => intersection === planned.id);
      const ownS =
        planned.cycleS && rescaleOwnCycleS(planned.cycleS, { fromS: plan.cycleS, toS: cycleS });
      const offsetS = requested?.offsetS ?? planned.offsetS % (ownS ?? cycleS);
      const description = intersections.find(({ id }) => id === planned.id);
      const splits = applySplitChanges(planned, { changes, cycleS: ownS ?? cycleS, description });
      return { ...planned, ...(ownS !== undefined && { cycleS: ownS }), offsetS, splits };
    }),
  };
};

/**
 * True if the changes consist of a cycle length that reaches no intersection, because each runs
 * free, has an unrelated cycle of its own, or ignores plans. Committing them would only suspend the
 * timetable.
 */
export const isIneffectiveCycleChange = (
  plan: Plan,
  { cycleS, offsets, splits }: PlanChanges,
  intersections: readonly Intersection[],
): boolean => {
  if (cycleS === undefined || offsets.length + splits.length > 0) return false;
  const followers = intersections.filter((one) => isShared(one) || followsPlan(one));
  return !plan.intersections.some(
    ({ id, free, cycleS: ownS = plan.cycleS }) =>
      !free &&
      findCommonCycleS(ownS, plan.cycleS) !== undefined &&
      followers.some((one) => one.id === id),
  );
};

const applyFreeChanges = (planned: IntersectionPlan, changes: PlanChanges): IntersectionPlan => {
  const own = changes.splits.filter(({ intersection }) => intersection === planned.id);
  const splits = planned.splits.map(({ stage, splitS }) => ({
    stage,
    splitS: own.findLast((one) => one.stage === stage)?.splitS ?? splitS,
  }));
  const cycleS = roundToMs(splits.reduce((sum, { splitS }) => sum + splitS, 0));
  const requested = changes.offsets.findLast(({ intersection }) => intersection === planned.id);
  return { ...planned, cycleS, offsetS: requested?.offsetS ?? planned.offsetS % cycleS, splits };
};

/** Derives the id of a changed plan: `rush` becomes `rush+1`, and `rush+1` becomes `rush+2`. */
const deriveChangedId = (plan: Plan): string => {
  const [, name = '', count = '0'] = /^(.*?)(?:\+(\d+))?$/s.exec(planNameOf(plan)) ?? [];
  const suffix = `+${Number(count) + 1}`;
  return `${name.slice(0, 64 - suffix.length)}${suffix}`;
};

interface SplitChangeInput {
  readonly changes: PlanChanges;
  readonly cycleS: number;
  readonly description: Intersection | undefined;
}

const applySplitChanges = (
  { id, splits }: IntersectionPlan,
  { changes, cycleS, description }: SplitChangeInput,
): IntersectionPlan['splits'] => {
  const requestedSplitOf = (stage: string) =>
    changes.splits.findLast((one) => one.intersection === id && one.stage === stage)?.splitS;
  const others = splits.filter(({ stage }) => requestedSplitOf(stage) === undefined);
  const requestedS = splits.reduce((sum, { stage }) => sum + (requestedSplitOf(stage) ?? 0), 0);
  const currentS = others.reduce((sum, { splitS }) => sum + splitS, 0);
  const remainingS = cycleS - requestedS;
  if (others.length === 0 || Math.abs(currentS - remainingS) < 1e-6) {
    return splits.map(({ stage, splitS }) => ({
      stage,
      splitS: requestedSplitOf(stage) ?? splitS,
    }));
  }
  const targets = others.map(({ stage, splitS }) => {
    const found = description?.stages.find((one) => one.id === stage);
    // A shorter split relies on its neighbours for its minimum greens, and keeps its length.
    const standAloneS = description && found ? stageSecondsMin(description, found) : 0;
    return { stage, splitS, minS: Math.min(splitS, standAloneS) };
  });
  const minS = targets.reduce((sum, one) => sum + one.minS, 0);
  // If the minimum splits do not fit in the cycle, the splits that the operator did not specify are
  // all scaled down below their minimums. Plan validation then reports those that are too short.
  const fitted =
    remainingS < minS
      ? fitToCycle(
          targets.map((one) => ({ ...one, splitS: one.minS, minS: 0 })),
          remainingS,
        )
      : fitAboveMinimums(targets, remainingS);
  return splits.map(({ stage }) => ({
    stage,
    splitS: requestedSplitOf(stage) ?? fitted.find((one) => one.stage === stage)?.splitS ?? 0,
  }));
};

/** A split at its minimum stays as it is while others can vary, instead of taking the rounding remainder. */
const fitAboveMinimums = (targets: readonly TargetSplit[], totalS: number) => {
  const kept = targets.filter(({ splitS, minS }) => splitS <= minS);
  if (kept.length === targets.length) return fitToCycle(targets, totalS);
  const varying = targets.filter((one) => !kept.includes(one));
  return [...kept, ...fitToCycle(varying, totalS - sumOf(kept.map(({ splitS }) => splitS)))];
};
