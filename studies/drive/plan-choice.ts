/**
 * Chooses the plan of a run: the one that the user names, or else the one that is due in the hour
 * of the scenario's counts, or else the one that its Synchro file has for its volumes. The demand is
 * constant, so that plan applies to the whole run. In any other scenario, the district keeps
 * its schedule, and SUMO time is the time of day (`scenario-time.ts`).
 */

import { type CountedHour, formatCountedHour } from '../../formats/sumo/io/counted-hour.ts';
import type { RecordedPlan, StreetRecord } from '../../formats/sumo/io/street-record.ts';
import { parseMinuteOfDay, WEEKDAYS } from '../../protocol/district/calendar.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { followsPlan } from '../../protocol/district/queries.ts';
import {
  findScheduledPlan,
  resolveSchedule,
  type ScheduleSource,
} from '../../protocol/district/schedule.ts';
import { formatList } from '../../protocol/list-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createDailyTimetable, MINUTES_PER_DAY, SCENARIO_DAY } from './scenario-time.ts';

/** How the plan of a run is selected. */
export interface PlanChoice {
  /**
   * `option` is `--plan`, `counts` the hour of the counts, `timing` the timing of the scenario's
   * Synchro file, and `time` the scenario's own time.
   */
  readonly selectedBy: 'option' | 'counts' | 'timing' | 'time';
  /** The start of the hour of the counts, such as `tue 07:15`, if that selects the plan. */
  readonly countedHour?: string;
  /** The plan that is selected for the whole run, if any. */
  readonly selected?: string;
}

/** The plans of a run, and how they were selected. */
export interface PlanOutcome extends PlanChoice {
  /**
   * The plan at the start, and each later one. `measured` is a plan of automatic retiming, and
   * `computed` one that the leader derived from the district, because no plan of the file applied.
   */
  readonly periods: readonly { readonly atS: number; readonly plan: string }[];
}

interface ChoiceOptions {
  readonly plan: string | undefined;
  readonly countedHour?: CountedHour | undefined;
  readonly street?: Pick<StreetRecord, 'plan'> | undefined;
}

export interface PlannedDistrict {
  readonly district: DistrictFile;
  readonly choice: PlanChoice;
  readonly warnings: readonly string[];
}

const HOUR_MINUTES = 60;

/** Throws `OperatorError` if the district has no plan of that name, or none for the scenario's period. */
export const choosePlan = (
  district: DistrictFile,
  { plan, countedHour, street }: ChoiceOptions,
): PlannedDistrict => {
  const ids = (district.plans ?? []).map(({ id }) => id);
  if (plan !== undefined) {
    if (!ids.includes(plan)) {
      const remedy = ids.length > 0 ? `choose from ${formatList(ids)}` : 'add --district FILE';
      throw new OperatorError(`--plan: the district has no plan ${plan}; ${remedy}`);
    }
    const choice = { selectedBy: 'option', selected: plan } as const;
    return { district: holdPlan(district, plan), choice, warnings: [] };
  }
  if (!countedHour && street && ids.length > 1 && usesPlans(district)) {
    const selected = street.plan && findRecordedPlan(district.plans ?? [], street.plan)?.id;
    if (selected !== undefined) {
      const choice = { selectedBy: 'timing', selected } as const;
      return { district: holdPlan(district, selected), choice, warnings: [] };
    }
    if (district.timetable || district.plans?.some(({ hours }) => hours))
      throw new OperatorError(
        `the scenario does not say which of the district’s plans belongs to its volumes; add --plan with one of ${formatList(ids)}`,
      );
  }
  if (!countedHour) {
    const days = district.plans?.some(({ hours }) => hours?.days) || hasWeeklyTimetable(district);
    const warning = `a scenario has no date, so it runs the schedule of ${SCENARIO_DAY}; --plan selects another plan`;
    return { district, choice: { selectedBy: 'time' }, warnings: days ? [warning] : [] };
  }
  const { due, changes } = findPlanOfHour(district, countedHour);
  const hour = formatCountedHour(countedHour);
  const warning = `the schedule changes the plan within the hour from ${hour}, but the run keeps the one that is due for most of it; --plan selects another`;
  return {
    district: holdPlan(district, due),
    choice: { selectedBy: 'counts', countedHour: hour, ...(due && { selected: due }) },
    warnings: changes ? [warning] : [],
  };
};

