/**
 * Selects the plan that should be active. Pure helper functions for `coordination.ts` and
 * `timetable.ts`.
 *
 * A plan that an operator selected stays active until the operator returns to automatic selection.
 * A configured plan with a time-of-day schedule is active during its scheduled periods. At other
 * times, the leader starts with the configured plan that has no schedule, or else with the existing
 * programs (`signal-control/plans/filed-timing.ts`). Other intersections get a computed timing. It
 * switches to another plan once measured flows promise clearly less delay. A district with existing
 * programs gets there in small steps (`plan-refinement.ts`). One without gets a whole new plan.
 *
 * Plans are compared by content, because several configured plans may be identical, and the active
 * plan must not be adopted again under another id. The schedule of the active plan is looked up by
 * id, however, because a plan with identical timings may have no schedule.
 */

import type { FactOf } from '../../protocol/cluster/event.ts';
import { findUnsupported, isCommonFeature } from '../../protocol/cluster/features.ts';
import type { State } from '../../protocol/cluster/log-commands.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import { computePrecedence, type Days } from '../../protocol/district/calendar.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { ConfiguredPlan, Plan } from '../../protocol/district/plan.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { ExclusionReason, RetimingExclusion } from '../../protocol/retiming-exclusion.ts';
import type { Pairs } from '../collections/immutable-map.ts';
import {
  type Absence,
  hasAbsentMember,
  restoreReturnedIntersections,
} from '../compatibility/short-absence.ts';
import { intersectionsOf, validateCommand } from '../replicated-state/apply-command.ts';
import {
  appendSuffix,
  isAutomaticPlan,
  isPlanReleased,
  MEASURED_NAME,
  planNameOf,
  STRETCHING_NAME,
  stretchesTimetables,
  suffixOf,
} from '../replicated-state/plan-ids.ts';
import {
  assemblePlan,
  filedTimingOf,
  keepsFiledActuation,
  listTimings,
} from '../signal-control/plans/filed-timing.ts';
import { followsPlan } from '../signal-control/stages/splits.ts';
import { findObstacle } from './adjustable.ts';
import { estimateDelayS, type MeasuredFlows } from './delay-estimate.ts';
import {
  computeDesignFlows,
  isWellMeasured,
  REPORT_AGE_MAX_MS,
  type TrafficReport,
} from './flow-history.ts';
import { buildPlan } from './plan-builder.ts';
import { refinePlan } from './plan-refinement.ts';

export interface PlanningState {
  /**
   * The plans in this node's district file. A plan is used only if it is valid for the district's
   * current intersections.
   */
  readonly filed: readonly ConfiguredPlan[];
  readonly state: State;
  readonly term: number;
  readonly count: number;
  /** Minutes since midnight, or null until the time of day is known. */
  readonly minute: number | null;
  /**
   * The day types (weekday or special day) of today and yesterday. If undefined, only plans that
   * run every day can be selected by time of day.
   */
  readonly days?: Days | undefined;
  /** The latest traffic report of each intersection. */
  readonly reports: Pairs<TrafficReport>;
  readonly absences: readonly Absence[];
  /** The time in which the plan's cycles count, minus the node's clock, once it is known. */
  readonly clockOffsetMs?: number;
  /** True if a computed plan must have one cycle, as a corridor through several districts needs. */
  readonly needsCommonCycle?: boolean;
}

export const readTimeOfDay = ({
  minute,
  today,
  yesterday,
}: FactOf<'clock.told'>): Pick<PlanningState, 'minute' | 'days'> => ({
  minute,
  days: today && yesterday && { today, yesterday },
});

/**
 * Minimum fraction of the delay that a whole new plan must save. A plan change disrupts one or two
 * cycles, and the delay estimate is rough.
 */
const DELAY_SAVING_MIN = 0.1;

/** True if the plan times exactly the district's intersections, except those an operator omitted. */
export const coversDistrict = (plan: Plan | undefined, state: State): boolean => {
  if (!plan) return false;
  const planned = new Set(plan.intersections.map(({ id }) => id));
  const omitted = plan === state.plan && !isAutomaticPlan(plan) ? state.unplanned : undefined;
  const served = intersectionsOf(state).filter(({ id }) => !omitted?.includes(id));
  return planned.size === served.length && served.every(({ id }) => planned.has(id));
};

