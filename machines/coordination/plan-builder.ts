/**
 * Computes a signal plan for the intersections of a district. All intersections share one cycle
 * length, which the busiest intersection determines. Splits are computed from measured flows or,
 * without measurements, in proportion to each intersection's own program. Offsets create green
 * bands along corridors (`offsets.ts`). Stages that the traffic does not need are omitted.
 */

import type { State } from '../../protocol/cluster/log-commands.ts';
import { stageSecondsMin } from '../../protocol/district/check-intersection.ts';
import type { Intersection, Stage } from '../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../protocol/district/plan.ts';
import { litBy } from '../../protocol/district/queries.ts';
import type { Flows } from '../intersection-model/lane-groups.ts';
import { intersectionsOf } from '../replicated-state/apply-command.ts';
import { type Corridor, corridorsOf } from './corridors.ts';
import {
  CYCLE_MAX_S,
  CYCLE_MIN_S,
  degreeOfSaturation,
  type WantedSplit,
  websterCycle,
  websterSplits,
} from './cycle-and-splits.ts';
import { expectedDelayS, type MeasuredFlows } from './delay-estimate.ts';
import { stageWindows } from './green-windows.ts';
import { offsetsOf, type SplitIntersection } from './offsets.ts';

/** Default green time for a stage that has neither measured flows nor a program. */
const GREEN_DEFAULT_S = 20;
/** Maximum cycle length that is accepted from imported programs. */
const PROGRAM_CYCLE_MAX_S = 180;

const NOTHING: MeasuredFlows = new Map();

/**
 * Alternative cycle lengths to evaluate, as factors of the cycle that the busiest intersection
 * needs. Delay varies little near that optimum (Webster 1958), and another cycle may suit the
 * corridors better.
 */
const CYCLES_TRIED = [0.9, 1.15, 1.3];
/**
 * Alternative cycle lengths are evaluated only up to this number of intersections, so that the
 * computation does not delay the leader's heartbeats.
 */
const TRIED_FOR_MAX = 64;

/**
 * Builds a plan for all intersections in `state`. The plan is empty if the district has no
 * intersections.
 */
export const buildPlan = (state: State, id: string, measured: MeasuredFlows = NOTHING): Plan => {
  const intersections = [...intersectionsOf(state)].sort((a, b) => (a.id < b.id ? -1 : 1));
  const corridors = corridorsOf(
    intersections,
    state.members.flatMap(({ links }) => links),
  );
  const tasks = intersections.map((intersection): Task => {
    const flows = measured.get(intersection.id);
    const stages = flows ? neededStages(intersection, flows) : stagesOf(intersection);
    return { intersection, stages, flows };
  });
  const planWith = (cycleS: number): Plan => ({
    id,
    cycleS,
    intersections: planIntersections(tasks, corridors, cycleS),
  });
  const bestS = commonCycle(tasks);
  const plan = planWith(bestS);
  let best = { plan, delayS: expectedDelayS(state, plan, measured) };
  const floorS = Math.max(CYCLE_MIN_S, shortestCycle(tasks));
  const isTried = best.delayS !== null && intersections.length <= TRIED_FOR_MAX;
  for (const factor of isTried ? CYCLES_TRIED : []) {
    const cycleS = Math.round(bestS * factor);
    if (cycleS === bestS || cycleS < floorS || cycleS > CYCLE_MAX_S) continue;
    const other = planWith(cycleS);
    const delayS = expectedDelayS(state, other, measured);
    if (delayS !== null && delayS < (best.delayS ?? 0)) best = { plan: other, delayS };
  }
  return best.plan;
};

/** An intersection to plan, with the stages to run and any measured flows. */
interface Task {
  readonly intersection: Intersection;
  readonly stages: readonly Stage[];
  readonly flows: Flows | undefined;
}

const planIntersections = (
  tasks: readonly Task[],
  corridors: readonly Corridor[],
  cycleS: number,
): IntersectionPlan[] => {
  const planned = tasks.map((task): SplitIntersection => {
    const { intersection, stages, flows } = task;
    const wishes = flows
      ? websterSplits(intersection, stages, { flows, cycleS })
      : wantedSplits(task);
    const splits = fitToCycle(wishes, cycleS);
    return { intersection, splits, turns: stageWindows(intersection, splits), flows };
  });
  const offsets = offsetsOf(planned, corridors, cycleS);
  return planned.map(({ intersection: { id }, splits }) => ({
    id,
    offsetS: offsets.get(id) ?? 0,
    splits,
  }));
};

