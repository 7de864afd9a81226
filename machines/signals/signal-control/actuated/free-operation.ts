/**
 * Free operation under a plan (NTCIP 1202 pattern 254): actuated control without a cycle. The plan's
 * splits give the maximum greens and the order of the stages. Only the choice of a stage sees them.
 * Every change is still timed by the intersection's own minimum greens and clearances.
 */
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../../protocol/district/plan.ts';
import { listGreenWindows, resolvePlanStages } from '../../../../protocol/district/plan-windows.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { type ControllerState, findPlan } from '../stages/splits.ts';

const cache = new WeakMap<IntersectionPlan, readonly [filed: Intersection, free: Intersection]>();

/** Returns the intersection with the maximum greens and the stage order that actuated control uses. */
export const applyFreeTiming = (state: ControllerState): Intersection => {
  const { intersection, sensorMode } = state;
  const planned = sensorMode === 'actuated' ? findPlan(state) : undefined;
  if (!planned?.free) return intersection;
  const [filed, cached] = cache.get(planned) ?? [];
  if (cached && filed === intersection) return cached;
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
  const served = new Set(stages.flatMap(greenGroupsOf));
  const needed = intersection.stages.filter((stage) =>
    greenGroupsOf(stage).some((id) => !served.has(id)),
  );
  return {
    ...intersection,
    groups: intersection.groups.map(withMaxGreen),
    stages: [...stages, ...needed],
  };
};
