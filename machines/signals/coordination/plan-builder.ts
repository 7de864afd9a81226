/**
 * Computes a signal plan for the intersections of a district. All intersections share one cycle
 * length, and have splits in proportion to their own programs. Offsets create green bands along
 * corridors (`offsets.ts`). Traffic does not count: the leader adjusts the plan to it (`retiming.ts`).
 *
 * A computed plan may replace a configured one. An intersection then keeps what only an engineer
 * can decide: its coordinated groups and fixed force-offs with their stage order, and its own
 * cycle.
 */

import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';
import { resolvePlanStages } from '../../../protocol/district/plan-windows.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { PLAN_CYCLE_S } from '../signal-control/plans/existing-timing.ts';
import { type Corridor, findCorridors } from './corridors.ts';
import { computeStageWindows } from './green-windows.ts';
import {
  computeChangesS,
  computeMinSplitsS,
  fitToCycle,
  type TargetSplit,
} from './minimum-splits.ts';
import { computePlanOffsets } from './offsets.ts';
import { findCommonCycleS, rescaleOwnCycleS } from './own-cycle.ts';

/** Default green time for a stage without a program. */
const GREEN_DEFAULT_S = 20;
/** Maximum cycle length that is accepted from imported programs. */
const PROGRAM_CYCLE_MAX_S = 180;

/**
 * Builds a plan for all intersections in `state`. The plan is empty if the district has no
 * intersections. `replaced` is the plan whose settings the intersections keep.
 */
export const buildPlan = (state: State, id: string, replaced?: Plan): Plan => {
  const intersections = [...intersectionsOf(state)].sort((a, b) => (a.id < b.id ? -1 : 1));
  const corridors = findCorridors(
    intersections,
    state.members.flatMap(({ links }) => links),
  );
  const tasks = intersections.map((intersection): PlanningTask => {
    const kept = replaced && findKeptSettings(replaced, intersection);
    const stages =
      (kept && resolvePlanStages(intersection, kept.planned)) ?? stagesOf(intersection);
    return { intersection, stages, kept };
  });
  const cycleS = computeCommonCycle(tasks);
  return { id, cycleS, intersections: planIntersections(tasks, corridors, cycleS) };
};

/** The planning input for one intersection. */
interface PlanningTask {
  readonly intersection: Intersection;
  readonly stages: readonly Stage[];
  /** The intersection's entry in the replaced plan, and the common cycle of that plan. */
  readonly kept: { readonly planned: IntersectionPlan; readonly commonS: number } | undefined;
}

/** Returns an intersection's entry in a plan, if it has settings to keep and is still valid. */
const findKeptSettings = (plan: Plan, intersection: Intersection): PlanningTask['kept'] => {
  const planned = plan.intersections.find(({ id }) => id === intersection.id);
  if (!planned || !(planned.coordinated || planned.fixedForceOffs || planned.cycleS))
    return undefined;
  const isValid = checkPlan({ ...plan, intersections: [planned] }, [intersection]).length === 0;
  return isValid ? { planned, commonS: plan.cycleS } : undefined;
};

/** Returns the own cycle of an intersection, unless it has none or its minimums do not fit. */
const computeOwnCycleS = (task: PlanningTask, toS: number): number | undefined => {
  const { kept } = task;
  if (kept?.planned.cycleS === undefined) return undefined;
  const ownS = rescaleOwnCycleS(kept.planned.cycleS, { fromS: kept.commonS, toS });
  return ownS >= computeMinCycle([task]) && ownS <= PLAN_CYCLE_S.max ? ownS : undefined;
};

