/**
 * Selects the plan that should be active. Pure helper functions for `coordination.ts` and
 * `timetable.ts`.
 *
 * A plan that an operator selected stays active until the operator returns to automatic selection.
 * Otherwise the plan that is due runs, wherever it can (`configured-plans.ts`). If none is due,
 * the leader starts with the default plan, or else with the existing
 * programs (`signal-control/plans/existing-timing.ts`). Other intersections get a computed timing.
 *
 * Plans are compared by content, because several configured plans may be identical, and the active
 * plan must not be adopted again under another id. Only its id says where the active plan came
 * from, however, and so whether it may stay while no plan is due.
 */

import { canonicalJson } from '../../../protocol/digest.ts';
import type { Days } from '../../../protocol/district/calendar.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import {
  appendSuffix,
  isAutomaticPlan,
  isPlanReleased,
  isSelectionOf,
  markPlanReleased,
  operatorPlanOf,
  suffixOf,
} from '../../district/commands/plan-ids.ts';
import type { PlanSources } from '../../district/commands/plan-sources.ts';
import {
  assemblePlan,
  existingTimingOf,
  listTimings,
} from '../signal-control/plans/existing-timing.ts';
import { findDefaultPlan, findDuePlan } from './configured-plans.ts';
import { buildPlan } from './plan-builder.ts';

export interface PlanningState extends PlanSources {
  readonly term: number;
  readonly count: number;
  /** Minutes since midnight, or null until the time of day is known. */
  readonly minute: number | null;
  /**
   * The day types (weekday or special day) of today and yesterday. If undefined, only plans that
   * run every day can be selected by time of day.
   */
  readonly days?: Days | undefined;
  /** True if a computed plan must have one cycle, as a corridor through several districts needs. */
  readonly needsCommonCycle?: boolean;
}

export const readTimeOfDay = ({
  minute,
  today,
  yesterday,
  skipped,
}: FactOf<'clock.told'>): Pick<PlanningState, 'minute' | 'days'> => ({
  minute,
  days: today && yesterday && { today, yesterday, ...(skipped && { skipped }) },
});

/**
 * True if the plan times exactly the district's intersections, except those that a corridor plan
 * omitted. An operator's plan need only time one of them, so it outlasts any that joins or changes.
 */
export const coversDistrict = (plan: Plan | undefined, state: State): boolean => {
  if (!plan) return false;
  const planned = new Set(plan.intersections.map(({ id }) => id));
  const isActive = plan.id === state.plan?.id;
  if (isActive && operatorPlanOf(state))
    return intersectionsOf(state).some(({ id }) => planned.has(id));
  const omitted = isActive && !isAutomaticPlan(plan) ? state.unplanned : undefined;
  const served = intersectionsOf(state).filter(({ id }) => !omitted?.includes(id));
  return planned.size === served.length && served.every(({ id }) => planned.has(id));
};

