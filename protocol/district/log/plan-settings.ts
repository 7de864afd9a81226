/**
 * The named plans and the schedule as the log holds them: a flat list of independent *settings*. A
 * setting is the unit of an edit, of a permission, of the history and of a merge, so that a change at
 * one signal neither sends nor overwrites anything of another.
 */

import { idSchema } from '../../cluster/id.ts';
import { MEMBERS_MAX, nameSchema } from '../../cluster/log-commands.ts';
import { formatList } from '../../list-text.ts';
import { count, type Static, type TSchema, Type } from '../../schema.ts';
import { configuredPlanSchema, holidaysField, planSchema } from '../plan.ts';
import { timetableSchema } from '../plan-timetable.ts';

const digest = Type.String({ pattern: '^[0-9a-f]{16}$' });
const { id: planId, cycleS, intersections } = planSchema.properties;
const { id: intersectionId, ...timingFields } = intersections.items.properties;

export const signalTimingSchema = Type.Object(
  { ...timingFields, cycleS },
  {
    additionalProperties: false,
    title: 'Signal timing',
    description: 'The part of a plan for one intersection. It always states its cycle length.',
  },
);
export type SignalTiming = Static<typeof signalTimingSchema>;

export const scheduleSchema = Type.Object(
  {
    plans: Type.Array(Type.Object({ id: planId, hours: configuredPlanSchema.properties.hours }), {
      description: 'The plans in the order of the district file, which selects the default plan.',
    }),
    timetable: Type.Optional(timetableSchema),
    holidays: holidaysField,
  },
  { title: 'Schedule' },
);
export type Schedule = Static<typeof scheduleSchema>;

const createSettingSchema = <Fields extends Record<string, TSchema>>(fields: Fields) =>
  Type.Union([
    Type.Object({
      kind: Type.Literal('timing'),
      plan: planId,
      intersection: intersectionId,
      value: Type.Optional(signalTimingSchema),
      ...fields,
    }),
    Type.Object({
      kind: Type.Literal('cycle'),
      plan: planId,
      value: Type.Optional(cycleS),
      ...fields,
    }),
    Type.Object({
      kind: Type.Literal('schedule'),
      value: Type.Optional(scheduleSchema),
      ...fields,
    }),
  ]);

export const planSettingSchema = createSettingSchema({});
/**
 * One signal's part of a plan, the common cycle of a plan, or the schedule. A setting without a
 * `value` is removed. A plan exists while it has a common cycle.
 */
export type PlanSetting = Static<typeof planSettingSchema>;

export const planEditSchema = createSettingSchema({ basedOn: Type.Optional(digest) });
/** A setting with the digest of the value that its author has seen. */
export type PlanEdit = Static<typeof planEditSchema>;

const storedSettingSchema = createSettingSchema({ isEdited: Type.Optional(Type.Boolean()) });
/** `isEdited` marks a value that a command has set, until the district files have it too. */
export type StoredSetting = Static<typeof storedSettingSchema>;

const fileIntersections = Type.Array(idSchema, {
  maxItems: MEMBERS_MAX,
  description: 'The intersections of the file, all of which a default plan must time.',
});

export const leaderTimeField = {
  atMs: Type.Optional(
    Type.Number({
      minimum: 0,
      description: 'The time of a command without `by`, for the history.',
    }),
  ),
};

export const planLoadFields = {
  digest,
  part: count,
  isLast: Type.Boolean(),
  ...leaderTimeField,
  settings: Type.Array(storedSettingSchema),
  loads: Type.Optional(count),
  intersections: Type.Optional(fileIntersections),
};

export const planReportFields = {
  node: nameSchema,
  digest,
  absent: Type.Array(nameSchema, { maxItems: MEMBERS_MAX }),
};

export const planSetSchema = Type.Object(
  {
    settings: Type.Array(storedSettingSchema),
    digest: Type.Optional(digest),
    loads: Type.Optional(count),
    intersections: Type.Optional(fileIntersections),
    files: Type.Array(Type.Object({ node: nameSchema, digest }), {
      description: 'The nodes whose district file has plans with another digest.',
    }),
    due: Type.Optional(digest),
    loading: Type.Optional(
      Type.Object({ digest, parts: count, settings: Type.Array(storedSettingSchema) }),
    ),
  },
  {
    title: 'Plan set',
    description:
      'The named plans and the schedule. `digest` is that of the files from which they were last loaded, and `loads` counts the loads. `due` is a new digest that all running nodes have reported, and `loading` has the parts of an unfinished load.',
  },
);
export type PlanSet = Static<typeof planSetSchema>;

export const PLAN_SET_FEATURE = {
  name: 'planSet',
  description: 'replicated plans and schedules',
  stateField: 'planSet',
} as const;

/** Returns the names that identify a setting, such as `timing`, `AM` and `x1`. */
export const pathOfSetting = (setting: PlanSetting): string[] => {
  if (setting.kind === 'schedule') return [setting.kind];
  return [setting.kind, setting.plan, ...(setting.kind === 'timing' ? [setting.intersection] : [])];
};

export const keyOfSetting = (setting: PlanSetting): string =>
  JSON.stringify(pathOfSetting(setting));

/** Returns a text such as `plan AM at x1`. */
export const formatSettingName = (setting: PlanSetting): string => {
  if (setting.kind === 'schedule') return 'the schedule';
  return setting.kind === 'cycle'
    ? `the cycle of plan ${setting.plan}`
    : `plan ${setting.plan} at ${setting.intersection}`;
};

const NAMES_MAX = 5;

export const formatSettingNames = (settings: readonly PlanSetting[]): string =>
  formatList(settings.map(formatSettingName), NAMES_MAX);