/** Serialises a plan's timings without its id, for comparison. */
const serialiseTimings = ({ cycleS, intersections }: Plan): string => {
  const sorted = [...intersections].sort((a, b) => (a.id < b.id ? -1 : 1));
  return canonicalJson({ cycleS, intersections: sorted });
};

export const isSamePlan = (a: Plan | undefined, b: Plan): boolean =>
  a !== undefined && (a === b || serialiseTimings(a) === serialiseTimings(b));

/**
 * True if an operator selected the plan manually and it still has timings for exactly the
 * district's intersections. Such a plan stays active regardless of the time of day, the traffic and
 * leader changes.
 */
const isOperatorPlan = (plan: Plan, state: State): boolean =>
  suffixOf(plan) === undefined && coversDistrict(plan, state);

/** True if the plan was computed from measured flows. A new leader keeps such a plan. */
const isMeasured = (plan: Plan): boolean =>
  [MEASURED_NAME, STRETCHING_NAME].includes(planNameOf(plan));

/**
 * Restricts a configured plan to the district's current intersections, which may be fewer than the
 * file describes. Returns undefined if the result is incomplete or invalid.
 */
const fitPlanToDistrict = (
  { hours: _, ...plan }: ConfiguredPlan,
  state: State,
): Plan | undefined => {
  const served = new Set(intersectionsOf(state).map(({ id }) => id));
  const intersections = plan.intersections.filter(({ id }) => served.has(id));
  const fitting = { ...plan, intersections };
  const isValid = () => validateCommand(state, { kind: 'plan.adopt', plan: fitting }).length === 0;
  return coversDistrict(fitting, state) && isValid() ? fitting : undefined;
};

/**
 * Returns the first configured plan that is valid for the district's current intersections. The
 * leader's term and a sequence number are appended to its id.
 */
const findFirstFittingPlan = (
  plans: readonly ConfiguredPlan[],
  { state, term, count }: PlanningState,
): Plan | undefined => {
  for (const one of plans) {
    const plan = fitPlanToDistrict(one, state);
    if (plan) return { ...plan, id: appendSuffix(one.id, `t${term}.${count}`) };
  }
  return undefined;
};

const NO_DAYS: Days = { today: [], yesterday: [] };

/**
 * Returns the priority of a configured plan if it is scheduled for the current time of day,
 * otherwise undefined.
 */
const precedenceOf = ({ hours }: ConfiguredPlan, { minute, days = NO_DAYS }: PlanningState) =>
  hours && minute !== null ? computePrecedence(hours, minute, days) : undefined;

/**
 * Returns the configured plan that is scheduled for the current time of day. If several are, the
 * plan with the most specific day type takes precedence.
 */
const findDuePlan = (planning: PlanningState): Plan | undefined => {
  const due = planning.filed.flatMap((plan) => {
    const precedence = precedenceOf(plan, planning);
    return precedence === undefined ? [] : [{ plan, precedence }];
  });
  due.sort((a, b) => b.precedence - a.precedence);
  return findFirstFittingPlan(
    due.map(({ plan }) => plan),
    planning,
  );
};

/**
 * True if a leader selected the plan from the time-of-day schedule and its scheduled period has
 * ended.
 */
const haveHoursEnded = (plan: Plan, planning: PlanningState): boolean => {
  const suffix = suffixOf(plan);
  if (planning.minute === null || suffix === undefined) return false;
  return planning.filed.some(
    (one) =>
      one.hours &&
      precedenceOf(one, planning) === undefined &&
      plan.id === appendSuffix(one.id, suffix),
  );
};

/** True if the time of day requires a different plan from the active one. */
export const isTimedChangeDue = (planning: PlanningState): boolean => {
  const { state } = planning;
  const { plan } = state;
  if (!plan || isOperatorPlan(plan, state)) return false;
  const due = findDuePlan(planning);
  if (due) return !isSamePlan(plan, due);
  return haveHoursEnded(plan, planning) && !isSamePlan(plan, selectNextPlan(planning));
};

