/**
 * Applies an operator's changes to the cycle, offsets and splits of a plan. This module does not
 * validate; the result is validated like any other plan.
 *
 * Values that the operator did not specify are adjusted to fit. If the cycle or a split changes,
 * the other stages share the remaining time in their previous proportions, and none falls below its
 * minimum. Offsets keep their value in seconds, because an offset usually reflects the travel time
 * from a neighbouring intersection.
 */
import { stageSecondsMin } from '../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../protocol/district/plan.ts';
import { fitToCycle } from './plan-builder.ts';
import { nameOf } from './plan-selection.ts';

/** The changes that an operator requested, in seconds. */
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
export const changedPlan = (
  plan: Plan,
  changes: PlanChanges,
  intersections: readonly Intersection[],
): Plan => {
  const { cycleS = plan.cycleS, offsets } = changes;
  return {
    id: changedName(plan),
    cycleS,
    intersections: plan.intersections.map((planned) => {
      const ordered = offsets.findLast(({ intersection }) => intersection === planned.id);
      const offsetS = ordered?.offsetS ?? planned.offsetS % cycleS;
      const described = intersections.find(({ id }) => id === planned.id);
      const splits = changedSplits(planned, { changes, cycleS, described });
      return { id: planned.id, offsetS, splits };
    }),
  };
};

/** Derives the id of a changed plan: `rush` becomes `rush+1`, and `rush+1` becomes `rush+2`. */
const changedName = (plan: Plan): string => {
  const [, name = '', count = '0'] = /^(.*?)(?:\+(\d+))?$/s.exec(nameOf(plan)) ?? [];
  const suffix = `+${Number(count) + 1}`;
  return `${name.slice(0, 64 - suffix.length)}${suffix}`;
};

interface Frame {
  readonly changes: PlanChanges;
  readonly cycleS: number;
  readonly described: Intersection | undefined;
}

const changedSplits = (
  { id, splits }: IntersectionPlan,
  { changes, cycleS, described }: Frame,
): IntersectionPlan['splits'] => {
  const orderedFor = (stage: string) =>
    changes.splits.findLast((one) => one.intersection === id && one.stage === stage)?.splitS;
  const others = splits.filter(({ stage }) => orderedFor(stage) === undefined);
  const orderedS = splits.reduce((sum, { stage }) => sum + (orderedFor(stage) ?? 0), 0);
  const presentS = others.reduce((sum, { splitS }) => sum + splitS, 0);
  const leftS = cycleS - orderedS;
  if (others.length === 0 || Math.abs(presentS - leftS) < 1e-6) {
    return splits.map(({ stage, splitS }) => ({ stage, splitS: orderedFor(stage) ?? splitS }));
  }
  const wishes = others.map(({ stage, splitS }) => {
    const found = described?.stages.find((one) => one.id === stage);
    return { stage, splitS, minS: described && found ? stageSecondsMin(described, found) : 0 };
  });
  const minS = wishes.reduce((sum, one) => sum + one.minS, 0);
  // If the minimum splits do not fit, all unspecified splits are scaled below their minimum, so
  // that plan validation reports each of them.
  const fitted =
    leftS < minS
      ? wishes.map((one) => ({ ...one, splitS: round((one.minS * leftS) / minS) }))
      : fitToCycle(wishes, leftS);
  return splits.map(({ stage }) => ({
    stage,
    splitS: orderedFor(stage) ?? fitted.find((one) => one.stage === stage)?.splitS ?? 0,
  }));
};

const round = (seconds: number) => Math.round(seconds * 10) / 10;
