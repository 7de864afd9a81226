/**
 * Finds the plan that intersections ran at a time in the past. A log has the cycle, the offset and
 * the splits by phase, but not the sequence, so these are compared with the district's plans.
 */
import { CYCLE_LENGTH_CHANGE, FLASH_CHANGE } from '../../../formats/event-log/event-codes.ts';
import { isSetting } from '../../../formats/event-log/recording/opening-events.ts';
import { listPlanParameters } from '../../../formats/event-log/recording/plan-events.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { LoggedSignal } from './logged-signal.ts';

export interface LoggedPlan {
  /** Has the intersections whose logged timing is that of a known plan. */
  readonly running: { readonly plan: Plan; readonly sinceMs: number } | undefined;
  /** The intersections that ran a cycle which is in none of the plans. */
  readonly unknown: readonly string[];
}

export const findLoggedPlan = (
  signals: readonly LoggedSignal[],
  plans: readonly Plan[],
  atMs: number,
): LoggedPlan => {
  const unknown: string[] = [];
  const matches = signals.flatMap(({ intersection, groups, events }) => {
    const settings = events.filter(({ at, code }) => at <= atMs && isSetting(code));
    const logged = new Map(settings.map(({ code, parameter }) => [code, parameter]));
    if (!logged.get(CYCLE_LENGTH_CHANGE)) return [];
    const plan = plans.find((one) =>
      listPlanParameters(one, { intersection, numbers: { groups } }).every(
        ([code, exact]) => (logged.get(code) ?? 0) === Math.round(exact),
      ),
    );
    const timing = plan?.intersections.find(({ id }) => id === intersection.id);
    if (!plan || !timing) {
      unknown.push(intersection.id);
      return [];
    }
    const sinceMs = settings.findLast(({ code }) => code !== FLASH_CHANGE)?.at ?? atMs;
    return [{ plan, timing: { cycleS: plan.cycleS, ...timing }, sinceMs }];
  });
  const [first] = matches;
  const running = first && {
    plan: { ...first.plan, intersections: matches.map(({ timing }) => timing) },
    sinceMs: Math.max(...matches.map(({ sinceMs }) => sinceMs)),
  };
  return { running, unknown };
};
