/**
 * Signal plans: cycle, offsets and splits (a pattern in NTCIP 1202). The nodes agree on a plan
 * through the log. A plan cannot make the signals unsafe, because minimum greens, clearances and
 * the conflict table are enforced for every stage.
 */
import { extendSchema, type Static, Type } from '../schema.ts';
import { PLAN_NUMBER_MAX } from './number-limits.ts';

const name = Type.String({ minLength: 1, maxLength: 200 });

export const planSchema = Type.Object(
  {
    id: Type.String({
      minLength: 1,
      maxLength: 64,
      description: 'Name by which commands and timetables refer to the plan.',
    }),
    cycleS: Type.Number({
      minimum: 5,
      maximum: 600,
      description: 'Length of the common cycle, in seconds.',
    }),
    intersections: Type.Array(
      Type.Object(
        {
          id: name,
          cycleS: Type.Optional(
            Type.Number({
              minimum: 5,
              maximum: 600,
              description:
                'Cycle length of this intersection, in seconds, for example half of the common cycle. Default: the common cycle.',
            }),
          ),
          free: Type.Optional(
            Type.Boolean({
              description:
                'If true, a `coordinated` intersection runs free under this plan: under actuated control, with its splits as maximum greens. Without sensors, the splits run as fixed times. An `adaptive` intersection stays adaptive. Default: false.',
            }),
          ),
          coordinated: Type.Optional(
            Type.Array(name, {
              minItems: 1,
              maxItems: 64,
              description:
                'The coordinated signal groups, which stay green until their yield point. If set, the intersection runs actuated coordination: all other signal groups gap out, or are skipped without a call.',
            }),
          ),
          fixedForceOffs: Type.Optional(
            Type.Array(name, {
              maxItems: 64,
              description:
                'Signal groups with a fixed force-off, which may use the time that earlier groups left unused. All other force-offs are floating: the green is limited to its planned duration.',
            }),
          ),
          offsetS: Type.Number({
            minimum: 0,
            maximum: 600,
            description:
              'Offset: the start of the first stage within the common cycle, in seconds.',
          }),
          splits: Type.Array(
            Type.Object(
              {
                stage: name,
                splitS: Type.Number({
                  exclusiveMinimum: 0,
                  maximum: 600,
                  description:
                    'Split: the time from the start of this stage to the start of the next, in seconds.',
                }),
              },
              { additionalProperties: false },
            ),
            {
              minItems: 1,
              maxItems: 32,
              description:
                'The stages in the order in which they run. The splits must add up to the cycle length.',
            },
          ),
        },
        { additionalProperties: false },
      ),
    ),
  },
  { additionalProperties: false, title: 'Plan' },
);
/** Pattern for a time of day, such as 07:30. */
export const TIME_OF_DAY_PATTERN = '^([01]\\d|2[0-3]):[0-5]\\d$';
/** Pattern for a date with or without a year: 2026-12-24 or 12-24. */
const DATE_PATTERN =
  '(\\d{4}-)?((0[1-9]|1[0-2])-(0[1-9]|[12]\\d)|(0[13-9]|1[0-2])-30|(0[13578]|1[02])-31)';
/** Pattern for a day: a day of the week, `holiday`, or a date. */
export const DAY_PATTERN = `^(mon|tue|wed|thu|fri|sat|sun|holiday|${DATE_PATTERN})$`;
export const HOLIDAY_PATTERN = `^${DATE_PATTERN}$`;
const DAYS_MAX = 400;

export const holidaysField = Type.Optional(
  Type.Array(Type.String({ pattern: HOLIDAY_PATTERN }), {
    maxItems: DAYS_MAX,
    description:
      'Dates that plans treat as `holiday` instead of as a day of the week. Write 2026-12-24 for one year, or 12-24 for every year.',
  }),
);

export const configuredPlanSchema = extendSchema(
  planSchema,
  {
    hours: Type.Optional(
      Type.Object(
        {
          from: Type.String({
            pattern: TIME_OF_DAY_PATTERN,
            description: 'Start time in the district’s time zone, such as 07:30.',
          }),
          to: Type.String({
            pattern: TIME_OF_DAY_PATTERN,
            description:
              'End time of the range. If the end time is earlier than `from`, the plan ends on the next day.',
          }),
          days: Type.Optional(
            Type.Array(Type.String({ pattern: DAY_PATTERN }), {
              minItems: 1,
              maxItems: DAYS_MAX,
              description:
                'Days on which the plan’s time range applies: `mon` to `sun`, `holiday`, or dates. A range that crosses midnight belongs to the day on which it starts. Default: every day.',
            }),
          ),
        },
        {
          additionalProperties: false,
          description:
            'Time range in which this plan is in effect regardless of traffic. When no plan is scheduled, the default plan runs.',
        },
      ),
    ),
  },
  { additionalProperties: false, title: 'Configured plan' },
);
/** A plan in a district file. */
export type ConfiguredPlan = Static<typeof configuredPlanSchema>;

