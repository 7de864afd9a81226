/**
 * Fits the named plans to the district's intersections. The two change
 * independently, so a plan may lack an intersection, or have been made for another description of it.
 *
 * One rule covers these cases: a plan runs wherever it can. Each other intersection gets a substitute
 * timing, and an alarm names it. A plan is skipped as a whole only if it times no intersection.
 */

import { type Days, withHolidays } from '../../../protocol/district/calendar.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';
import { findScheduledPlan } from '../../../protocol/district/schedule.ts';
import { isSelectionOf } from '../../district/commands/plan-ids.ts';
import type { PlanSources } from '../../district/commands/plan-sources.ts';
import { existingTimingOf } from '../signal-control/plans/existing-timing.ts';
import { buildPlan } from './plan-builder.ts';
import { applyPlanChanges } from './plan-changes.ts';

const indexes = new WeakMap<Plan['intersections'], ReadonlyMap<string, IntersectionPlan>>();

const timingOf = ({ intersections }: Plan, id: string): IntersectionPlan | undefined => {
  const index = indexes.getOrInsertComputed(
    intersections,
    () => new Map(intersections.map((one) => [one.id, one])),
  );
  return index.get(id);
};

/** Returns why a plan cannot time an intersection, or undefined if it can. */
export const findTimingProblem = (plan: Plan, intersection: Intersection): string | undefined => {
  const timing = timingOf(plan, intersection.id);
  if (!timing) return `has no timing for ${intersection.id}`;
  const [problem] = checkPlan({ ...plan, intersections: [timing] }, [intersection]);
  return problem && `does not fit ${intersection.id} (${problem.message})`;
};

/** Returns a plan with only the timings that are valid in the district. */
export const restrictPlan = (plan: Plan, state: State): Plan => {
  const valid = intersectionsOf(state).filter((one) => !findTimingProblem(plan, one));
  const ids = new Set(valid.map(({ id }) => id));
  const intersections = plan.intersections.filter(({ id }) => ids.has(id));
  return { id: plan.id, cycleS: plan.cycleS, intersections };
};

/**
 * Returns a timing for an intersection that `plan` cannot time. In order of preference, it is the one
 * that it already runs under that plan, that of the default plan, that
 * of its existing program, or a computed one.
 */
const findSubstitute = (
  plan: Plan,
  intersection: Intersection,
  { filed, state }: PlanSources,
): IntersectionPlan[] => {
  const { id } = intersection;
  const active = planOf(state);
  const program = existingTimingOf(intersection);
  const members = state.members.filter((member) => member.intersection?.id === id);
  const computed = buildPlan({ ...state, members }, plan.id);
  const candidates: Plan[] = [
    ...(active && isSelectionOf(active, plan) ? [active] : []),
    ...filed.filter(({ hours }) => !hours),
    ...(program ? [{ ...plan, intersections: [program] }] : []),
    applyPlanChanges(computed, { cycleS: plan.cycleS, offsets: [], splits: [] }, [intersection]),
    computed,
  ];
  const timings = candidates.flatMap((source) =>
    source.intersections
      .filter((timing) => timing.id === id)
      .map(({ cycleS = source.cycleS, ...timing }) =>
        cycleS === plan.cycleS ? timing : { ...timing, cycleS },
      ),
  );
  const fits = (timing: IntersectionPlan) =>
    !findTimingProblem({ ...plan, intersections: [timing] }, intersection);
  return [timings.find(fits) ?? []].flat();
};

/** Returns a configured plan with a timing for every intersection, or undefined if it is unusable. */
const fitPlan = (configured: Plan, sources: PlanSources): Plan | undefined => {
  const { state } = sources;
  const plan = restrictPlan(configured, state);
  if (plan.intersections.length === 0) return undefined;
  const timed = new Set(plan.intersections.map(({ id }) => id));
  const others = intersectionsOf(state).filter(({ id }) => !timed.has(id));
  const substitutes = others.flatMap((one) => findSubstitute(plan, one, sources));
  if (substitutes.length < others.length) return undefined;
  return { ...plan, intersections: [...plan.intersections, ...substitutes] };
};

/** Returns the usable plan that the schedule names for a time of day, if there is one. */
export const findDuePlan = (sources: PlanSources, minute: number, days: Days): Plan | undefined => {
  let schedule = sources.filed;
  for (;;) {
    const due = findScheduledPlan(schedule, minute, withHolidays(days, sources.holidays));
    const plan = due && fitPlan(due, sources);
    if (plan || !due) return plan;
    schedule = schedule.filter((one) => one !== due);
  }
};

/**
 * Returns the plan for the times without a due one: the first without `hours` that times the whole
 * district, or else the first that times its whole file. One that the engineer wrote for only some
 * intersections is meant for an operator.
 */
export const findDefaultPlan = (sources: PlanSources): Plan | undefined => {
  const { filed, filedIntersections, state } = sources;
  const untimed = filed.filter(({ hours }) => !hours);
  const candidates = [
    ...untimed.filter((plan) => intersectionsOf(state).every((x) => !findTimingProblem(plan, x))),
    ...untimed.filter((plan) => filedIntersections?.every((id) => timingOf(plan, id))),
  ];
  for (const candidate of candidates) {
    const plan = fitPlan(candidate, sources);
    if (plan) return plan;
  }
  return undefined;
};