/** Serialises a plan's timings without its id, for comparison. */
const serialiseTimings = ({ cycleS, intersections }: Plan): string => {
  const sorted = intersections
    .map((one) => ({ ...one, cycleS: one.cycleS ?? cycleS, free: !!one.free }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  return canonicalJson({ cycleS, intersections: sorted });
};

export const isSamePlan = (a: Plan | undefined, b: Plan): boolean =>
  a !== undefined && (a === b || serialiseTimings(a) === serialiseTimings(b));

/**
 * True if an operator selected the plan manually and it still covers the district.
 * Such a plan stays active regardless of the time of day, the traffic and
 * leader changes.
 */
const isOperatorPlan = (plan: Plan, state: State): boolean =>
  suffixOf(plan) === undefined && coversDistrict(plan, state);

/** Returns an operator's plan as released, if its time has passed at `wallMs`. */
export const releaseExpiredPlan = (state: State, wallMs: number | undefined): Plan | undefined => {
  const plan = operatorPlanOf(state);
  const isExpired = wallMs !== undefined && wallMs >= (state.planExpiry?.untilMs ?? Infinity);
  return plan && isExpired ? markPlanReleased(plan) : undefined;
};

/** Appends the leader's term and a sequence number to the id of a configured plan. */
const withSuffix = (plan: Plan | undefined, { term, count }: PlanningState): Plan | undefined =>
  plan && { ...plan, id: appendSuffix(plan.id, `t${term}.${count}`) };

const NO_DAYS: Days = { today: [], yesterday: [] };

/** Returns the usable plan that is due, if any. */
export const selectDuePlan = (planning: PlanningState): Plan | undefined => {
  const { minute, days = NO_DAYS } = planning;
  return minute === null ? undefined : withSuffix(findDuePlan(planning, minute, days), planning);
};

/**
 * True if the plan may not stay while none is due, because it is a configured or an initial computed
 * plan, but not the default one. It does not matter why: its hours may have ended, or the timetable
 * or the members may have changed.
 */
const isLeftOver = (plan: Plan, planning: PlanningState): boolean => {
  const { filed, configuredPlans = filed, minute } = planning;
  if (minute === null && filed.some(({ hours }) => hours)) return false;
  if (plan.id === suffixOf(plan)) return findDefaultPlan(planning) !== undefined;
  const isConfigured = configuredPlans.some((one) => isSelectionOf(plan, one));
  return isConfigured && !isSamePlan(findDefaultPlan(planning), plan);
};

/** True if the schedule in force requires a different plan from the active one. */
export const isTimedChangeDue = (planning: PlanningState): boolean => {
  const plan = planOf(planning.state);
  if (!plan || isOperatorPlan(plan, planning.state)) return false;
  const due = selectDuePlan(planning);
  if (due) return !isSamePlan(plan, due);
  return isLeftOver(plan, planning) && !isSamePlan(plan, selectNextPlan(planning));
};

/** Returns the plan that a leader starts with when no plan is due. */
const selectInitialPlan = (planning: PlanningState): Plan => {
  const { filed, state, term, count } = planning;
  const untimed = filed.find(({ hours }) => !hours);
  return (
    withSuffix(findDefaultPlan(planning), planning) ??
    withExistingTimings(planning, buildPlan(state, `t${term}.${count}`, untimed))
  );
};

/**
 * Gives each intersection of a computed plan its existing timing, if it has one. An intersection
 * with actuated coordination keeps its entry, which comes from a configured plan.
 */
const withExistingTimings = ({ state, needsCommonCycle }: PlanningState, computed: Plan): Plan => {
  const existing = new Map(intersectionsOf(state).map((one) => [one.id, existingTimingOf(one)]));
  if (![...existing.values()].some(Boolean)) return computed;
  const timings = listTimings(computed).map(
    (one) => (!one.coordinated && existing.get(one.id)) || one,
  );
  const plan = assemblePlan(computed.id, timings);
  const hasOwnCycles = plan.intersections.some(({ cycleS }) => cycleS !== undefined);
  return needsCommonCycle && hasOwnCycles ? computed : plan;
};

/** Selects the plan to adopt when there is no active plan or the active plan must be replaced. */
export const selectNextPlan = (planning: PlanningState): Plan =>
  selectDuePlan(planning) ?? selectInitialPlan(planning);

/** Selects the plan that should be active, preferring the current plan. */
export const selectDesiredPlan = (planning: PlanningState): Plan => {
  const { state } = planning;
  const current = planOf(state);
  if (!current) return selectNextPlan(planning);
  if (isOperatorPlan(current, state)) return current;
  const planned = new Set(current.intersections.map(({ id }) => id));
  if (intersectionsOf(state).some(({ id }) => !planned.has(id))) return selectNextPlan(planning);
  const due = selectDuePlan(planning);
  if (due) return isSamePlan(current, due) ? current : due;
  if (isLeftOver(current, planning) || isPlanReleased(current)) return selectNextPlan(planning);
  return isSamePlan(current, selectInitialPlan(planning)) ? current : selectNextPlan(planning);
};
