/**
 * A timetable, which specifies when each plan starts on each day of the week. A district file may
 * have one. That of an operator is part of the replicated state, and replaces the file's schedule for
 * ordinary days. Holidays and specific dates keep the schedule from the file.
 *
 * As in conventional controllers, several days can share a daily schedule, and a plan remains in
 * effect until the next scheduled plan change, even past midnight. If a scheduled change specifies
 * no plan, the leader selects one.
 */
import { type Static, Type } from '../schema.ts';

/** Maximum number of plan changes in one day's schedule. */
const SWITCHES_MAX = 100;
const TABLE_MAX = 255;
const tableNumberRange = { minimum: 0, maximum: TABLE_MAX };

export const switchSchema = Type.Object({
  minute: Type.Integer({
    minimum: 0,
    maximum: 1439,
    description: 'Time of the plan change, in minutes after midnight.',
  }),
  plan: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 64,
      description: 'Id of a plan in the district file. If absent, the leader selects a plan.',
    }),
  ),
});
export type Switch = Static<typeof switchSchema>;

const createTablesField = (switches: typeof switchSchema, options = {}) =>
  Type.Array(
    Type.Object(
      {
        number: Type.Integer({ ...tableNumberRange, minimum: 1 }),
        switches: Type.Array(switches, { maxItems: SWITCHES_MAX }),
      },
      options,
    ),
    { maxItems: TABLE_MAX },
  );

export const timetableFields = {
  week: Type.Array(Type.Integer(tableNumberRange), {
    minItems: 7,
    maxItems: 7,
    description:
      'The number of the daily schedule for each day of the week, starting on Monday. The number 0 means that the day has no schedule.',
  }),
  tables: createTablesField(switchSchema),
};

export const timetableSchema = Type.Object(timetableFields, {
  title: 'Timetable',
  description: 'An operator timetable that specifies when each plan starts.',
});
export type Timetable = Static<typeof timetableSchema>;

const CLOSED = { additionalProperties: false };

/** The same schema without unknown keys, because a misspelt `plan` would mean "no plan". */
export const configuredTimetableSchema = Type.Object(
  {
    week: timetableFields.week,
    tables: createTablesField(Type.Object(switchSchema.properties, CLOSED), CLOSED),
  },
  {
    ...CLOSED,
    description:
      'The times at which plans start on each day of the week. A plan may start several times a day. With a timetable, the `hours` of a plan may name only holidays and dates.',
  },
);

/** Returns the plans that a timetable names but that are not among `planIds`. */
export const findUnknownPlans = ({ tables }: Timetable, planIds: readonly string[]): string[] => {
  const named = tables.flatMap(({ switches }) => switches.flatMap(({ plan }) => plan ?? []));
  return [...new Set(named)].filter((plan) => !planIds.includes(plan));
};

/** Adapts a timetable to a part of a district. The default plan replaces each plan that it lacks. */
export const restrictTimetable = (
  { week, tables }: Timetable,
  plans: readonly { readonly id: string }[],
): Timetable => ({
  week,
  tables: tables.map(({ number, switches }) => ({
    number,
    switches: switches.map((one) =>
      plans.some(({ id }) => id === one.plan) ? one : { minute: one.minute },
    ),
  })),
});
