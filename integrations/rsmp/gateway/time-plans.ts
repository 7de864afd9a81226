/**
 * Converts the plans of a district to SXL time plans, which contain the timings of one
 * intersection.
 */
import { nameOf } from '../../../machines/coordination/plan-selection.ts';
import { type Days, dueBy, WEEKDAYS } from '../../../protocol/district/calendar.ts';
import { type DistrictNumbers, PLAN_NUMBER_MAX } from '../../../protocol/district/numbers.ts';
import type { FiledPlan, Plan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import type { Switching, TimePlan } from '../exchange-list/controller.ts';

/**
 * Returns the id of the configured plan from which a plan in the log was derived. For example,
 * `rush+2` is a modified `rush`.
 */
const filedName = (plan: Plan): string => nameOf(plan).replace(/\+\d+$/, '');

/**
 * Returns the time plan number of a plan. A plan that the leader has computed has the highest
 * possible number.
 */
export const numberOfPlan = ({ plans }: DistrictNumbers, plan: Plan): number =>
  plans.get(plan.id) ?? plans.get(filedName(plan)) ?? PLAN_NUMBER_MAX;

const timingsAt = (id: string, { cycleS, intersections }: Plan, filed: FiledPlan | undefined) => {
  const planned = intersections.find((one) => one.id === id);
  const before = filed?.intersections.find((one) => one.id === id)?.splits ?? [];
  return {
    cycleS,
    offsetS: planned?.offsetS ?? 0,
    extensionsS: (planned?.splits ?? []).map(({ stage, splitS }) => {
      const former = before.find((split) => split.stage === stage)?.splitS ?? splitS;
      return Math.max(0, Math.round(splitS - former));
    }),
  };
};

/** Returns the plans in the district file, using the current timings for the active plan. */
export const timePlans = (
  { plans }: Pick<District, 'plans'>,
  numbers: DistrictNumbers,
  { intersection, plan }: { readonly intersection: string; readonly plan: Plan | undefined },
): TimePlan[] =>
  plans.flatMap((filed) => {
    const number = numbers.plans.get(filed.id);
    if (number === undefined) return [];
    const isInForce = plan !== undefined && filedName(plan) === filed.id;
    return [{ number, ...timingsAt(intersection, isInForce ? plan : filed, filed) }];
  });

const MINUTES = 24 * 60;
const minutesOf = (time: string): number => {
  const [hours = 0, minutes = 0] = time.split(':').map(Number);
  return hours * 60 + minutes;
};

/**
 * Returns the scheduled plan changes for each day of the week, Monday first. Holidays are ignored.
 */
export const weekOf = (
  { plans }: Pick<District, 'plans'>,
  numbers: DistrictNumbers,
): Switching[][] => {
  const timed = plans.flatMap(({ id, hours }) => (hours ? [{ id, hours }] : []));
  const instants = timed.flatMap(({ hours }) => [minutesOf(hours.from), minutesOf(hours.to)]);
  const minutes = [...new Set([0, ...instants])].sort((a, b) => a - b).filter((m) => m < MINUTES);
  const dueAt = (minute: number, days: Days): number | undefined => {
    const due = timed
      .map(({ id, hours }) => ({ id, rank: dueBy(hours, minute, days) ?? -1 }))
      .reduce((best, one) => (one.rank > best.rank ? one : best), { id: '', rank: -1 });
    return numbers.plans.get(due.id);
  };
  return Array.from({ length: 7 }, (_, day) => {
    const dayName = (k: number) => WEEKDAYS[(day + 1 + k + 7) % 7] ?? '';
    const days = { today: [dayName(0)], yesterday: [dayName(-1)] };
    const all = minutes.map((minute) => ({ minute, plan: dueAt(minute, days) }));
    const changes = all.filter(({ plan }, k) => k === 0 || plan !== all[k - 1]?.plan);
    return changes.map(({ minute, plan }) => ({ minute, ...(plan !== undefined && { plan }) }));
  });
};
