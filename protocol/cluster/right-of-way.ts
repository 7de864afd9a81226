/**
 * Schemas for rights of way (the intervals in which the signal groups of a shared intersection may
 * be green) and for timescales (the leaders' clocks on which those intervals are measured). Both
 * are part of the replicated state. `machines/replicated-state/right-of-way.ts` contains the rules
 * for granting rights of way.
 */
import { idSchema, STAGES_MAX } from '../district/district.ts';
import { type Static, Type } from '../schema.ts';

const count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const timestamp = Type.Number({
  description: 'Timestamp on the clock of one term’s leader, in milliseconds.',
});
const duration = Type.Number({ minimum: 0, description: 'Duration in milliseconds.' });

export const timescaleFields = {
  term: count,
  /** The time on the leader's clock at which that clock became the time reference for its term. */
  startMs: timestamp,
  /**
   * Maximum permitted error of a node's estimate of the leader's clock. A node with a larger error
   * keeps its signals red.
   */
  clockBoundMs: duration,
  /**
   * Limits how far ahead green intervals are granted. An interval must end within this time after
   * its nodes last confirmed their cluster membership.
   */
  horizonMs: duration,
  /** Maximum drift of any clock, in parts per million. */
  driftPpm: Type.Integer({ minimum: 0, maximum: 100_000 }),
};

export const timescaleSchema = Type.Object(
  {
    ...timescaleFields,
    /**
     * For each earlier term, the maximum offset between its leader's clock and this term's leader's
     * clock, measured when this term's clock became the time reference.
     */
    related: Type.Array(Type.Object({ term: count, boundMs: duration })),
  },
  {
    title: 'Timescale',
    description:
      'The clock of one term’s leader, used as a time reference. The start and end of each green interval granted at a shared intersection are measured on such a clock.',
  },
);
export type Timescale = Static<typeof timescaleSchema>;

/** A node of a shared intersection, with its registered incarnation. */
export const registrationSchema = Type.Object({ node: idSchema, incarnation: count });
export type NodeRegistration = Static<typeof registrationSchema>;

export const grantSchema = Type.Object({
  group: idSchema,
  /** True for a permissive green, which may overlap the greens that it yields to. */
  permissive: Type.Boolean(),
  fromMs: timestamp,
  untilMs: timestamp,
  /** Id of the preemption or priority call for which this green interval was granted. */
  call: Type.Optional(Type.String({ minLength: 1, maxLength: 64 })),
});
export type Grant = Static<typeof grantSchema>;

/**
 * A right of way: an interval in which a signal group may be green, measured on the clock of the
 * leader of `term`. The start time `fromMs` never changes, so it identifies the interval.
 */
export const intervalSchema = Type.Object({
  ...grantSchema.properties,
  /**
   * The node that controlled the signal group when the green interval was granted. Only this node
   * may release the interval.
   */
  node: idSchema,
  term: count,
  /**
   * True if the node has given up the remainder of its granted green interval. A released interval
   * is never extended.
   */
  released: Type.Boolean(),
  /**
   * True if the interval is for an operator override instead of a green: all signal groups flash
   * amber or are dark.
   */
  byOrder: Type.Optional(Type.Boolean()),
});
export type Interval = Static<typeof intervalSchema>;

/**
 * The stage for which the leader most recently granted green. The current leader, or a new leader
 * after an election, schedules the next stages from this one.
 */
export const lastStageSchema = Type.Object({
  stage: idSchema,
  fromMs: timestamp,
  /**
   * The end of the stage's green: `greenUntilMs` is the end that has been granted so far, and
   * `plannedMs` is the planned end.
   */
  greenUntilMs: timestamp,
  plannedMs: timestamp,
  /** Id of the signal plan that determined the planned end of the green (`plannedMs`). */
  plan: Type.Optional(Type.String({ minLength: 1, maxLength: 64 })),
  /** Id of the preemption or transit priority call that the stage serves. */
  call: Type.Optional(Type.String({ minLength: 1, maxLength: 64 })),
});

export const rightOfWaySchema = Type.Object(
  {
    intersection: idSchema,
    last: Type.Object({ ...lastStageSchema.properties, term: count }),
    intervals: Type.Array(intervalSchema, { maxItems: STAGES_MAX * 64 }),
  },
  {
    title: 'Right of way',
    description: 'The green intervals that the leader has granted at one shared intersection.',
  },
);
export type RightOfWay = Static<typeof rightOfWaySchema>;
