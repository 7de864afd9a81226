/**
 * The commands of the replicated log and the state that they produce. A voter is identified by its
 * node id *and* its store id, so a node that has lost its disk is a different voter.
 */
import { GROUPS_MAX, idSchema, intersectionSchema, linkSchema } from '../district/district.ts';
import { planSchema } from '../district/plan.ts';
import { timingSchema } from '../district/timing.ts';
import { type Static, Type } from '../schema.ts';
import { ORDERS_MAX, orderEndFields, orderFields, orderSchema } from './orders.ts';
import {
  grantSchema,
  lastStageSchema,
  registrationSchema,
  rightOfWaySchema,
  timescaleFields,
  timescaleSchema,
} from './right-of-way.ts';
import { timetableSchema } from './timetable.ts';
import { contractStateSchema } from './timing-change.ts';

export const VOTERS_MAX = 7;
export const MEMBERS_MAX = 1000;

/** The id of a node or a store in messages. */
export const nameSchema = Type.String({
  minLength: 1,
  maxLength: 64,
  // Names are used as object keys, and `__proto__` would set the prototype.
  pattern: '^(?!__proto__$)',
});

const count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

const digest = Type.String({ pattern: '^[0-9a-f]{16}$' });

export const voterSchema = Type.Object(
  { node: nameSchema, store: nameSchema },
  { title: 'Voter', description: 'A node and the store that holds its votes and its log.' },
);
export type Voter = Static<typeof voterSchema>;

/** Maximum number of concurrent preemptions. Beyond this limit, the oldest preemption ends. */
export const PREEMPTIONS_MAX = 64;

/**
 * Duration of a preemption call, in seconds. It is bounded because the call might never be cleared.
 */
const callDurationSchema = Type.Number({ exclusiveMinimum: 0, maximum: 600 });

const preemptionFields = {
  id: nameSchema,
  intersection: idSchema,
  group: idSchema,
  afterS: Type.Optional(
    Type.Number({
      minimum: 0,
      maximum: 600,
      description:
        'Delay before the preemption begins, in seconds. Each node measures the delay on its own clock, starting when it receives the call.',
    }),
  ),
  forS: callDurationSchema,
  isLocal: Type.Optional(
    Type.Boolean({
      description:
        'True if the call came from a cabinet input. Such calls take priority over all others.',
    }),
  ),
};
export const preemptionSchema = Type.Object(preemptionFields, {
  title: 'Preemption',
  description:
    'A call for green. The signal group stays green until the call is cleared or `forS` seconds have elapsed.',
});
export type Preemption = Static<typeof preemptionSchema>;

export const commandTable = {
  /**
   * The first entry of every term. It commits the entries of earlier leaders (Raft, section 5.4.2).
   */
  'term.open': Type.Object({ leader: nameSchema }),
  /**
   * Adds a node and the configuration of its intersection to the district. Any node that later
   * registers the same intersection must have the same configuration.
   */
  'district.admit': Type.Object({
    node: nameSchema,
    store: nameSchema,
    intersection: Type.Optional(intersectionSchema),
    links: Type.Array(linkSchema, { maxItems: 64 }),
  }),
  /** Removes a node that has left gracefully, together with its intersection. */
  'district.dismiss': Type.Object({ node: nameSchema }),
  /** Sets the voters. The new set differs from the previous one by one voter. */
  'voters.change': Type.Object({ voters: Type.Array(voterSchema, { maxItems: VOTERS_MAX + 1 }) }),
  /** Adopts a plan for the intersections that the plan lists. */
  'plan.adopt': Type.Object({ plan: planSchema }),
  /**
   * Starts a new timescale (the cluster time kept by one leader's clock). `to` gives the maximum
   * offset from an earlier timescale, if known.
   */
  'timescale.open': Type.Object({
    ...timescaleFields,
    to: Type.Optional(Type.Object({ term: count, boundMs: Type.Number({ minimum: 0 }) })),
  }),
  /**
   * Registers the current incarnation of a node at a shared intersection. Only this incarnation may
   * release rights of way.
   */
  'right.enter': Type.Object({ node: nameSchema, incarnation: count }),
  /**
   * Grants rights of way at a shared intersection, with times on the clock of the latest leader
   * (`term`). `present` gives the latest time at which each node of the intersection was known to
   * be in this cluster.
   */
  'right.grant': Type.Object({
    intersection: idSchema,
    term: count,
    nowMs: Type.Number(),
    present: Type.Array(Type.Object({ node: nameSchema, sinceMs: Type.Number() }), {
      maxItems: GROUPS_MAX,
    }),
    last: lastStageSchema,
    grants: Type.Array(grantSchema, { minItems: 1, maxItems: GROUPS_MAX }),
  }),
  /**
   * Reserves an interval at a shared intersection in which no cabinet operates normally, so that
   * all cabinets may flash amber or go dark for an operator override.
   */
  'right.rest': Type.Object({
    intersection: idSchema,
    term: count,
    nowMs: Type.Number(),
    present: Type.Array(Type.Object({ node: nameSchema, sinceMs: Type.Number() }), {
      maxItems: GROUPS_MAX,
    }),
    fromMs: Type.Number(),
    untilMs: Type.Number(),
  }),
  /**
   * Releases the part of a right of way after `untilMs`. Proposed by the node that holds the right
   * of way.
   */
  'right.release': Type.Object({
    intersection: idSchema,
    node: nameSchema,
    incarnation: count,
    group: idSchema,
    term: count,
    fromMs: Type.Number(),
    untilMs: Type.Number(),
  }),
  /**
   * Starts a preemption: a signal group receives green regardless of the plan. A call with an
   * existing id replaces the earlier call.
   *
   * The call specifies delays instead of cluster timestamps, and each node measures them on its own
   * clock. A node that is partitioned or has just started does not know the cluster time, and the
   * cluster time jumps if all nodes that knew it have failed. This has two costs: a node that
   * restarts during a call measures it from the beginning again, and a snapshot may restore a call
   * that has already ended at its node, which then clears it again.
   */
  'preempt.call': Type.Object(preemptionFields),
  /** Ends a preemption. */
  'preempt.clear': Type.Object({ id: nameSchema }),
  /**
   * Transit signal priority: a signal group receives one early or extended green, within the limits
   * of the plan. The call is not stored in the replicated state, because it would expire before it
   * could be read.
   */
  'priority.call': Type.Object({
    id: nameSchema,
    intersection: idSchema,
    group: idSchema,
    forS: callDurationSchema,
  }),
  /**
   * Sets an operator override, which lasts until it expires or is superseded. It replaces any
   * conflicting overrides.
   */
  'order.give': Type.Object(orderFields),
  /** Ends operator overrides at an intersection: all of them, all of one kind, or a single one. */
  'order.end': Type.Object(orderEndFields),
  /**
   * Confirms that this node's lamp driver at a shared intersection has left normal signal
   * operation, in preparation for an override to flashing or dark lamps.
   */
  'order.ready': Type.Object({ intersection: idSchema, node: nameSchema, incarnation: count }),
  /**
   * Sets a time-of-day schedule for the plans in the district file. If `timetable` is omitted, the
   * plans revert to the schedule in the file.
   */
  'timetable.set': Type.Object({ timetable: Type.Optional(timetableSchema) }),
  /**
   * First step of a cluster configuration change: `from` is in effect and `to` is pending. All
   * nodes accept both.
   */
  'contract.prepare': Type.Object({ from: timingSchema, to: timingSchema }),
  /**
   * Confirms that a node has applied and persisted the first step of a cluster configuration
   * change. `next` is the digest of the pending configuration.
   * The confirmation is a log entry instead of a heartbeat field for two reasons: in a large
   * cluster the leader does not receive a heartbeat from every node, and a new leader must know
   * which nodes have confirmed. The cost is one entry per member, the same as for admission.
   */
  'contract.ready': Type.Object({ next: digest, node: nameSchema, store: nameSchema }),
  /**
   * Second step of a cluster configuration change: the new timing takes effect at this entry.
   * `absent` lists the members that have not confirmed.
   */
  'contract.switch': Type.Object({
    next: digest,
    absent: Type.Array(nameSchema, { maxItems: MEMBERS_MAX }),
  }),
  /** Cancels a cluster configuration change between its two steps. */
  'contract.withdraw': Type.Object({ next: digest }),
} as const;

