/**
 * Schemas for right-of-way leases, which are part of the replicated state. The leader grants a
 * lease that allows a signal group of a shared intersection to show green for a limited time. Lease
 * times are measured on the leader's clock, so the state also describes the clock of each term's
 * leader. `machines/district/commands/right-of-way.ts` contains the rules for granting leases.
 */

import { idSchema } from '../../cluster/id.ts';
import { count, type Static, Type } from '../../schema.ts';
import { STAGES_MAX } from '../district.ts';

const timestamp = Type.Number({
  description:
    'Timestamp in milliseconds, measured on the clock of the leader of a given Raft term.',
});
const duration = Type.Number({ minimum: 0, description: 'Duration in milliseconds.' });

export const timescaleFields = {
  term: count,
  /**
   * The time at which the leader made its clock the time reference for its Raft term, measured on
   * that clock.
   */
  startMs: timestamp,
  /**
   * Maximum permitted error of a node's estimate of the leader's clock. A node with a larger error
   * keeps its signals red.
   */
  clockBoundMs: duration,
  /**
   * Limits how far into the future a right-of-way lease may extend. The limit is measured from the
   * time at which the intersection's nodes last confirmed their cluster membership.
   */
  horizonMs: duration,
  /** Maximum drift of any clock, in parts per million. */
  driftPpm: Type.Integer({ minimum: 0, maximum: 100_000 }),
};

export const timescaleSchema = Type.Object(
  {
    ...timescaleFields,
    /**
     * Upper bounds on the offset between this leader's clock and the clock of each earlier leader.
     * The bounds are measured when this leader's clock becomes the time reference.
     */
    related: Type.Array(Type.Object({ term: count, boundMs: duration })),
  },
  {
    title: 'Timescale',
    description:
      'The leader’s clock during one Raft term. The start and end times of right-of-way leases at shared intersections are measured on this clock.',
  },
);
export type Timescale = Static<typeof timescaleSchema>;

/** A node of a shared intersection, with its registered incarnation. */
export const registrationSchema = Type.Object({ node: idSchema, incarnation: count });
export type NodeRegistration = Static<typeof registrationSchema>;

export const grantSchema = Type.Object({
  group: idSchema,
  /**
   * True for a permissive green, during which traffic must yield to conflicting movements that are
   * also green.
   */
  permissive: Type.Boolean(),
  fromMs: timestamp,
  untilMs: timestamp,
  /** Id of the preemption or priority call for which the leader granted this right-of-way lease. */
  call: Type.Optional(Type.String({ minLength: 1, maxLength: 64 })),
});
export type Grant = Static<typeof grantSchema>;

/**
 * A right-of-way lease, which allows a signal group to show green for a limited time. Its times are
 * measured on the clock of the leader of `term`. The start time `fromMs` never changes, so it
 * identifies the lease.
 */
export const intervalSchema = Type.Object({
  ...grantSchema.properties,
  /**
   * The node that controlled the signal group when the leader granted the right-of-way lease. Only
   * this node may release the lease early.
   */
  node: idSchema,
  term: count,
  /**
   * True if the node has released its right-of-way lease early. A released lease is never extended.
   */
  released: Type.Boolean(),
  /**
   * True if the right-of-way lease is for an operator override, during which all signal groups
   * flash amber or are dark.
   */
  byOrder: Type.Optional(Type.Boolean()),
});
export type Interval = Static<typeof intervalSchema>;

/**
 * The most recent stage for which the leader granted right-of-way leases. The next stages are
 * scheduled to follow this stage, even after a leader change.
 */
export const lastStageSchema = Type.Object({
  stage: idSchema,
  fromMs: timestamp,
  /**
   * End times of the stage's green. The current right-of-way leases allow green until
   * `greenUntilMs`, and the green is planned to end at `plannedMs`.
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
    description:
      'The right-of-way leases of one shared intersection. Each lease allows a signal group to show green for a limited time.',
  },
);
export type RightOfWay = Static<typeof rightOfWaySchema>;
