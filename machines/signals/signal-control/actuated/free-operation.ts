/**
 * Free operation under a plan (NTCIP 1202 pattern 254): actuated control without a cycle. The plan's
 * splits give the maximum greens and the order of the stages. Only the choice of a stage sees them.
 * Every change is still timed by the intersection's own minimum greens and clearances.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import { hasRings } from '../../../../protocol/district/phase-splits.ts';
import type { IntersectionPlan } from '../../../../protocol/district/plan.ts';
import { listGreenWindows, resolvePlanStages } from '../../../../protocol/district/plan-windows.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { type ControllerState, findPlan } from '../stages/splits.ts';
import { type Cycle, planWindowsOf } from './plan-windows.ts';

const cache = new WeakMap<
  IntersectionPlan,
  readonly [configured: Intersection, free: Intersection]
>();

/** Returns the intersection with the maximum greens and the stage order that actuated control uses. */
export const applyFreeTiming = (state: ControllerState): Intersection => {
  const { intersection, sensorMode } = state;
  const planned = sensorMode === 'actuated' ? findPlan(state) : undefined;
  if (!planned?.free) return intersection;
  const [configured, cached] = cache.get(planned) ?? [];
  if (cached && configured === intersection) return cached;
  const free = buildFreeIntersection(intersection, planned);
  cache.set(planned, [intersection, free]);
  return free;
};

const buildFreeIntersection = (
  intersection: Intersection,
  planned: IntersectionPlan,
): Intersection => {
  const stages = resolvePlanStages(intersection, planned) ?? [];
  const windows = listGreenWindows(intersection, planned);
  // A turn's permissive green lasts as long as the through green, so its arrow sets its maximum.
  const withMaxGreen = (group: Group): Group => {
    const own = windows.filter((window) => window.group === group);
    const arrows = own.filter(({ splits }) =>
      splits.some((k) => stages[k]?.green.includes(group.id)),
    );
    const sparesS = (arrows.length > 0 ? arrows : own).map((one) => one.lengthS - one.requiredS);
    if (group.kind === 'pedestrian' || sparesS.length === 0) return group;
    return { ...group, maxGreenS: group.minGreenS + Math.max(0, ...sparesS) };
  };
  return {
    ...intersection,
    groups: intersection.groups.map(withMaxGreen),
    stages: [...stages, ...listNeededStages(intersection, stages)],
  };
};

/** Lists the stages with a signal group that none of `stages` serves. */
const listNeededStages = (intersection: Intersection, stages: readonly Stage[]): Stage[] => {
  const served = new Set(stages.flatMap(greenGroupsOf));
  return intersection.stages.filter((stage) => greenGroupsOf(stage).some((id) => !served.has(id)));
};

/** The split of a stage that no plan or program times. */
const NOMINAL_SPLIT_S = 10;

/** A cycle that never runs. Its windows give only the order of the phases and the barriers. */
export interface FreeCycle extends Cycle {
  /** The start of each stage of the cycle. */
  readonly startsMs: ReadonlyMap<string, number>;
}

const cycles = new WeakMap<Intersection, FreeCycle | null>();

/** Returns the order of the phases under actuated control, or null if there are no rings. */
export const findFreeCycle = (state: ControllerState): FreeCycle | null => {
  const timed = applyFreeTiming(state);
  if (!cycles.has(timed))
    cycles.set(timed, hasRings(state.intersection) ? buildFreeCycle(state, timed) : null);
  return cycles.get(timed) ?? null;
};

const buildFreeCycle = (state: ControllerState, timed: Intersection): FreeCycle => {
  const { intersection } = state;
  // The stages of a file with several plans mix their orders, so a plan or the program selects one.
  const steps =
    (timed === intersection ? intersection.programs?.[0]?.steps : findPlan(state)?.splits) ?? [];
  const stepOf = ({ id }: Stage) => steps.find(({ stage }) => stage === id);
  const needed = listNeededStages(timed, timed.stages.filter(stepOf));
  const splits = timed.stages
    .filter((stage) => stepOf(stage) || needed.includes(stage))
    .map((stage) => ({ stage: stage.id, splitS: stepOf(stage)?.splitS ?? NOMINAL_SPLIT_S }));
  const plan = { id: intersection.id, offsetS: 0, splits, coordinated: [] };
  const startMsOf = (k: number) =>
    sumOf(splits.slice(0, k).map((one) => Math.round(one.splitS * 1000)));
  return {
    ...planWindowsOf(intersection, plan),
    originMs: 0,
    startsMs: new Map(splits.map(({ stage }, k) => [stage, startMsOf(k)])),
  };
};