/** Computes the common cycle length, in whole seconds. */
const commonCycle = (tasks: readonly Task[]): number => {
  const wanted = tasks.map((task) => {
    const { intersection, stages, flows } = task;
    return flows ? websterCycle(intersection, stages, flows) : total(wantedSplits(task));
  });
  return Math.max(
    Math.min(PROGRAM_CYCLE_MAX_S, Math.ceil(Math.max(5, ...wanted))),
    shortestCycle(tasks),
  );
};

/** Computes the shortest cycle that gives every stage of every intersection its minimum split. */
const shortestCycle = (tasks: readonly Task[]): number => {
  const leasts = tasks.map((task) => wantedSplits(task).reduce((sum, { minS }) => sum + minS, 0));
  return Math.ceil(Math.max(5, ...leasts));
};

const total = (wishes: readonly WantedSplit[]) =>
  wishes.reduce((sum, { splitS }) => sum + splitS, 0);

/**
 * Computes the target splits for an intersection without measured flows, from its program or from
 * default greens.
 */
const wantedSplits = ({ intersection, stages }: Task): WantedSplit[] => {
  const greens = programGreens(intersection);
  return stages.map((stage) => {
    const minS = stageSecondsMin(intersection, stage);
    const greenS = greens.get(stage.id) ?? defaultGreen(intersection, stage);
    return {
      stage: stage.id,
      splitS: Math.max(minS, greenS + changeOf(intersection, stage)),
      minS,
    };
  });
};

const lit = (intersection: Intersection, stage: Stage) => {
  const ids = new Set(litBy(stage));
  return intersection.groups.filter(({ id }) => ids.has(id));
};

const changeOf = (intersection: Intersection, stage: Stage) =>
  Math.max(0, ...lit(intersection, stage).map((group) => group.amberS + group.redClearanceS));

const defaultGreen = (intersection: Intersection, stage: Stage) =>
  Math.min(GREEN_DEFAULT_S, ...lit(intersection, stage).map(({ maxGreenS }) => maxGreenS));

/**
 * Scales splits to fill the cycle, keeping each at or above its minimum. Splits are rounded down to
 * tenths of a second, so that the rounding remainder can only lengthen a split.
 */
export const fitToCycle = (wishes: readonly WantedSplit[], cycleS: number) => {
  const spareWanted = wishes.reduce((sum, { splitS, minS }) => sum + splitS - minS, 0);
  const spare = cycleS - wishes.reduce((sum, { minS }) => sum + minS, 0);
  const splits = wishes.map(({ stage, splitS, minS }) => {
    const share = spareWanted > 0 ? (splitS - minS) / spareWanted : 1 / wishes.length;
    return {
      stage,
      splitS: Math.max(minS, Math.floor((minS + spare * share) * 10 + 1e-9) / 10),
    };
  });
  const drift = cycleS - splits.reduce((sum, { splitS }) => sum + splitS, 0);
  const longest = splits.reduce((a, b) => (b.splitS > a.splitS ? b : a));
  return splits.map((split) =>
    split === longest
      ? { ...split, splitS: Math.round((split.splitS + drift) * 1e6) / 1e6 }
      : split,
  );
};

/**
 * Returns the green time of each stage in the intersection's first imported program, in seconds.
 */
const programGreens = (intersection: Intersection): Map<string, number> => {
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
  const order = [...programGreens(intersection).keys()];
  return intersection.stages
    .filter(({ id }) => order.length === 0 || order.includes(id))
    .sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id));
};

/**
 * Returns the result of `stagesOf` without redundant stages. A stage is redundant if each of its
 * signal groups has an equally good green in another stage, and reassigning its time does not
 * increase the degree of saturation.
 */
export const neededStages = (intersection: Intersection, flows: Flows): Stage[] => {
  const isServed = (stage: Stage, others: readonly Stage[]) =>
    litBy(stage).every((group) =>
      others.some(({ green, permissive = [] }) =>
        stage.green.includes(group)
          ? green.includes(group)
          : green.includes(group) || permissive.includes(group),
      ),
    );
  let stages = stagesOf(intersection);
  let use = degreeOfSaturation(intersection, stages, flows);
  for (const stage of stages) {
    const others = stages.filter((one) => one !== stage);
    if (others.length === 0 || !isServed(stage, others)) continue;
    const without = degreeOfSaturation(intersection, others, flows);
    if (without > use) continue;
    [stages, use] = [others, without];
  }
  return stages;
};