/** Returns the plan that a leader starts with when no time-of-day plan is scheduled. */
const selectInitialPlan = (planning: PlanningState): Plan => {
  const { filed, state, term, count } = planning;
  const untimed = filed.filter(({ hours }) => !hours);
  return (
    findFirstFittingPlan(untimed, planning) ??
    withFiledTimings(planning, buildPlan(state, `t${term}.${count}`, new Map(), untimed[0]))
  );
};

/** True if every member can run the plan. Earlier releases know only one cycle, for example. */
const isSupported = (state: State, plan: Plan): boolean =>
  findUnsupported(state, { kind: 'plan.adopt', plan }).length === 0;

/**
 * Gives each intersection of a computed plan its existing timing, if it has one. An intersection
 * with actuated coordination keeps its entry, which comes from a configured plan.
 */
const withFiledTimings = ({ state, needsCommonCycle }: PlanningState, computed: Plan): Plan => {
  const filed = new Map(intersectionsOf(state).map((one) => [one.id, filedTimingOf(one)]));
  if (![...filed.values()].some(Boolean)) return computed;
  const timings = listTimings(computed).map(
    (one) => (!one.coordinated && filed.get(one.id)) || one,
  );
  const plan = assemblePlan(computed.id, timings);
  const hasOwnCycles = plan.intersections.some(({ cycleS }) => cycleS !== undefined);
  return isSupported(state, plan) && !(needsCommonCycle && hasOwnCycles) ? plan : computed;
};

/** Selects the plan to adopt when there is no active plan or the active plan must be replaced. */
export const selectNextPlan = (planning: PlanningState): Plan => {
  const due = findDuePlan(planning);
  if (due) return due;
  const first = selectInitialPlan(planning);
  return findBetterPlan(planning, first) ?? first;
};

/**
 * Selects the plan that should be active, preferring the current plan. While a member is
 * temporarily offline, the plan changes only according to the time-of-day schedule.
 */
export const selectDesiredPlan = (planning: PlanningState): Plan => {
  const { state, absences } = planning;
  if (state.plan && isOperatorPlan(state.plan, state)) return state.plan;
  const current = restoreReturnedIntersections(state, absences);
  if (!current) return selectNextPlan(planning);
  if (isOperatorPlan(current, state)) return current;
  const due = findDuePlan(planning);
  if (due) return isSamePlan(current, due) ? current : due;
  if (haveHoursEnded(current, planning) || isPlanReleased(current)) return selectNextPlan(planning);
  if (isMeasured(current) || hasAbsentMember(absences, state)) return current;
  return isSamePlan(current, selectInitialPlan(planning)) ? current : selectNextPlan(planning);
};

const hasExistingTimings = (state: State): boolean => intersectionsOf(state).some(filedTimingOf);

const canStretch = (state: State): boolean => isCommonFeature(state, 'stretchedTimetables');

const nameMeasuredPlan = (state: State): string =>
  canStretch(state) && hasExistingTimings(state) ? STRETCHING_NAME : MEASURED_NAME;

/** Returns why measured flows must not change any part of a plan, if that is so. */
const findPlanObstacle = (planning: PlanningState, plan: Plan): ExclusionReason | undefined => {
  if (isOperatorPlan(plan, planning.state)) return 'operatorPlan';
  if (findDuePlan(planning)) return 'timeOfDayPlan';
  // Actuated coordination adapts its greens by itself, which the delay estimate cannot model.
  return plan.intersections.some(({ coordinated }) => coordinated)
    ? 'actuatedCoordination'
    : undefined;
};

