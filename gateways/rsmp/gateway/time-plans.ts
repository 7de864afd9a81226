/**
 * Converts the plans of a district to SXL time plans, which contain the timings of one
 * intersection.
 */

import { planNameOf } from '../../../machines/district/commands/plan-ids.ts';
import { mod } from '../../../protocol/arithmetic.ts';
import { type Days, parseMinuteOfDay, WEEKDAYS } from '../../../protocol/district/calendar.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { PLAN_NUMBER_MAX } from '../../../protocol/district/number-limits.ts';
import type { DistrictNumbers } from '../../../protocol/district/numbers.ts';
import {
  type ConfiguredPlan,
  cycleTimingOf,
  markFreeIntersections,
  type Plan,
} from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { findScheduledPlan } from '../../../protocol/district/schedule.ts';
import type { TimePlan, TimeTableEntry } from '../exchange-list/controller.ts';

/**
 * Returns the id of the configured plan from which a plan in the log was derived. For example,
 * `rush+2` is a modified `rush`.
 */
export const basePlanId = (plan: Plan): string => planNameOf(plan).replace(/\+\d+$/, '');

/**
 * Returns the RSMP time plan number of a plan. A plan that the leader computed, rather than one
 * from the district file, gets the highest possible number.
 */
export const numberOfPlan = ({ plans }: DistrictNumbers, plan: Plan): number =>
  plans.get(plan.id) ?? plans.get(basePlanId(plan)) ?? PLAN_NUMBER_MAX;

/**
 * Converts between the offset of a plan and that of RSMP, in either direction. A plan's offset
 * delays the local cycle, whereas the SXL defines the cycle counter as base counter plus offset.
 */
export const invertOffset = (offsetS: number, cycleS: number): number =>
  toCycleSecond(-offsetS, cycleS);

/** Returns the position of a time in the cycle. A free intersection has a cycle of 0, and stays at 0. */
export const toCycleSecond = (timeS: number, cycleS: number): number =>
  cycleS > 0 ? mod(timeS, cycleS) : 0;

const timingsAt = (
  intersection: Intersection,
  plan: Plan,
  configuredPlan: ConfiguredPlan | undefined,
) => {
  const { id } = intersection;
  const { cycleS, offsetS } = cycleTimingOf(markFreeIntersections(plan, [intersection]), id);
  const planned = plan.intersections.find((one) => one.id === id);
  const baseSplits = configuredPlan?.intersections.find((one) => one.id === id)?.splits ?? [];
  return {
    cycleS,
    offsetS: invertOffset(offsetS, cycleS),
    extensionsS: (planned?.splits ?? []).map(({ stage, splitS }) => {
      const baseSplitS = baseSplits.find((split) => split.stage === stage)?.splitS ?? splitS;
      return Math.max(0, Math.round(splitS - baseSplitS));
    }),
  };
};

/** Returns the named plans, using the current timings for the active plan. */
export const toTimePlans = (
  { plans }: Pick<District, 'plans'>,
  numbers: DistrictNumbers,
  { intersection, plan }: { readonly intersection: Intersection; readonly plan: Plan | undefined },
): TimePlan[] =>
  plans.flatMap((configuredPlan) => {
    const number = numbers.plans.get(configuredPlan.id);
    if (number === undefined) return [];
    const isActive = plan !== undefined && basePlanId(plan) === configuredPlan.id;
    return [
      { number, ...timingsAt(intersection, isActive ? plan : configuredPlan, configuredPlan) },
    ];
  });

const MINUTES_PER_DAY = 24 * 60;

/**
 * Returns the scheduled plan changes for each day of the week, Monday first. Holidays are ignored.
 */
export const buildWeekSchedule = (
  { plans }: Pick<District, 'plans'>,
  numbers: DistrictNumbers,
): TimeTableEntry[][] => {
  const scheduledPlans = plans.flatMap(({ id, hours }) => (hours ? [{ id, hours }] : []));
  const boundaries = scheduledPlans.flatMap(({ hours }) => [
    parseMinuteOfDay(hours.from),
    parseMinuteOfDay(hours.to),
  ]);
  const minutes = [...new Set([0, ...boundaries])]
    .sort((a, b) => a - b)
    .filter((m) => m < MINUTES_PER_DAY);
  const dueAt = (minute: number, days: Days): number | undefined =>
    numbers.plans.get(findScheduledPlan(plans, minute, days)?.id ?? '');
  return Array.from({ length: 7 }, (_, day) => {
    const dayName = (k: number) => WEEKDAYS[(day + 1 + k + 7) % 7] ?? '';
    const days = { today: [dayName(0)], yesterday: [dayName(-1)] };
    const all = minutes.map((minute) => ({ minute, plan: dueAt(minute, days) }));
    const changes = all.filter(({ plan }, k) => k === 0 || plan !== all[k - 1]?.plan);
    return changes.map(({ minute, plan }) => ({ minute, ...(plan !== undefined && { plan }) }));
  });
};
