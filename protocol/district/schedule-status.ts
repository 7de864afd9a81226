/** What a leader reports about the schedule, and the intersections that their `control` keeps from a plan. */

import { type Static, Type } from '../schema.ts';
import type { Control, Intersection } from './district.ts';
import { isShared } from './queries.ts';

const name = Type.String({ minLength: 1, maxLength: 200 });

export const scheduleStatusSchema = Type.Object({
  due: Type.Optional(name),
  running: Type.Optional(name),
  uncoordinated: Type.Array(Type.Object({ intersection: name, control: name })),
});
export type ScheduleStatus = Static<typeof scheduleStatusSchema>;

export const planSetStatusSchema = Type.Object({
  otherFiles: Type.Optional(Type.Array(name)),
  byHand: Type.Optional(Type.Object({ plan: name, untilMs: Type.Optional(Type.Number()) })),
});
/** The nodes whose district files have other plans, and an operator's plan that suspends the schedule. */
export type PlanSetStatus = Static<typeof planSetStatusSchema>;

/** Lists the intersections whose control mode takes precedence over a plan. */
export const listUncoordinated = (
  intersections: readonly Intersection[],
): { intersection: string; control: Control }[] =>
  intersections
    .filter((one) => !isShared(one) && one.control !== 'coordinated')
    .map(({ id, control = 'adaptive' }) => ({ intersection: id, control }));

/** Returns one sentence for each control mode. */
export const formatUncoordinated = (
  uncoordinated: readonly ScheduleStatus['uncoordinated'][number][],
): string[] =>
  [...new Set(uncoordinated.map(({ control }) => control))].map((control) => {
    const ids = uncoordinated.flatMap((one) => (one.control === control ? one.intersection : []));
    const effect =
      control === 'adaptive'
        ? 'follows the plan only without working sensors, or under `order fixed`'
        : 'ignores the plan';
    return `${ids.join(', ')}: ${control} control ${effect}.`;
  });