const planIntersections = (
  tasks: readonly PlanningTask[],
  corridors: readonly Corridor[],
  cycleS: number,
): IntersectionPlan[] => {
  const planned = tasks.map((task) => {
    const { intersection, kept } = task;
    const ownS = computeOwnCycleS(task, cycleS);
    const splits = fitToCycle(computeDefaultSplits(task), ownS ?? cycleS);
    const { coordinated, fixedForceOffs } = kept?.planned ?? {};
    const settings = {
      ...(ownS !== undefined && { cycleS: ownS }),
      ...(coordinated && { coordinated }),
      ...(fixedForceOffs && { fixedForceOffs }),
    };
    return {
      intersection,
      splits,
      windows: computeStageWindows(intersection, splits),
      settings,
    };
  });
  const offsets = computePlanOffsets(planned, corridors, cycleS);
  return planned.map(({ intersection: { id }, splits, settings }) => ({
    id,
    ...settings,
    offsetS: (offsets.get(id) ?? 0) % (settings.cycleS ?? cycleS),
    splits,
  }));
};

/** Computes the common cycle length, in whole seconds. It stays within every waiting limit. */
const computeCommonCycle = (tasks: readonly PlanningTask[]): number => {
  const targetCycles = tasks.map((task) => {
    const { kept } = task;
    const targetS = sumSplits(computeDefaultSplits(task));
    const ownS = kept?.planned.cycleS;
    if (!kept || ownS === undefined) return targetS;
    return findCommonCycleS(ownS, kept.commonS) ? (targetS * kept.commonS) / ownS : 0;
  });
  return Math.max(
    Math.min(computeMaxCycle(tasks), Math.ceil(Math.max(PLAN_CYCLE_S.min, ...targetCycles))),
    computeMinCycle(tasks),
  );
};

const computeMaxCycle = (tasks: readonly PlanningTask[]): number =>
  Math.floor(
    Math.min(
      ...tasks.map(({ intersection }) => intersection.maxWaitS ?? Infinity),
      PROGRAM_CYCLE_MAX_S,
    ),
  );

/** Computes the shortest cycle that gives every stage of every intersection its minimum split. */
const computeMinCycle = (tasks: readonly PlanningTask[]): number => {
  const minCycles = tasks.map((task) =>
    computeDefaultSplits(task).reduce((sum, { minS }) => sum + minS, 0),
  );
  return Math.ceil(Math.max(PLAN_CYCLE_S.min, ...minCycles));
};

const sumSplits = (targets: readonly TargetSplit[]) =>
  targets.reduce((sum, { splitS }) => sum + splitS, 0);

/** Computes the target splits of an intersection from its program or from default greens. */
const computeDefaultSplits = ({ intersection, stages }: PlanningTask): TargetSplit[] => {
  const greens = programGreensOf(intersection);
  const changesS = computeChangesS(intersection, stages);
  const minSplitsS = computeMinSplitsS(intersection, stages);
  return stages.map((stage, k) => {
    const minS = minSplitsS[k] ?? 0;
    const greenS = greens.get(stage.id) ?? computeDefaultGreenS(intersection, stage);
    return {
      stage: stage.id,
      splitS: Math.max(minS, greenS + (changesS[k] ?? 0)),
      minS,
    };
  });
};

const litGroupsOf = (intersection: Intersection, stage: Stage) => {
  const ids = new Set(greenGroupsOf(stage));
  return intersection.groups.filter(({ id }) => ids.has(id));
};

const computeDefaultGreenS = (intersection: Intersection, stage: Stage) =>
  Math.min(GREEN_DEFAULT_S, ...litGroupsOf(intersection, stage).map(({ maxGreenS }) => maxGreenS));

/**
 * Returns the green time of each stage in the intersection's first imported program, in seconds.
 */
const programGreensOf = (intersection: Intersection): Map<string, number> => {
  const greens = new Map<string, number>();
  for (const { stage, greenS } of intersection.programs?.[0]?.steps ?? []) {
    greens.set(stage, Math.max(greenS, greens.get(stage) ?? 0));
  }
  return greens;
};

/**
 * Returns the stages of the intersection's first program in program order, or all stages if it has
 * no program.
 */
const stagesOf = (intersection: Intersection): Stage[] => {
  const order = [...programGreensOf(intersection).keys()];
  return intersection.stages
    .filter(({ id }) => order.length === 0 || order.includes(id))
    .sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id));
};
