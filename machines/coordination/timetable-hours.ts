/**
 * Converts an operator's timetable (`protocol/cluster/timetable.ts`) into time-of-day schedules in
 * the format of the district file, so that the same code selects the scheduled plan in both cases.
 * Pure helper functions for `coordination.ts`.
 */
import type { Switch, Timetable } from '../../protocol/cluster/timetable.ts';
import { type Hours, WEEKDAYS } from '../../protocol/district/calendar.ts';
import type { ConfiguredPlan } from '../../protocol/district/plan.ts';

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

/**
 * Returns the plans of the district file, with the operator's timetable replacing their time-of-day
 * schedules on ordinary days. Schedules for special days are preserved.
 */
export const applyTimetable = (
  filed: readonly ConfiguredPlan[],
  timetable: Timetable | undefined,
): readonly ConfiguredPlan[] => {
  if (!timetable) return filed;
  const preserved = filed.flatMap((plan): ConfiguredPlan[] => {
    const { hours } = plan;
    if (!hours) return [plan];
    const days = hours.days?.filter((day) => !WEEKDAYS.includes(day)) ?? [];
    return days.length > 0 ? [{ ...plan, hours: { ...hours, days } }] : [];
  });
  const scheduled = expandTimetable(timetable).flatMap(({ plan: id, hours }): ConfiguredPlan[] => {
    const plan = filed.find((one) => one.id === id);
    return plan ? [{ ...plan, hours }] : [];
  });
  return [...preserved, ...scheduled];
};