/** Lists the intersections whose timing `findBetterPlan` keeps whatever their traffic, by reason. */
export const listRetimingExclusions = (planning: PlanningState): RetimingExclusion[] => {
  const { state } = planning;
  const { plan } = state;
  if (!plan) return [];
  const planObstacle = findPlanObstacle(planning, plan);
  const timings = listTimings({ ...plan, id: nameMeasuredPlan(state) });
  const measured = new Set(listRecentReports(planning).map(([id]) => id));
  const isRefined = hasExistingTimings(state);
  const findReason = (intersection: Intersection): ExclusionReason | undefined => {
    const timing = timings.find(({ id }) => id === intersection.id);
    if (!followsPlan(intersection)) return 'controlMode';
    if (planObstacle) return planObstacle;
    // A whole new plan also times the intersections without measurements.
    if (!isRefined) return measured.size > 0 ? undefined : 'noMeasurements';
    if (keepsFiledActuation(intersection, plan)) return 'actuatedProgram';
    const obstacle = timing && findObstacle(intersection, timing);
    return obstacle ?? (measured.has(intersection.id) ? undefined : 'noMeasurements');
  };
  const byReason = new Map<ExclusionReason, string[]>();
  for (const intersection of intersectionsOf(state)) {
    const reason = findReason(intersection);
    if (reason) byReason.set(reason, [...(byReason.get(reason) ?? []), intersection.id]);
  }
  return [...byReason].map(([reason, ids]) => ({ reason, intersections: ids.sort() }));
};

/**
 * Computes a plan from measured flows. Returns it if it is expected to cause clearly less delay
 * than `plan`, which defaults to the active plan. Returns null otherwise.
 */
export const findBetterPlan = (
  planning: PlanningState,
  plan = planning.state.plan,
): Plan | null => {
  const { state, term, count } = planning;
  const reports = listRecentReports(planning);
  if (!plan || findPlanObstacle(planning, plan)) return null;
  // A member of an earlier release has joined, and runs this plan stage by stage.
  if (stretchesTimetables(plan) && !canStretch(state)) return selectInitialPlan(planning);
  if (reports.length === 0) return null;
  const id = appendSuffix(nameMeasuredPlan(state), `t${term}.${count}`);
  if (hasExistingTimings(state)) return findRefinedPlan(planning, plan, id);
  const measured: MeasuredFlows = new Map(
    reports.map(([of, { flows }]) => [of, new Map(flows.map((one) => [one.group, one]))]),
  );
  const candidate = buildPlan(state, id, measured, plan);
  const currentDelayS = estimateDelayS(state, plan, measured);
  const candidateDelayS = estimateDelayS(state, candidate, measured);
  return currentDelayS !== null &&
    candidateDelayS !== null &&
    candidateDelayS <= (1 - DELAY_SAVING_MIN) * currentDelayS
    ? candidate
    : null;
};

/** Adjusts a plan that started from existing timings, as far as every member can run the result. */
const findRefinedPlan = (planning: PlanningState, plan: Plan, id: string): Plan | null => {
  const { state } = planning;
  const reports = listRecentReports(planning);
  const options = {
    id,
    measured: new Map(reports.map(([of, report]) => [of, computeDesignFlows(report)])),
    wellMeasured: new Set(reports.flatMap(([of, report]) => (isWellMeasured(report) ? of : []))),
    configured: findFirstFittingPlan(
      planning.filed.filter(({ hours }) => !hours),
      planning,
    ),
    nowS: estimateCycleTimeS(planning),
  };
  const refined = refinePlan(state, plan, { ...options, keepsCycles: false });
  if (!refined || isSupported(state, refined)) return refined;
  const withSameCycles = refinePlan(state, plan, { ...options, keepsCycles: true });
  return withSameCycles && isSupported(state, withSameCycles) ? withSameCycles : null;
};

/** Estimates cycle time from the latest report, which is half a minute old on average. */
const estimateCycleTimeS = ({ reports, clockOffsetMs = 0 }: PlanningState): number =>
  (Math.max(...reports.map(([, { atMs }]) => atMs)) + clockOffsetMs) / 1000 + 30;

const listRecentReports = ({ reports, state }: PlanningState): Pairs<TrafficReport> => {
  const served = new Set(intersectionsOf(state).map(({ id }) => id));
  const latestMs = Math.max(...reports.map(([, { atMs }]) => atMs));
  return reports.filter(([id, { atMs }]) => served.has(id) && atMs >= latestMs - REPORT_AGE_MAX_MS);
};

/** True if `node` controls the intersection and may therefore report its traffic. */
export const servesIntersection = (state: State, node: string, intersection: string): boolean =>
  intersectionsOf(state).some((one) => one.id === intersection && nodesOf(one).includes(node));