/** A plan as written in a district file, including its number in event logs and field protocols. */
export const numberedPlanSchema = extendSchema(
  configuredPlanSchema,
  {
    number: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: PLAN_NUMBER_MAX,
        description:
          'Plan or pattern number in event logs and field protocols. Some field protocols support only the numbers 1 to 16.',
      }),
    ),
  },
  { additionalProperties: false, title: 'Configured plan' },
);
export type NumberedPlan = Static<typeof numberedPlanSchema>;

/**
 * A signal plan: the common cycle length, and the offset and splits of each intersection, in
 * seconds.
 */
export type Plan = Static<typeof planSchema>;
export type IntersectionPlan = Plan['intersections'][number];

export const runningPlanSchema = extendSchema(
  planSchema,
  { adjusted: Type.Optional(Type.Array(name)) },
  { additionalProperties: false, title: 'Running plan' },
);
/** A plan as it runs. `adjusted` lists the intersections whose timing is the leader's. */
export type RunningPlan = Static<typeof runningPlanSchema>;

/** True if any of the plans names coordinated signal groups for an intersection. */
export const hasCoordinatedGroups = (plans: readonly Plan[], intersection: string): boolean =>
  plans.some(({ intersections }) =>
    intersections.some(({ id, coordinated }) => id === intersection && coordinated),
  );

/**
 * Returns a plan as it runs, for outputs. An intersection under actuated control ignores plans, and
 * so runs free even if its entry lacks the mark.
 */
export const markFreeIntersections = (
  plan: Plan,
  intersections: readonly { readonly id: string; readonly control?: string }[],
): Plan => {
  const actuated = new Set(
    intersections.flatMap(({ id, control }) => (control === 'actuated' ? id : [])),
  );
  if (actuated.size === 0) return plan;
  const marked = plan.intersections.map((one) =>
    actuated.has(one.id) ? { ...one, free: true } : one,
  );
  return { ...plan, intersections: marked };
};

/** True if a plan lets an intersection run free. */
export const runsFree = ({ intersections }: Plan, intersection: string): boolean =>
  intersections.some(({ id, free }) => id === intersection && free);

/** True unless every intersection of a plan runs free. */
export const hasCycle = ({ intersections }: Plan): boolean =>
  intersections.length === 0 || intersections.some(({ free }) => !free);

interface CycleTiming {
  readonly cycleS: number;
  readonly offsetS: number;
}

/** How outputs state free operation in numbers, as NTCIP 1202 and event logs do. */
export const NO_CYCLE: CycleTiming = { cycleS: 0, offsetS: 0 };

/**
 * Returns the cycle length and offset of an intersection under a plan, for outputs. A free
 * intersection has none, although its entry states the sum of its splits as a cycle.
 */
export const cycleTimingOf = (plan: Plan, intersection: string): CycleTiming => {
  const planned = plan.intersections.find(({ id }) => id === intersection);
  if (planned?.free) return NO_CYCLE;
  return { cycleS: planned?.cycleS ?? plan.cycleS, offsetS: planned?.offsetS ?? 0 };
};

/** The common cycle of a plan, or 0 if it has none, and how many of its intersections run free. */
interface PlanCycle {
  readonly cycleS: number;
  readonly freeCount?: number;
}

export const summariseCycle = (plan: Plan): PlanCycle => {
  const freeCount = plan.intersections.filter(({ free }) => free).length;
  const { cycleS } = hasCycle(plan) ? plan : NO_CYCLE;
  return { cycleS, ...(freeCount > 0 && { freeCount }) };
};

/** Returns a text such as `cycle 90 s`, `cycle 90 s, 2 free` or `free`. */
export const formatCycle = ({ cycleS, freeCount }: PlanCycle): string => {
  if (!freeCount) return `cycle ${cycleS} s`;
  return cycleS === NO_CYCLE.cycleS ? 'free' : `cycle ${cycleS} s, ${freeCount} free`;
};

export const describeCycle = (plan: Plan): string => formatCycle(summariseCycle(plan));
