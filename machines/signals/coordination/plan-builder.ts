/**
 * Computes a signal plan for the intersections of a district. All intersections share one cycle
 * length, which the busiest intersection determines. Splits are computed from measured flows or,
 * without measurements, in proportion to each intersection's own program. Offsets create green
 * bands along corridors (`offsets.ts`). Stages that the traffic does not need are omitted,
 * unless that would create a yellow trap.
 *
 * A computed plan may replace a configured one. An intersection then keeps what only an engineer
 * can decide: its coordinated groups and fixed force-offs with their stage order, and its own
 * cycle.
 */

import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { isStageTrap, listPermittedTurns } from '../../../protocol/district/permitted-turns.ts';
import type { IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';
import { resolvePlanStages } from '../../../protocol/district/plan-windows.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import type { Flows } from '../intersection-model/lane-groups.ts';
import { ALL_RED } from '../intersection-model/transition.ts';
import { PLAN_CYCLE_S } from '../signal-control/plans/existing-timing.ts';
import { type Corridor, findCorridors } from './corridors.ts';
import {
  CYCLE_MAX_S,
  CYCLE_MIN_S,
  computeSaturation,
  computeWebsterCycle,
  computeWebsterSplits,
} from './cycle-and-splits.ts';
import { estimateDelayS, type MeasuredFlows } from './delay-estimate.ts';
import { computeStageWindows } from './green-windows.ts';
import {
  computeChangesS,
  computeMinSplitsS,
  fitToCycle,
  type TargetSplit,
} from './minimum-splits.ts';
import { computePlanOffsets } from './offsets.ts';
import { findCommonCycleS, rescaleOwnCycleS } from './own-cycle.ts';

/** Default green time for a stage that has neither measured flows nor a program. */
const GREEN_DEFAULT_S = 20;
/** Maximum cycle length that is accepted from imported programs. */
const PROGRAM_CYCLE_MAX_S = 180;

const NO_FLOWS: MeasuredFlows = new Map();

/**
 * Alternative cycle lengths to evaluate, as factors of the cycle that the busiest intersection
 * needs. Delay varies little near that optimum (Webster 1958), and another cycle may suit the
 * corridors better.
 */
const ALTERNATIVE_CYCLE_FACTORS = [0.9, 1.15, 1.3];
/**
 * Alternative cycle lengths are evaluated only in districts with at most this many intersections,
 * so that the computation does not delay the leader's heartbeats.
 */
const CYCLE_SEARCH_INTERSECTIONS_MAX = 64;

/**
 * Builds a plan for all intersections in `state`. The plan is empty if the district has no
 * intersections. `replaced` is the plan whose settings the intersections keep.
 */
export const buildPlan = (
  state: State,
  id: string,
  measured: MeasuredFlows = NO_FLOWS,
  replaced?: Plan,
): Plan => {
  const intersections = [...intersectionsOf(state)].sort((a, b) => (a.id < b.id ? -1 : 1));
  const corridors = findCorridors(
    intersections,
    state.members.flatMap(({ links }) => links),
  );
  const tasks = intersections.map((intersection): PlanningTask => {
    const flows = measured.get(intersection.id);
    const kept = replaced && findKeptSettings(replaced, intersection);
    const stages =
      (kept && resolvePlanStages(intersection, kept.planned)) ??
      (flows ? selectNeededStages(intersection, flows) : stagesOf(intersection));
    return { intersection, stages, flows, kept };
  });
  const planWith = (cycleS: number): Plan => ({
    id,
    cycleS,
    intersections: planIntersections(tasks, corridors, cycleS),
  });
  const bestS = computeCommonCycle(tasks);
  const plan = planWith(bestS);
  let best = { plan, delayS: estimateDelayS(state, plan, measured) };
  const floorS = Math.max(CYCLE_MIN_S, computeMinCycle(tasks));
  const ceilingS = Math.min(CYCLE_MAX_S, computeMaxCycle(tasks));
  const shouldTryAlternatives =
    best.delayS !== null && intersections.length <= CYCLE_SEARCH_INTERSECTIONS_MAX;
  for (const factor of shouldTryAlternatives ? ALTERNATIVE_CYCLE_FACTORS : []) {
    const cycleS = Math.round(bestS * factor);
    if (cycleS === bestS || cycleS < floorS || cycleS > ceilingS) continue;
    const other = planWith(cycleS);
    const delayS = estimateDelayS(state, other, measured);
    if (delayS !== null && delayS < (best.delayS ?? 0)) best = { plan: other, delayS };
  }
  return best.plan;
};

/** The planning input for one intersection: its stages and any measured flows. */
interface PlanningTask {
  readonly intersection: Intersection;
  readonly stages: readonly Stage[];
  readonly flows: Flows | undefined;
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
    const { intersection, stages, flows, kept } = task;
    const ownS = computeOwnCycleS(task, cycleS);
    const targets = flows
      ? computeWebsterSplits(intersection, stages, { flows, cycleS: ownS ?? cycleS })
      : computeDefaultSplits(task);
    const splits = fitToCycle(targets, ownS ?? cycleS);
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
      flows,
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
    const { intersection, stages, flows, kept } = task;
    const targetS = flows
      ? computeWebsterCycle(intersection, stages, flows)
      : sumSplits(computeDefaultSplits(task));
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

/**
 * Computes the target splits for an intersection without measured flows, from its program or from
 * default greens.
 */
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
export const stagesOf = (intersection: Intersection): Stage[] => {
  const order = [...programGreensOf(intersection).keys()];
  return intersection.stages
    .filter(({ id }) => order.length === 0 || order.includes(id))
    .sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id));
};

/**
 * Returns the intersection's stages without the redundant ones. A stage is redundant if three
 * conditions hold. Each of its signal groups is also green in another stage (protected, if it is
 * protected in this one), the change between its neighbours forms no yellow trap, and
 * redistributing its time to the other stages does not increase the degree of saturation.
 */
export const selectNeededStages = (intersection: Intersection, flows: Flows): Stage[] => {
  const isServed = (stage: Stage, others: readonly Stage[]) =>
    greenGroupsOf(stage).every((group) =>
      others.some(({ green, permissive = [] }) =>
        stage.green.includes(group)
          ? green.includes(group)
          : green.includes(group) || permissive.includes(group),
      ),
    );
  const turns = listPermittedTurns(intersection);
  let stages = stagesOf(intersection);
  let saturation = computeSaturation(intersection, stages, flows);
  for (const stage of stages) {
    const others = stages.filter((one) => one !== stage);
    if (others.length === 0 || !isServed(stage, others)) continue;
    const index = stages.indexOf(stage);
    const neighbours = [others.at(index - 1) ?? stage, others[index % others.length] ?? stage];
    if (turns.some((turn) => isStageTrap(turn, [...neighbours, ALL_RED]))) continue;
    const saturationWithout = computeSaturation(intersection, others, flows);
    if (saturationWithout > saturation) continue;
    [stages, saturation] = [others, saturationWithout];
  }
  return stages;
};