type CommandTable = typeof commandTable;
/**
 * A command in the replicated log, discriminated by `kind`. `docs/protocol.md` describes each
 * command.
 */
export type Command = {
  [K in keyof CommandTable]: { kind: K } & Static<CommandTable[K]>;
}[keyof CommandTable];

/**
 * Returns true if the command requires an operator signature when an operator key is configured.
 * Nodes themselves may start preemptions for their cabinet inputs, and may end calls that have been
 * served and overrides that have expired.
 */
export const isOperatorCommand = (command: Command): boolean =>
  command.kind === 'plan.adopt' ||
  command.kind === 'priority.call' ||
  command.kind === 'order.give' ||
  command.kind === 'timetable.set' ||
  (command.kind === 'order.end' && command.untilMs === undefined) ||
  command.kind === 'contract.prepare' ||
  command.kind === 'contract.withdraw' ||
  (command.kind === 'preempt.call' && command.isLocal !== true);

/** The JSON Schema of all commands, discriminated by `kind`. */
export const commandSchema = Type.Union(
  Object.entries(commandTable).map(([kind, schema]) =>
    Type.Object({ kind: Type.Literal(kind), ...schema.properties }),
  ),
  { title: 'Command' },
);

export const entrySchema = Type.Object({
  term: Type.Integer({ minimum: 0 }),
  command: Type.Unsafe<Command>(commandSchema),
});
/** One entry of the log. */
export type Entry = Static<typeof entrySchema>;

export const memberSchema = Type.Object({
  node: nameSchema,
  store: nameSchema,
  intersection: Type.Optional(intersectionSchema),
  links: Type.Array(linkSchema),
});
export type Member = Static<typeof memberSchema>;

export const stateSchema = Type.Object(
  {
    voters: Type.Array(voterSchema),
    members: Type.Array(memberSchema, { maxItems: MEMBERS_MAX }),
    plan: Type.Optional(planSchema),
    contract: Type.Optional(contractStateSchema),
    timescales: Type.Optional(Type.Array(timescaleSchema)),
    entered: Type.Optional(Type.Array(registrationSchema)),
    rights: Type.Optional(Type.Array(rightOfWaySchema)),
    preemptions: Type.Optional(
      Type.Array(preemptionSchema, {
        maxItems: PREEMPTIONS_MAX,
        description:
          'Active preemptions, in the order in which they were requested. The oldest is served first.',
      }),
    ),
    timetable: Type.Optional(timetableSchema),
    orders: Type.Optional(
      Type.Array(orderSchema, {
        maxItems: MEMBERS_MAX * ORDERS_MAX,
        description: 'Operator overrides, oldest first.',
      }),
    ),
  },
  { title: 'Replicated state' },
);
/**
 * The replicated state that results from applying the committed log: voters, members, plan, cluster
 * configuration, rights of way, preemptions and operator overrides. Arrays are sorted by node, term
 * or intersection.
 */
export type State = Static<typeof stateSchema>;