/** Prefers the same cycles and offsets to the same id, because an import may rename a plan. */
const findRecordedPlan = (plans: readonly Plan[], recorded: RecordedPlan): Plan | undefined => {
  const hasTiming = (plan: Plan) => {
    const matches = plan.intersections.flatMap(({ id, cycleS = plan.cycleS, offsetS }) => {
      const own = recorded.intersections.find((one) => one.id === id);
      return own ? own.cycleS === cycleS && own.offsetS === offsetS : [];
    });
    return matches.length > 0 && matches.every(Boolean);
  };
  const same = plans.filter(hasTiming);
  return (same.length > 0 ? same : plans).find(({ id }) => id === recorded.id) ?? same[0];
};

/** True if a plan has an effect on some intersection. Adaptive control reads its coordinated groups. */
export const usesPlans = ({ plans = [], intersections }: DistrictFile): boolean => {
  const entries = plans.flatMap((plan) => plan.intersections);
  const coordinated = new Set(entries.flatMap((one) => (one.coordinated ? one.id : [])));
  return (
    plans.length > 0 &&
    intersections.some(
      ({ id, control = 'adaptive', nodes, mainStreetPriority }) =>
        control === 'coordinated' ||
        nodes ||
        mainStreetPriority ||
        (control === 'adaptive' && coordinated.has(id)),
    )
  );
};

/**
 * Warns of intersections whose control mode ignores the plans. A single plan that nobody asked for
 * only repeats the timing that fixed-time and actuated intersections have themselves.
 */
export const findIgnoredPlans = (district: DistrictFile, named: string | undefined): string[] => {
  const { plans = [], intersections } = district;
  const ids = intersections.flatMap((one) => (one.nodes || followsPlan(one) ? [] : one.id));
  const hasChoice = plans.length > 1 || named !== undefined;
  if (usesPlans(district)) {
    return hasChoice && ids.length > 0
      ? [`the plan does not apply at ${formatList(ids)}, whose \`control\` is fixed or actuated`]
      : [];
  }
  return hasChoice || (plans.length > 0 && ids.length < intersections.length)
    ? ['has plans, but no intersection is `coordinated`; add --control coordinated to run them']
    : [];
};

const hasWeeklyTimetable = ({ timetable }: DistrictFile): boolean =>
  new Set(timetable?.week).size > 1;

/** Returns the plan that is due for most of the hour. It is undefined where the default applies. */
export const findPlanOfHour = (
  district: ScheduleSource,
  { weekday = SCENARIO_DAY, from }: CountedHour,
): { due: string | undefined; changes: boolean } => {
  const schedule = resolveSchedule(district);
  const counts = new Map<string | undefined, number>();
  const startMinute = parseMinuteOfDay(from);
  for (let minute = startMinute; minute < startMinute + HOUR_MINUTES; minute += 1) {
    const day = WEEKDAYS.indexOf(weekday) + Math.floor(minute / MINUTES_PER_DAY);
    const namesOf = (k: number) => [WEEKDAYS.at(k % WEEKDAYS.length) ?? weekday];
    const days = { today: namesOf(day), yesterday: namesOf(day - 1) };
    const id = findScheduledPlan(schedule, minute % MINUTES_PER_DAY, days)?.id;
    counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  const [[due] = []] = [...counts].sort(([, a], [, b]) => b - a);
  return { due, changes: counts.size > 1 };
};

/**
 * Schedules one plan at all times, so that the leader does not retime it. Without `id`, only the
 * candidates for the default plan remain. The plans keep their numbers in the event log.
 */
const holdPlan = (
  { timetable: _, ...district }: DistrictFile,
  id: string | undefined,
): DistrictFile => {
  if (!district.plans) return district;
  const numbers = numbersOf(district).plans;
  const plans = district.plans
    .filter((plan) => (id === undefined ? !plan.hours : plan.id === id))
    .map(({ hours: _hours, ...plan }) => ({ ...plan, number: numbers.get(plan.id) ?? 1 }));
  const timetable = id !== undefined && createDailyTimetable([{ minute: 0, plan: id }]);
  return { ...district, plans, ...(timetable && { timetable }) };
};
