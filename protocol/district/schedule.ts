/**
 * The schedule of a district: which plan is due at which time. It has three sources: the `hours` of
 * plans, the file's timetable and an operator's timetable. `resolveSchedule` converts all of them to
 * `hours`, so that nodes, gateways and studies select the due plan with the same code.
 */

import { computePrecedence, type Days, type Hours, isSkipped, WEEKDAYS } from './calendar.ts';
import type { ConfiguredPlan } from './plan.ts';
import type { Switch, Timetable } from './plan-timetable.ts';

const MINUTES_PER_DAY = 24 * 60;
const NOON = MINUTES_PER_DAY / 2;

const formatTime = (minute: number): string =>
  [Math.floor(minute / 60) % 24, minute % 60]
    .map((part) => String(part).padStart(2, '0'))
    .join(':');

/** Expands a timetable into periods, each with a plan, a weekday, a start time and an end time. */
const expandTimetable = ({ week, tables }: Timetable): { plan: string; hours: Hours }[] => {
  const switchesOn = (day: number): Switch[] =>
    [...(tables.find(({ number }) => number === week[day])?.switches ?? [])].sort(
      (a, b) => a.minute - b.minute,
    );
  // At 00:00 on Monday, the plan from the last timetable entry of the previous week is still
  // active.
  const all = week.flatMap((_, day) => switchesOn(day));
  let activePlan = all.at(-1)?.plan;
  return week.flatMap((_, day) => {
    const days = [WEEKDAYS[(day + 1) % 7] as string];
    const switches = switchesOn(day);
    // Always split the day into two periods at noon, because a period from 00:00 to 00:00 would
    // have zero length.
    const boundaries = [...new Set([0, NOON, ...switches.map(({ minute }) => minute)])];
    return boundaries
      .sort((a, b) => a - b)
      .flatMap((minute, k, sorted) => {
        const planSwitch = switches.findLast((one) => one.minute === minute);
        if (planSwitch) activePlan = planSwitch.plan;
        if (activePlan === undefined) return [];
        const hours = {
          from: formatTime(minute),
          to: formatTime(sorted[k + 1] ?? MINUTES_PER_DAY),
          days,
        };
        return [{ plan: activePlan, hours }];
      });
  });
};

/** The parts of a district, or of its file, that define the schedule. */
export interface ScheduleSource {
  readonly plans?: readonly ConfiguredPlan[] | undefined;
  readonly timetable?: Timetable | undefined;
}

/**
 * Returns the plans with the schedule in force as their `hours`. A plan appears once for each of its
 * periods, and the entries without `hours` are the candidates for the default plan. A timetable
 * replaces the `hours` of ordinary days, and keeps those of holidays and dates.
 *
 * @param timetable - An operator's timetable, which replaces that of the file.
 */
export const resolveSchedule = (
  { plans = [], timetable: configured }: ScheduleSource,
  timetable: Timetable | undefined = configured,
): readonly ConfiguredPlan[] => {
  if (!timetable) return plans;
  const preserved = plans.flatMap((plan): ConfiguredPlan[] => {
    const { hours } = plan;
    if (!hours) return [plan];
    const days = hours.days?.filter((day) => !WEEKDAYS.includes(day)) ?? [];
    return days.length > 0 ? [{ ...plan, hours: { ...hours, days } }] : [];
  });
  const scheduled = expandTimetable(timetable).flatMap(({ plan: id, hours }): ConfiguredPlan[] => {
    const plan = plans.find((one) => one.id === id);
    return plan ? [{ ...plan, hours }] : [];
  });
  return [...preserved, ...scheduled];
};

/**
 * Returns the plan of a resolved schedule that is due at `minute` after midnight, if any. Of several,
 * the one with the most specific day takes precedence. A period that the clocks have skipped runs
 * after their change, as a local time that does not exist does in RFC 5545, section 3.3.5.
 */
export const findScheduledPlan = (
  schedule: readonly ConfiguredPlan[],
  minute: number,
  days: Days,
): ConfiguredPlan | undefined => {
  const { skipped } = days;
  const missed = skipped && findScheduledPlan(schedule, skipped.minute, skipped);
  if (skipped && missed?.hours && isSkipped(missed.hours, skipped)) return missed;
  const due = schedule.flatMap((plan) => {
    const precedence = plan.hours && computePrecedence(plan.hours, minute, days);
    return precedence === undefined ? [] : [{ plan, precedence }];
  });
  return due.sort((a, b) => b.precedence - a.precedence)[0]?.plan;
};

/** Returns each plan that a resolved schedule runs at some time, once. */
export const listScheduledPlans = (schedule: readonly ConfiguredPlan[]): ConfiguredPlan[] => [
  ...new Map(schedule.flatMap((plan) => (plan.hours ? [[plan.id, plan]] : []))).values(),
];
