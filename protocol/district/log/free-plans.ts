/**
 * Carries the `free` marks of a plan beside it in the log and the replicated state. Stored logs
 * hold this form, signatures cover it, and the previous release reads no other.
 */

import { type Static, Type } from '../../schema.ts';
import type { Plan } from '../plan.ts';

export const freeIntersectionsSchema = Type.Object(
  {
    plan: Type.String({ maxLength: 64 }),
    intersections: Type.Array(Type.String({ maxLength: 200 })),
  },
  {
    description:
      'The intersections that run free under the plan with the id `plan`. Ignore the field if the plan beside it has another id, as it can in an old snapshot.',
  },
);
type FreeIntersections = Static<typeof freeIntersectionsSchema>;

/** The fields of a `plan.adopt` command, or of a state, that hold a plan. */
interface LoggedPlan {
  readonly plan: Plan;
  readonly free?: FreeIntersections;
}

export const encodePlan = (plan: Plan): LoggedPlan => {
  if (plan.intersections.every(({ free }) => free === undefined)) return { plan };
  const ids = plan.intersections.flatMap(({ id, free }) => (free ? id : []));
  return {
    plan: { ...plan, intersections: plan.intersections.map(({ free: _, ...timing }) => timing) },
    ...(ids.length > 0 && { free: { plan: plan.id, intersections: ids } }),
  };
};

export const createAdoptCommand = (plan: Plan) => ({
  kind: 'plan.adopt' as const,
  ...encodePlan(plan),
});

/** Controllers cache their tables by the identity of a plan, so each is decoded once. */
const decoded = new WeakMap<Plan, { readonly free: FreeIntersections; readonly plan: Plan }>();

/** Returns the plan of a `plan.adopt` command or of a state, with its `free` marks. */
export function planOf(logged: LoggedPlan): Plan;
export function planOf(logged: Partial<LoggedPlan>): Plan | undefined;
export function planOf({ plan, free }: Partial<LoggedPlan>): Plan | undefined {
  if (!plan || free?.plan !== plan.id) return plan;
  const cached = decoded.get(plan);
  if (cached?.free === free) return cached.plan;
  const intersections = plan.intersections.map((timing) =>
    free.intersections.includes(timing.id) ? { ...timing, free: true } : timing,
  );
  const marked = { ...plan, intersections };
  decoded.set(plan, { free, plan: marked });
  return marked;
}

/** Returns the state with another plan. */
export const withPlan = <T extends Partial<LoggedPlan>>({ free: _, ...state }: T, plan: Plan) => ({
  ...state,
  ...encodePlan(plan),
});
