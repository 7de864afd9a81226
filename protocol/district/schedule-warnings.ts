/** Warns of an intersection at which the scheduled plans of its district file do not run. */
import type { Intersection } from './district.ts';
import type { Plan } from './plan.ts';
import { followsPlan, isShared } from './queries.ts';
import type { TimingWarning } from './timing-warning.ts';

/** `scheduled` is the result of `listScheduledPlans`. */
export const findScheduleWarnings = (
  intersection: Intersection,
  scheduled: readonly Plan[],
): TimingWarning[] => {
  const nameAll = (plans: readonly Plan[]) => plans.map(({ id }) => id).join(', ');
  if (scheduled.length > 0 && !isShared(intersection) && !followsPlan(intersection)) {
    const message = `${intersection.control} control follows no plan, so the schedule (${nameAll(scheduled)}) has no effect; set control to coordinated`;
    return [{ code: 'ignoredSchedule', path: ['control'], message }];
  }
  const lacking = scheduled.filter((plan) =>
    plan.intersections.every(({ id }) => id !== intersection.id),
  );
  const message = `a substitute timing runs in place of ${nameAll(lacking)}; add the intersection to each scheduled plan`;
  return lacking.length > 0 ? [{ code: 'unscheduledIntersection', path: ['id'], message }] : [];
};
