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
  description: 'Timestamp on a timescale (one leader’s clock), in milliseconds.',
});
const duration = Type.Number({ minimum: 0, description: 'Duration in milliseconds.' });

export const timescaleFields = {
  term: count,
  /** The time on the leader's clock at which this timescale started. */
  startMs: timestamp,
  /**
   * Maximum permitted error of a node's estimate of this leader's clock. A node with a larger error
   * shows red.
   */
  clockBoundMs: duration,
  /**
   * Maximum time by which a right of way may extend past the moment when the nodes that hold it
   * were last known to be in the cluster.
   */
  horizonMs: duration,
  /** Maximum drift of any clock, in parts per million. */
  driftPpm: Type.Integer({ minimum: 0, maximum: 100_000 }),
};

export const timescaleSchema = Type.Object(
  {
    ...timescaleFields,
    /**
     * Maximum offset between this timescale (one leader's clock) and each older one, measured when
     * this timescale started.
     */
    related: Type.Array(Type.Object({ term: count, boundMs: duration })),
  },
  {
    title: 'Timescale',
    description:
      'A timescale: the clock of the leader of one term. The start and end of each right of way are measured on a timescale.',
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
  /** Id of the preemption or priority call for which the right of way was granted. */
  call: Type.Optional(Type.String({ minLength: 1, maxLength: 64 })),
});
export type Grant = Static<typeof grantSchema>;

/**
 * A granted right of way: an interval on the clock of the leader of `term`. `fromMs` never changes,
 * so it identifies the interval.
 */
export const intervalSchema = Type.Object({
  ...grantSchema.properties,
  /**
   * The holder: the node that controlled the signal group when the interval was granted. Only this
   * node may release the interval.
   */
  node: idSchema,
  term: count,
  /**
   * True if the holder has released the remainder of the interval, which is then no longer
   * extended.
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
 * The most recently granted stage. The current leader and its successor continue scheduling from
 * this stage.
 */
export const lastStageSchema = Type.Object({
  stage: idSchema,
  fromMs: timestamp,
  /** End of the stage's green as granted so far (`greenUntilMs`) and as planned (`plannedMs`). */
  greenUntilMs: timestamp,
  plannedMs: timestamp,
  /** Id of the plan that determined `plannedMs`. */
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
    description: 'The rights of way granted at one shared intersection.',
  },
);
export type RightOfWay = Static<typeof rightOfWaySchema>;
