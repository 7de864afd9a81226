/**
 * Defines all events of the system. In an event type, the prefix before the dot names the machine
 * or I/O actor that owns the event. Each schema provides both runtime validation and the TypeScript
 * type. For messages, `message-table.ts` documents the sender, the recipient, the trigger and each
 * field; the compiler requires an entry there.
 *
 * There are three kinds of event. Messages travel between nodes, local events (`facts`) stay within
 * a node, and requests invoke a side effect.
 */

import { ALARMS_MAX, alarmSchema, ENDED_ALARMS_MAX, endedAlarmSchema } from '../alarms.ts';
import { lampSchema } from '../cabinet/lamp.ts';
import {
  type Bridge,
  driverScheduleSchema,
  fallbackCycleSchema,
} from '../cabinet/lamp-driver-lines.ts';
import { SENSING, SENSOR_FAULTS, sensorFrameFields } from '../cabinet/sensor-readings.ts';
import { modeReportSchema } from '../control-mode.ts';
import { CONTROLS, GROUPS_MAX, intersectionSchema } from '../district/district.ts';
import { configuredPlanSchema } from '../district/plan.ts';
import { discoverySchema, timingSchema } from '../district/timing.ts';
import { terminationSchema } from '../green-reasons.ts';
import { quorumStatusSchema } from '../quorum-status.ts';
import { retimingExclusionsSchema } from '../retiming-exclusion.ts';
import { recordOf, type Static, Type } from '../schema.ts';
import { groupForecastSchema } from '../signal-forecast.ts';
import { HISTORY_MAX, historyEntrySchema } from './audit.ts';
import { descriptionStatusSchema } from './intersection-change.ts';
import { hashSchema, keyStatusSchema, RECORD_CHARS_MAX, RECORDS_MAX } from './key-records.ts';
import type { Command, State } from './log-commands.ts';
import {
  commandSchema,
  entrySchema,
  featuresSchema,
  MEMBERS_MAX,
  mergedMemberSchema,
  nameSchema,
  stateSchema,
  VOTERS_MAX,
  voterSchema,
} from './log-commands.ts';
import { followsSchema, stateTransferVersionSchema } from './merge-record.ts';
import { ORDERS_MAX, orderSchema } from './orders.ts';
import { leaderLossCodeSchema, suspicionCodeSchema, type VoteRefusalCode } from './reason-codes.ts';
import { commandRecordSchema } from './registers.ts';
import { FORMER_CONTRACTS_MAX } from './timing-change.ts';

const count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const milliseconds = Type.Number({
  minimum: -Number.MAX_SAFE_INTEGER,
  maximum: Number.MAX_SAFE_INTEGER,
});
const text = Type.String({ maxLength: 2000 });
const digest = Type.String({ pattern: '^[0-9a-f]{16}$' });
const addressFields = {
  host: Type.String({ minLength: 1, maxLength: 64 }),
  port: Type.Integer({ minimum: 1, maximum: 65535 }),
};
const addressSchema = Type.Object(addressFields);
export const contractSchema = Type.Object({ timing: timingSchema, discovery: discoverySchema });
const command = Type.Unsafe<Command>(commandSchema);
const unverified = Type.Optional(Type.Array(Type.String()));
/** The time of day at which a state transfer arrived. The receiver sets it, for the history. */
const receivedAtMs = Type.Optional(Type.Number({ minimum: 0 }));
const logEnd = { lastTerm: count, lastIndex: count };

/** Maximum number of peers in a node's membership list. */
export const VIEW_MAX = 1000;
/** Maximum number of live nodes, including this node, for which heartbeats are sent all-to-all. */
export const ALL_TO_ALL_MAX = 16;
/**
 * Number of buckets into which the membership list is split for comparison, so that only buckets
 * that differ are sent.
 */
export const VIEW_PARTS = 16;
/** Maximum number of entries in one `replica.prepare`. */
export const PREPARE_ENTRIES_MAX = 64;
/** Maximum length of the snapshot data in one `replica.chunk`, in characters. */
export const CHUNK_CHARS_MAX = 65_536;
/** Maximum length of a snapshot, in characters. */
export const SNAPSHOT_CHARS_MAX = 67_108_864;
/** Maximum duration of an operator's subscription to lamp status, in milliseconds. */
export const SUBSCRIPTION_MS_MAX = 3_600_000;

/** Maximum number of overrides in a leader's status report. */
export const REPORTED_ORDERS_MAX = 500;

/** Maximum flow of one signal group, in vehicles per hour. */
const FLOW_MAX = 100_000;
const entityId = Type.String({ maxLength: 200 });
/**
 * Limit on both the number of sensors in a node's status report and the length of each sensor name.
 */
export const REPORTED_SENSORS_MAX = 500;
export const SENSOR_CHARS_MAX = 210;
const sensorName = Type.String({ maxLength: SENSOR_CHARS_MAX });
const flowFields = {
  intersection: entityId,
  flows: Type.Array(
    Type.Object({
      group: entityId,
      perHour: Type.Number({ minimum: 0, maximum: FLOW_MAX }),
      used: Type.Number({ minimum: 0, maximum: 1 }),
    }),
    { maxItems: GROUPS_MAX },
  ),
};

const expectedLanes = Type.Array(
  Type.Object({
    lane: text,
    /** The share of the link from a neighbouring intersection that the vehicles fill, up to 1. */
    storageRatio: Type.Optional(Type.Number()),
    /** The time for which a queue has reached beyond the lane's loops. */
    queueAgeS: Type.Optional(Type.Number()),
    /** True if a vehicle has just left the lane. */
    isDischarging: Type.Optional(Type.Boolean()),
    /** The measured discharge headway while one of these signal groups has a permissive green. */
    permissive: Type.Optional(Type.Object({ groups: Type.Array(text), headwayS: Type.Number() })),
    vehicles: Type.Array(
      Type.Object({
        groups: Type.Array(text),
        etaS: Type.Number(),
        waitedS: Type.Number(),
        occupants: Type.Optional(Type.Number()),
      }),
    ),
  }),
);

/**
 * How far ahead vehicle departures are forecast, in seconds. The forecast assumes that a current
 * green continues for at least this long.
 */
export const FORECAST_S_MAX = 10;
/**
 * Size limits of a vehicle departure forecast: the maximum number of streets per intersection, and
 * the maximum number of vehicles per street.
 */
const STREETS_MAX = 32;
const DEPARTING_MAX = 64;

/**
 * Maximum number of anti-replay challenges that a node can answer in one response (`wire.proof`).
 */
export const NONCES_MAX = 16;
const nonceSchema = Type.String({ pattern: '^[A-Za-z0-9_-]{22}$' });

/**
 * A Paxos ballot: one attempt by a node to bootstrap a cluster. Ballots are ordered by round, then
 * node id, then store id.
 */
const ballotSchema = Type.Object({ round: count, node: nameSchema, store: nameSchema });
export type Ballot = Static<typeof ballotSchema>;
const proposalFields = {
  ballot: ballotSchema,
  genesis: nameSchema,
  voters: Type.Array(voterSchema, { minItems: 1, maxItems: VOTERS_MAX }),
  quorum: Type.Integer({ minimum: 1, maximum: MEMBERS_MAX }),
};
const proposalSchema = Type.Object(proposalFields);
/**
 * A proposed cluster: its name, its initial voters, and the number of nodes that must accept it.
 */
export type Proposal = Static<typeof proposalSchema>;

/**
 * Messages between nodes. Each message type has a scope. Messages with the scope `open` are
 * accepted from any cluster of the district, because nodes must discover each other before they
 * share a cluster. Cluster-internal messages (scope `group`) are accepted only from the node's own
 * cluster.
 */
export const messages = {
  /**
   * Challenges an unknown sender to prove that its messages are not replays. Challenges are
   * multicast, and are used only if authentication keys are configured. The network actor handles
   * challenges itself, without involving a state machine.
   */
  'wire.challenge': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, nonce: nonceSchema }),
  },
  /**
   * Multicast response to `wire.challenge`. The response proves that the sender is currently
   * running.
   */
  'wire.proof': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      nonces: Type.Array(nonceSchema, { minItems: 1, maxItems: NONCES_MAX }),
    }),
  },
  /** Asks every node and gateway for a `keys.report`. */
  'keys.ask': { scope: 'open', payload: Type.Object({ district: nameSchema }) },
  /** States which grants and revocations the sender has stored. */
  'keys.report': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      ...addressFields,
      digest: hashSchema,
      root: keyStatusSchema.properties.root,
      key: keyStatusSchema.properties.key,
      name: keyStatusSchema.properties.name,
      claim: keyStatusSchema.properties.claim,
      driver: Type.Optional(hashSchema),
    }),
  },
  /** Requests the grants and revocations that the sender lacks. */
  'keys.fetch': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      reply: addressSchema,
      has: Type.Array(hashSchema, { maxItems: 2 * RECORDS_MAX }),
      isReturn: Type.Optional(Type.Boolean()),
    }),
  },
  /** Carries signed grants and revocations. */
  'keys.records': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      records: Type.Array(Type.String({ maxLength: RECORD_CHARS_MAX }), { maxItems: RECORDS_MAX }),
    }),
  },
  /**
   * Multicast message by which a node announces itself. If the `asks` flag is set, each recipient
   * immediately responds with its own announcement.
   */
  'membership.announce': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      ...addressFields,
      store: nameSchema,
      phase: Type.Enum(['joining', 'member', 'observer']),
      asks: Type.Boolean(),
      versions: Type.Tuple([count, count]),
      features: Type.Optional(featuresSchema),
      contract: digest,
      /**
       * Digests of the earlier and the pending cluster configurations. The node also accepts peers
       * that announce one of these digests.
       */
      former: Type.Optional(Type.Array(digest, { maxItems: FORMER_CONTRACTS_MAX })),
      next: Type.Optional(digest),
      intersection: Type.Optional(Type.Object({ id: Type.String({ maxLength: 200 }), digest })),
      leader: Type.Optional(nameSchema),
      term: count,
      isRetired: Type.Optional(Type.Boolean()),
      log: Type.Optional(Type.Object({ lastIndex: count, lastTerm: count })),
      awaitsLog: Type.Optional(Type.Boolean()),
      /** An observer sets this flag to request the node's active alarms (`node.alarms`). */
      alarms: Type.Optional(Type.Boolean()),
      /**
       * An observer sets this flag to request the node's signal timing forecast (`node.forecast`).
       */
      forecast: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * Reports the node's active alarms and operator overrides to an observer (a monitoring client).
   * The node sends this report with its control mode, also if it has neither.
   */
  'node.alarms': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      alarms: Type.Array(alarmSchema, { maxItems: ALARMS_MAX }),
      ended: Type.Optional(Type.Array(endedAlarmSchema, { maxItems: ENDED_ALARMS_MAX })),
      orders: Type.Optional(Type.Array(orderSchema, { maxItems: ORDERS_MAX })),
      /**
       * True if the node would follow `orders` again after a power cut. A node without a data
       * directory leaves the field out.
       */
      areOrdersStored: Type.Optional(Type.Boolean()),
      committedOrders: Type.Optional(Type.Array(orderSchema, { maxItems: REPORTED_ORDERS_MAX })),
      notRetimed: Type.Optional(retimingExclusionsSchema),
      quorum: Type.Optional(quorumStatusSchema),
      control: Type.Optional(modeReportSchema),
      /** The start-up status. Later releases may add values. */
      startup: Type.Optional(nameSchema),
      wallMs: Type.Optional(milliseconds),
      /**
       * The current lamp states and the names of the sensors that have sent readings. Both fields
       * are included only in response to a status request (`phases.ask`).
       */
      lamps: Type.Optional(recordOf(lampSchema)),
      sensors: Type.Optional(Type.Array(sensorName, { maxItems: REPORTED_SENSORS_MAX })),
      description: Type.Optional(descriptionStatusSchema),
    }),
  },
  /**
   * Reports to an observer when each of the node's signal groups is expected to start and end its
   * green.
   */
  'node.forecast': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      intersection: entityId,
      groups: Type.Array(groupForecastSchema, { maxItems: GROUPS_MAX }),
    }),
  },
  /**
   * An operator multicasts this message to acknowledge the alarms of one intersection, sensor or
   * node, which the `about` field identifies. Nodes that have a matching alarm respond with
   * `node.alarms`.
   */
  'node.acknowledge': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      about: entityId,
      alarm: Type.Optional(nameSchema),
      by: nameSchema,
      reply: addressSchema,
    }),
  },
  /** A node that lacks the log asks its peers for the agreed description of its intersection. */
  'startup.ask': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      intersection: entityId,
      nonce: Type.Optional(digest),
    }),
  },
  /** Response to `startup.ask`, with the description's digest and the overrides in the sender's log. */
  'startup.answer': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      node: nameSchema,
      digest: Type.Optional(digest),
      orders: Type.Optional(Type.Array(orderSchema, { maxItems: ORDERS_MAX })),
      records: Type.Optional(Type.Array(commandRecordSchema, { maxItems: 2 * ORDERS_MAX })),
      lastTerm: Type.Optional(count),
      lastIndex: Type.Optional(count),
      nonce: Type.Optional(digest),
      status: Type.Optional(nameSchema),
      hasLampOrder: Type.Optional(Type.Boolean()),
    }),
  },
  /** A node multicasts this message when it leaves the cluster gracefully. */
  'membership.goodbye': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      why: Type.Enum(['goodbye', 'refused']),
      endsCluster: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * Multicasts the full cluster configuration, so that a node with a different configuration can
   * report which keys differ.
   */
  'membership.contract': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, contract: contractSchema }),
  },
  /**
   * Checks for a duplicate node id. When a node receives an announcement of its own id from another
   * process, it sends this challenge to the address in the announcement.
   */
  'membership.challenge': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      store: nameSchema,
      reply: addressSchema,
      /**
       * How long the sender has been connected to a leader and to peers without interruption, in
       * milliseconds.
       */
      presentMs: Type.Optional(milliseconds),
    }),
  },
  /**
   * Notifies a node that the incarnation in its announcement (`announced`) is older than its newest
   * known incarnation (`known`).
   */
  'membership.life': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      peer: nameSchema,
      announced: count,
      known: count,
    }),
  },
  /**
   * Confirms that the sender is running, in response to a duplicate id check
   * (`membership.challenge`).
   */
  'membership.present': { scope: 'open', payload: Type.Object({ store: nameSchema }) },
  /**
   * Sent to the leader if the sender's membership list differs from the leader's. The sender splits
   * its list into buckets and includes one checksum per bucket.
   */
  'membership.compare': {
    scope: 'group',
    payload: Type.Object({
      prints: Type.Array(count, { minItems: VIEW_PARTS, maxItems: VIEW_PARTS }),
      reply: addressSchema,
    }),
  },
  /**
   * The leader's response to `membership.compare`. Each response lists the members of one
   * membership list bucket whose checksum differs.
   */
  'membership.view': {
    scope: 'group',
    payload: Type.Object({
      part: Type.Integer({ minimum: 0, maximum: VIEW_PARTS - 1 }),
      members: Type.Array(
        Type.Object({
          node: nameSchema,
          incarnation: count,
          store: nameSchema,
          ...addressFields,
        }),
        { maxItems: VIEW_MAX },
      ),
    }),
  },
  /** Multicast request for a promise to accept no lower ballot (Paxos, phase 1a). */
  'genesis.prepare': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, ballot: ballotSchema }),
  },
  /**
   * Multicasts the sender's highest promised ballot and its last accepted proposal (Paxos, phase
   * 1b). The same message is used to reject a lower ballot.
   */
  'genesis.promise': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      store: nameSchema,
      ballot: ballotSchema,
      accepted: Type.Optional(proposalSchema),
    }),
  },
  /** Multicast request to accept the proposed cluster (Paxos, phase 2a). */
  'genesis.propose': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, ...proposalFields }),
  },
  /**
   * Multicast confirmation that the sender has accepted the proposal of this ballot (Paxos, phase
   * 2b).
   */
  'genesis.accept': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, store: nameSchema, ballot: ballotSchema }),
  },
  /**
   * Multicast request to join another cluster, whose name is in the `wanted` field. The sender may
   * leave its current cluster once the leader of the other cluster responds.
   */
  'merge.ask': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      wanted: nameSchema,
      reply: addressSchema,
      store: Type.Optional(nameSchema),
      weight: Type.Optional(count),
      version: Type.Optional(stateTransferVersionSchema),
      isLeaderless: Type.Optional(Type.Boolean()),
      follows: Type.Optional(followsSchema),
    }),
  },
  /**
   * The leader requests a part of the state transfer of a node that has asked to join its cluster.
   */
  'merge.invite': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      store: nameSchema,
      reply: addressSchema,
      part: Type.Optional(count),
    }),
  },
  /** A part of the state transfer: values of the sender's registers, its roster and its history. */
  'merge.part': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      store: nameSchema,
      leader: addressSchema,
      reply: addressSchema,
      version: stateTransferVersionSchema,
      part: count,
      isLast: Type.Boolean(),
      isInherited: Type.Optional(Type.Boolean()),
      records: Type.Array(commandRecordSchema),
      roster: Type.Array(mergedMemberSchema, { maxItems: MEMBERS_MAX }),
      history: Type.Array(historyEntrySchema, { maxItems: HISTORY_MAX }),
      unverified,
      receivedAtMs,
    }),
  },
  /** The whole state transfer in one message, as release 0.3.0 sends and expects it. */
  'merge.offer': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      wanted: nameSchema,
      store: nameSchema,
      reply: addressSchema,
      version: stateTransferVersionSchema,
      state: stateSchema,
      countdowns: recordOf(count),
      unverified,
      receivedAtMs,
    }),
  },
  /** The leader cannot take over a state transfer, so the clusters stay apart. */
  'merge.refuse': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      reason: Type.String({ maxLength: 300 }),
      records: Type.Optional(Type.Array(commandRecordSchema)),
      unverified,
    }),
  },
  /**
   * Accepts a node's request to join this cluster (`merge.ask`). The leader sends this response,
   * and the message header contains the name of the cluster.
   */
  'merge.welcome': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      confirmed: Type.Optional(
        Type.Object({ version: stateTransferVersionSchema, index: count, term: count }),
      ),
    }),
  },
  /**
   * Heartbeat that includes the state of the sender's log. In a cluster of up to 16 nodes, every
   * node multicasts heartbeats. In a larger cluster, only the leader multicasts heartbeats, and
   * voters send their heartbeats to the leader. The leader's heartbeat also contains a checksum of
   * its membership list (`view`), which excludes the leader itself.
   */
  'detector.beat': {
    scope: 'group',
    payload: Type.Object({
      term: count,
      leader: Type.Optional(nameSchema),
      store: nameSchema,
      index: count,
      commit: count,
      view: Type.Optional(count),
      cannotWrite: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * Unicast heartbeat for clusters of more than 16 nodes. A node sends these heartbeats round-robin
   * to the peers that monitor it.
   */
  'detector.pulse': { scope: 'group', payload: Type.Object({}) },
  /**
   * Liveness probe (SWIM's ping). In an indirect probe, the `for` field identifies the node that
   * requested the probe.
   */
  'detector.probe': { scope: 'group', payload: Type.Object({ for: Type.Optional(nameSchema) }) },
  /**
   * Response to a liveness probe (SWIM's ack). The `for` field, which identifies the requester of
   * an indirect probe, is copied from the probe.
   */
  'detector.alive': {
    scope: 'group',
    payload: Type.Object({ for: Type.Optional(nameSchema), index: Type.Optional(count) }),
  },
  /** Request to probe `peer` on the sender's behalf (SWIM's ping-req). */
  'detector.ask': { scope: 'group', payload: Type.Object({ peer: nameSchema }) },
  /**
   * Response to `detector.ask`: this incarnation of `peer` responded to the probe (SWIM's indirect
   * ack).
   */
  'detector.vouch': {
    scope: 'group',
    payload: Type.Object({ peer: nameSchema, peerIncarnation: count }),
  },
  /**
   * Failure notice, multicast by a node that monitors `peer`: this incarnation of `peer` has failed
   * (SWIM's confirm message).
   */
  'detector.obituary': {
    scope: 'group',
    payload: Type.Object({ peer: nameSchema, peerIncarnation: count, reason: text }),
  },
  /**
   * Pre-vote request: checks whether the recipient would vote for the sender in `term`. A pre-vote
   * does not change the state of any node (Raft thesis, section 9.6).
   */
  'election.poll': { scope: 'group', payload: Type.Object({ term: count, ...logEnd }) },
  /** Pre-vote response. A rejection contains the term and index of the voter's last log entry. */
  'election.lean': {
    scope: 'group',
    payload: Type.Object({ term: count, store: nameSchema, granted: Type.Boolean(), ...logEnd }),
  },
  /** RequestVote: a candidate requests votes (Raft, section 5.2). */
  'election.claim': {
    scope: 'group',
    payload: Type.Object({ term: count, transfer: Type.Boolean(), ...logEnd }),
  },
  /** RequestVote response. A node grants at most one vote per term. */
  'election.vote': {
    scope: 'group',
    payload: Type.Object({ term: count, store: nameSchema, granted: Type.Boolean(), ...logEnd }),
  },
  /**
   * TimeoutNow: a leader that is shutting down instructs an up-to-date voter to start an election
   * immediately (Raft thesis, section 3.10).
   */
  'election.handover': { scope: 'group', payload: Type.Object({ term: count }) },
  /** AppendEntries: the leader's entries after (`prevIndex`, `prevTerm`), and its commit index. */
  'replica.prepare': {
    scope: 'group',
    payload: Type.Object({
      term: count,
      prevIndex: count,
      prevTerm: count,
      entries: Type.Array(entrySchema, { maxItems: PREPARE_ENTRIES_MAX }),
      commit: count,
      /**
       * Set if committed entries that give or end overrides are resent: the digests of the
       * overrides that are in force at the receiver's intersection at index `commit`.
       */
      ordersInForce: Type.Optional(Type.Array(digest, { maxItems: ORDERS_MAX })),
    }),
  },
  /** AppendEntries success: the follower has persisted the leader's log up to `index`. */
  'replica.ack': {
    scope: 'group',
    payload: Type.Object({ term: count, store: nameSchema, index: count }),
  },
  /**
   * AppendEntries failure: the follower needs the entries after `index`, the last index at which
   * its log may match the leader's.
   */
  'replica.nack': {
    scope: 'group',
    payload: Type.Object({
      term: count,
      index: count,
      /** Index of the last committed entry that the sender has but the leader lacks. */
      lost: Type.Optional(count),
      isMember: Type.Optional(Type.Boolean()),
    }),
  },
  /** Request from a lagging node for the snapshot at `index`, starting at character `offset`. */
  'replica.fetch': {
    scope: 'group',
    payload: Type.Object({ term: count, index: count, offset: count }),
  },
  /**
   * InstallSnapshot: one chunk of the snapshot at `index`, whose full length is `total` characters.
   */
  'replica.chunk': {
    scope: 'group',
    payload: Type.Object({
      term: count,
      index: count,
      indexTerm: count,
      offset: count,
      total: Type.Integer({ minimum: 0, maximum: SNAPSHOT_CHARS_MAX }),
      data: Type.String({ maxLength: CHUNK_CHARS_MAX }),
    }),
  },
  /** Request to the leader to append `command` to the log. */
  'replica.propose': { scope: 'group', payload: Type.Object({ ticket: count, command }) },
  /**
   * Response to `replica.propose`: the command was either appended at `index` or rejected for the
   * reasons in `problems`. If `transient` is true, a rejected command may be retried.
   */
  'replica.answer': {
    scope: 'group',
    payload: Type.Object({
      ticket: count,
      index: Type.Optional(count),
      problems: Type.Array(text, { maxItems: 100 }),
      transient: Type.Boolean(),
    }),
  },
  /**
   * The leader multicasts this message to request a read lease. Each request has its own sequence
   * number (`round`).
   */
  'lease.renew': { scope: 'group', payload: Type.Object({ term: count, round: count }) },
  /**
   * Grants the read lease that the leader requested with the sequence number `round`. A voter
   * grants the lease only if its term equals the leader's.
   */
  'lease.grant': {
    scope: 'group',
    payload: Type.Object({ term: count, round: count, store: nameSchema }),
  },
  /**
   * Requests the cluster time from the leader. `sentMs` is the sender's local time, which the
   * response echoes. The request also echoes the term and timestamp of the leader's previous
   * response, as proof that the sender was a cluster member at that time.
   */
  'timekeeper.ask': {
    scope: 'group',
    payload: Type.Object({
      sentMs: milliseconds,
      heard: Type.Optional(Type.Object({ term: count, groupMs: milliseconds })),
    }),
  },
  /**
   * Response to `timekeeper.ask`. The response contains the current cluster time and the
   * requester's incarnation (`life`).
   */
  'timekeeper.tell': {
    scope: 'group',
    payload: Type.Object({
      term: count,
      sentMs: milliseconds,
      groupMs: milliseconds,
      life: count,
    }),
  },
  /**
   * Reports to the leader which pedestrian calls are pending at a cabinet and whether the cabinet's
   * lamps are out of service. Only nodes at shared intersections send this report. The report
   * expires unless it is repeated.
   */
  'demand.tell': {
    scope: 'group',
    payload: Type.Object({
      intersection: Type.String({ maxLength: 200 }),
      calls: Type.Array(text, { maxItems: GROUPS_MAX }),
      isDark: Type.Boolean(),
    }),
  },
  /**
   * Reports the recent flow and green utilisation of each signal group of an intersection to the
   * leader. The measurements affect only signal plans, and a plan cannot change which signal groups
   * may be green together.
   */
  'arrivals.tell': { scope: 'group', payload: Type.Object(flowFields) },
  /**
   * Multicast forecast of the vehicles that are about to leave an intersection towards neighbouring
   * intersections. The forecast also lists the incoming links that are blocked by queue spillback,
   * identified by the neighbouring intersection.
   */
  'arrivals.forecast': {
    scope: 'group',
    payload: Type.Object({
      intersection: entityId,
      streets: Type.Array(
        Type.Object({
          to: entityId,
          departS: Type.Array(Type.Number({ minimum: 0, maximum: FORECAST_S_MAX }), {
            maxItems: DEPARTING_MAX,
          }),
        }),
        { maxItems: STREETS_MAX },
      ),
      full: Type.Array(entityId, { maxItems: STREETS_MAX }),
    }),
  },
  /**
   * An operator multicasts this message to request each node's control status and to subscribe to
   * status changes for `forMs` milliseconds.
   */
  'phases.ask': {
    scope: 'group',
    payload: Type.Object({
      reply: addressSchema,
      forMs: Type.Integer({ minimum: 0, maximum: SUBSCRIPTION_MS_MAX }),
      /**
       * If true, nodes also respond with their alarm list (`node.alarms`), even if the list is
       * empty.
       */
      alarms: Type.Optional(Type.Boolean()),
      /** If true, nodes also send `node.alarms` after each change, for `forMs` milliseconds. */
      alarmChanges: Type.Optional(Type.Boolean()),
      /** If true, the sender also subscribes to `node.forecast` for `forMs` milliseconds. */
      forecast: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * Reports the control status of an intersection. The `moment` field states what triggered the
   * report: a status request or a change of mode (`asked`), the application of a committed plan or
   * call (`taken`), or the resulting start of a green (`lit`).
   */
  'phases.tell': {
    scope: 'group',
    payload: Type.Object({
      intersection: Type.String({ maxLength: 200 }),
      moment: Type.Enum(['asked', 'taken', 'lit']),
      mode: text,
      reason: Type.Optional(text),
      stage: Type.Optional(text),
      plan: Type.Optional(nameSchema),
      call: Type.Optional(nameSchema),
    }),
  },
} as const;

const peer = nameSchema;
const reason = text;

/**
 * Local events, which a machine or an I/O actor emits. The bus delivers each event to every machine
 * of the node that handles its type.
 */
export const facts = {
  /**
   * The transport is listening at this address. The port number may be higher than the configured
   * port if that port was in use.
   */
  'wire.opened': Type.Object(addressFields),
  /**
   * The connection to a peer was `reset` or `refused`, the peer was `unreachable`, or the send
   * queue was full (`overflow`).
   */
  'wire.lost': Type.Object({
    peer,
    why: Type.Enum(['reset', 'refused', 'unreachable', 'overflow']),
  }),
  /** An incoming message was rejected. `code` is the kind of rejection, as counted in the metrics. */
  'wire.refused': Type.Object({ reason, code: Type.Optional(text), peer: Type.Optional(text) }),
  /**
   * A message was sent. `counter` is the sequence number of the message within the node's current
   * incarnation.
   */
  'wire.said': Type.Object({ message: text, to: text, counter: count, bytes: count }),
  /** A duplicate message was received and dropped. */
  'wire.repeated': Type.Object({
    message: text,
    peer,
    peerIncarnation: count,
    counter: count,
    bytes: count,
  }),
  /** This process has learned or stored key records, or has generated its key. */
  'wire.keysChanged': Type.Object({ status: keyStatusSchema }),
  /** The lamp driver has stored the key records with this digest. */
  'lamps.keysStored': Type.Object({ digest: hashSchema }),
  /** The process at this address has other key records, so the network actor fetches from it. */
  'keys.differ': Type.Object(addressFields),
  /** A message from this host was signed with the revoked key of `name`. */
  'wire.revokedKeyUsed': Type.Object({ name: text, host: text }),
  /** The write batch with this request id (`ticket`) is durable. */
  'storage.written': Type.Object({ owner: text, ticket: count }),
  /** The store has failed or hangs, so this node can neither vote nor acknowledge entries. */
  'storage.stalled': Type.Object({ reason }),
  /** A store that hung has completed a write. */
  'storage.resumed': Type.Object({}),
  /** A timer set with `clock.wake` has fired. */
  'clock.due': Type.Object({ id: text, atMs: milliseconds }),
  /**
   * The time of day in the district's time zone, in minutes since midnight. Response to
   * `clock.ask`.
   */
  'clock.told': Type.Object({
    minute: Type.Integer({ minimum: 0, maximum: 1439 }),
    today: Type.Optional(Type.Array(text)),
    yesterday: Type.Optional(Type.Array(text)),
    /** The time on which most hosts agree, in milliseconds since the Unix epoch. */
    wallMs: Type.Optional(Type.Number()),
    /** True if the time is the host's own, because no majority of the clocks has confirmed one. */
    isUnconfirmed: Type.Optional(Type.Boolean()),
  }),
  /**
   * A starting node may now command its lamps. `isCurrent` is false if it did not get the current
   * operator overrides from a leader, and relies on those in its store.
   */
  'orders.checked': Type.Object({ isCurrent: Type.Boolean() }),
  /**
   * The time of day disagrees with the measured duration of the overrides in `orders`. An empty
   * list means that the doubt has ended.
   */
  'orders.doubted': Type.Object({ orders: Type.Array(orderSchema) }),
  /**
   * The operator overrides at this node's intersection have changed. The `orders` field lists the
   * active overrides.
   */
  'orders.changed': Type.Object({ orders: Type.Array(orderSchema) }),
  /** The lamp driver reported the current lamp states. */
  'lamps.shown': Type.Object({ lamps: recordOf(lampSchema) }),
  /**
   * The lamp driver rejected a lamp sequence, or refused to accept this node as a controller.
   * `code` is set if the driver is latched in flashing mode after a fault.
   */
  'lamps.refused': Type.Object({ reason, code: Type.Optional(Type.Enum(['latched'])) }),
  /**
   * The lamp driver accepted the lamp sequence with this request id (`ticket`). An accepted
   * sequence replaces all earlier sequences.
   */
  'lamps.accepted': Type.Object({ ticket: count }),
  /** The lamp driver is to report its recent and scheduled lamp states. */
  'lamps.scheduleRequested': Type.Object({}),
  /**
   * The lamp driver's recent and scheduled lamp states, on the node's clock. `schedule` is absent
   * if the driver cannot report them, or if the node must start with the start-up all-red.
   */
  'lamps.scheduleReported': Type.Object({ schedule: Type.Optional(driverScheduleSchema) }),
  /** The lamp driver is to arm this fallback cycle, or to withdraw its cycle if `cycle` is absent. */
  'fallback.requested': Type.Object({ cycle: Type.Optional(fallbackCycleSchema) }),
  /** The lamp driver has accepted the fallback cycle, unless `reason` says why it has none. */
  'fallback.checked': Type.Object({ reason: Type.Optional(reason) }),
  /**
   * The lamp driver is connected. `boundMs` is the maximum error of the node's estimate of the
   * driver's clock. The event is emitted again whenever `boundMs` changes.
   * `canOverride` is false if the driver cannot carry out flash and dark orders.
   */
  'lamps.ready': Type.Object({
    boundMs: Type.Optional(milliseconds),
    canOverride: Type.Optional(Type.Boolean()),
  }),
  /**
   * The connection to the lamp driver was lost. `code` is set if the driver is reachable but its
   * intersection configuration differs from the node's.
   */
  'lamps.lost': Type.Object({
    reason,
    code: Type.Optional(Type.Enum(['descriptionMismatch', 'missingFeatures'])),
  }),
  /** The lamp driver rejects this node because it has accepted a newer incarnation (`by`). */
  'lamps.outlived': Type.Object({ by: count }),
  /**
   * A cabinet input changed: either a preemption input (such as a fire station's) or a pedestrian
   * call. Pedestrian detectors also place their calls with this event.
   */
  'lamps.input': Type.Object({
    input: Type.Enum(['preempt', 'call']),
    group: text,
    active: Type.Boolean(),
  }),
  /** The readings of all sensors of the intersection for one sampling interval. */
  'sensors.read': Type.Object(sensorFrameFields),
  /**
   * A sensor has failed: it reports no activity (`noActivity`), permanent occupancy (`maxPresence`)
   * or implausible counts (`erraticCounts`). The signal groups that serve the sensor's lanes are
   * placed on recall until the sensor recovers. `reason` is the cause that its source reported.
   */
  'sensors.failed': Type.Object({
    sensor: text,
    fault: Type.Enum(SENSOR_FAULTS),
    reason: Type.Optional(reason),
    groups: Type.Array(text),
  }),
  /** A failed sensor has recovered. */
  'sensors.restored': Type.Object({ sensor: text }),
  /**
   * The traffic estimate for this intersection, derived from its sensors.
   *
   * - `lanes`: the vehicles on each lane, from the stop line upstream. Each has its earliest
   *   arrival time at the stop line, its waiting time, and the signal groups that can serve it (any
   *   one suffices). The pedestrians at a crossing form a separate lane with one entry.
   * - `coming`: vehicles that are approaching from neighbours but are not yet within sensor range.
   * - `flows`: the recent flow of each signal group, in vehicles per second.
   * - `inside`: the number of vehicles inside the intersection.
   * - `stuck`: signal groups whose first vehicle does not move on green.
   * - `barred`: signal groups whose first vehicle does not move on a permissive green.
   * - `overdue`: signal groups that must be served next, most urgent first.
   */
  'arrivals.expected': Type.Object({
    sensing: Type.Enum(SENSING),
    stepS: Type.Number(),
    lanes: expectedLanes,
    coming: Type.Optional(expectedLanes),
    /** The stage that an external controller has requested in the sensor frame. */
    requestedStage: Type.Optional(text),
    /** True if the sensors detect few of the vehicles, or none. `detection` has the details. */
    isUnreliable: Type.Optional(Type.Boolean()),
    detection: Type.Optional(
      Type.Object({
        /** How many of the vehicles the sensors detect. */
        level: Type.Enum(['unproven', 'complete', 'partial', 'poor']),
        /** True if no approach has reported a vehicle for minutes. */
        isSilent: Type.Boolean(),
        /** True if a recent queue was much longer than the program serves in a cycle. */
        isOverloaded: Type.Boolean(),
      }),
    ),
    /** Time since the last vehicle, for each stop-line loop whose lanes have no advance loop. */
    gaps: Type.Optional(Type.Array(Type.Object({ groups: Type.Array(text), gapS: Type.Number() }))),
    /** Accepted for compatibility, and ignored. */
    discharging: Type.Optional(Type.Array(text)),
    /** The time until each waiting signal group is `overdue`, earliest first. */
    due: Type.Optional(Type.Array(Type.Object({ group: text, inS: Type.Number() }))),
    /** The signal groups that lead only into full links. */
    spillback: Type.Optional(Type.Array(text)),
    /** Accepted for compatibility, and ignored. */
    competing: Type.Optional(Type.Array(text)),
    flows: Type.Array(Type.Object({ group: text, perS: Type.Number() })),
    inside: count,
    /** The signal groups that the vehicles `inside` may belong to. Absent if that is unknown. */
    insideGroups: Type.Optional(Type.Array(text)),
    stuck: Type.Array(text),
    barred: Type.Array(text),
    overdue: Type.Array(text),
  }),
  /**
   * The leader's own sensors have measured new traffic flows. Only the leader emits this event. Its
   * fields are the same as in the flow reports that followers send (`arrivals.tell`).
   */
  'arrivals.counted': Type.Object(flowFields),
  /** Sensor readings are absent or have stopped, so no traffic estimate is available. */
  'arrivals.lost': Type.Object({ reason }),
  /** An operator requested that this node stop. */
  'node.stopping': Type.Object({}),
  /**
   * An announcement was received from a node that belongs to this district and has a compatible
   * cluster configuration. The announcing node may be in a different cluster. An observer is
   * reported without a cluster and a leader.
   */
  'membership.sighted': Type.Object({
    peer,
    store: nameSchema,
    group: Type.String(),
    phase: text,
    leader: Type.Optional(nameSchema),
    isRetired: Type.Optional(Type.Boolean()),
    ...addressFields,
  }),
  /**
   * Peers have seen a newer incarnation (`by`) of this node, and no other running node has its id.
   * The node must restart with an incarnation above `by`. `outbids` counts such restarts in
   * succession, including this one.
   */
  'membership.outlived': Type.Object({ by: count, outbids: Type.Optional(count) }),
  /**
   * The duplicate id check found no other node with this id, so the node may participate in the
   * cluster.
   */
  'membership.settled': Type.Object({}),
  /** A peer was added to this node's membership list. */
  'membership.joined': Type.Object({
    peer,
    peerIncarnation: count,
    store: nameSchema,
    ...addressFields,
  }),
  /** A peer was removed from this node's membership list. */
  'membership.left': Type.Object({
    peer,
    how: Type.Enum(['goodbye', 'failed', 'refused', 'restarted']),
    reason,
  }),
  /**
   * A peer in this node's membership list is missing from the leader's list, and may have failed.
   */
  'membership.doubted': Type.Object({ peer }),
  /**
   * A peer was rejected because its cluster configuration, protocol version or intersection
   * description is incompatible. `code` is set if the cluster configurations differ.
   */
  'membership.refused': Type.Object({
    peer,
    reason,
    code: Type.Optional(Type.Enum(['contractMismatch'])),
  }),
  /** Another node has this node's id. */
  'membership.duplicate': Type.Object({ reason }),
  /**
   * This node has joined a cluster. The event contains the cluster name (`group`) and, if known,
   * the cluster's initial voters (`voters`).
   */
  'genesis.formed': Type.Object({
    group: nameSchema,
    voters: Type.Optional(Type.Array(voterSchema)),
  }),
  /**
   * This node has left its cluster to join another one. The event contains the name of the new
   * cluster (`group`). The node must now restart and reload its store. A sole voter whose log has
   * forked also emits this event, with the new name of its own cluster.
   */
  'merge.yielded': Type.Object({ group: nameSchema }),
  /** This node stays apart from the cluster `group`, because moving would discard commands. */
  'merge.blocked': Type.Object({ group: nameSchema, reason }),
  /** Another cluster, or the revocation of its key, says that this node is retired. It shows no green. */
  'merge.retired': Type.Object({}),
  /** The cluster from which this node stayed apart is no longer announced. */
  'merge.unblocked': Type.Object({}),
  /**
   * The cluster configuration has changed. `timing` contains the timing parameters that are now in
   * effect. Peers with an earlier (`former`) or pending (`next`) configuration are also accepted.
   * `changes` lists the timing keys that changed, and is empty if only the set of accepted
   * configurations changed.
   */
  'contract.changed': Type.Object({
    timing: timingSchema,
    former: Type.Array(timingSchema),
    next: Type.Optional(timingSchema),
    changes: Type.Array(text),
  }),
  /** The node and its intersection are registered in the replicated state. */
  'enrolment.enrolled': Type.Object({}),
  /** The leader rejected the description of this node's intersection. */
  'enrolment.refused': Type.Object({ reason }),
  /** An intersection was changed, and the node now uses the plans in its current district file. */
  'enrolment.replanned': Type.Object({ plans: Type.Array(configuredPlanSchema) }),
  /** Whether the description that the node runs may show green. Emitted again when that changes. */
  'description.checked': Type.Object({ allowsGreen: Type.Boolean() }),
  /** The file was compared with the agreed description. `reason` is set if they differ. */
  'description.compared': Type.Object({ reason: Type.Optional(reason) }),
  /** The node must restart to run another description of its intersection. */
  'description.outdated': Type.Object({}),
  /** The district file was replaced, and has this description of the node's intersection. */
  'node.fileChanged': Type.Object({ intersection: intersectionSchema }),
  /** A technician at the cabinet has accepted that an order may be lost. */
  'node.lossAccepted': Type.Object({}),
  /** A starting node still shows no green, because it cannot compare its file with the district. */
  'startup.held': Type.Object({}),
  /** The node has started with this start-up status, or has changed to it. */
  'startup.changed': Type.Object({ status: text }),
  /**
   * Whether a flash or dark override is in force that a cabinet without the district's log found
   * and could not verify.
   */
  'verifier.changed': Type.Object({ hasUnverifiedOrder: Type.Boolean() }),
  /** A node with an empty store cannot accept the key of a peer, which is named or is an address. */
  'wire.keyRejected': Type.Object({ peer: text }),
  /**
   * The committed entries up to `index` are arriving late. `orders` has the digests of the
   * overrides that are in force at this node's intersection after them.
   */
  'replica.behind': Type.Object({ index: count, term: count, orders: Type.Array(digest) }),
  /**
   * What peers have reported from logs that this node has not applied: the overrides of its
   * intersection, and whether one of them has another description.
   */
  'startup.supplied': Type.Object({
    orders: Type.Array(orderSchema),
    isContradicted: Type.Boolean(),
  }),
  /** Whether the connected lamp driver has another description and could load the node's. */
  'lamps.compared': Type.Object({ needsReload: Type.Boolean() }),
  /** A lamp driver that has another description is to load the node's. */
  'reload.requested': Type.Object({}),
  /**
   * The failure detector suspects that a peer has failed. `code` says why, and `silenceMs` for how
   * long the peer's heartbeats have been missing.
   */
  'detector.suspected': Type.Object({
    peer,
    reason,
    phi: Type.Number(),
    code: Type.Optional(suspicionCodeSchema),
    silenceMs: Type.Optional(count),
  }),
  /** A message was received from a suspected peer, so the suspicion is cleared. */
  'detector.cleared': Type.Object({ peer }),
  /** The failure detector has declared a peer failed. */
  'detector.failed': Type.Object({ peer, reason }),
  /** The store of `peer`, which may be this node, has stopped or resumed writing. */
  'detector.storeChanged': Type.Object({ peer, store: nameSchema, canWrite: Type.Boolean() }),
  /** The node has advanced to a new term. */
  'election.advanced': Type.Object({ term: count }),
  /** `leader` was elected leader in `term`. */
  'election.elected': Type.Object({ leader: nameSchema, term: count }),
  /** The leader of `term` is unreachable or has stepped down. `code` says why. */
  'election.lost': Type.Object({ term: count, reason, code: Type.Optional(leaderLossCodeSchema) }),
  /**
   * The log has changed, and its last entry now has the given `index` and `term`. The log is known
   * to match the leader's log up to the index in `matched`. `hasUnflushed` is true while further
   * entries wait for the leader's disk.
   */
  'replica.appended': Type.Object({
    index: count,
    term: count,
    matched: count,
    commit: count,
    hasUnflushed: Type.Optional(Type.Boolean()),
  }),
  /**
   * The set of voters has changed. The new set (`voters`) takes effect as soon as its entry is
   * appended to the log. `former` lists the previous voters until that entry is known to be
   * committed.
   */
  'replica.configured': Type.Object({
    voters: Type.Array(voterSchema),
    former: Type.Optional(Type.Array(voterSchema)),
    index: count,
  }),
  /** The log entry at `index` is committed. */
  'replica.committed': Type.Object({ index: count, term: count, command }),
  /**
   * The leader rejected a peer's command, or a follower a faulty leader's entries. If `code` is set,
   * this event has a different meaning: committed log entries have been lost.
   */
  'replica.refused': Type.Object({
    peer,
    reason,
    code: Type.Optional(Type.Enum(['entriesLost'])),
  }),
  /** This node does not follow these `leaders`, because they lack committed entries. */
  'replica.diverged': Type.Object({ leaders: Type.Array(nameSchema) }),
  /** This node is the only voter in its log, but other nodes of the cluster have another log. */
  'replica.forked': Type.Object({}),
  /**
   * The leader is shutting down and accepts no more commands. The event lists the voters whose logs
   * are fully up to date (`holders`). A leader that is retired or cannot write lists the voters
   * that may succeed it.
   */
  'replica.drained': Type.Object({ holders: Type.Array(nameSchema) }),
  /**
   * The replicated state was replaced by a snapshot. Data derived from earlier commits is no longer
   * valid.
   */
  'replica.restored': Type.Object({ index: count, term: count, state: stateSchema }),
  /** Response to the `replica.request` with the same request id (`ticket`). */
  'replica.answered': Type.Object({
    owner: text,
    ticket: count,
    index: Type.Optional(count),
    problems: Type.Array(text),
    transient: Type.Boolean(),
  }),
  /**
   * Response to the read request (`lease.ask`) with the same request id (`ticket`). All log entries
   * up to `index` are committed and applied.
   */
  'lease.answered': Type.Object({
    owner: text,
    ticket: count,
    index: Type.Optional(count),
    problems: Type.Array(text),
    transient: Type.Boolean(),
  }),
  /** The monotonic clock paused or jumped by approximately `byMs` milliseconds. */
  'clock.jumped': Type.Object({ byMs: milliseconds }),
  /**
   * The leader has evidence that `peer` was still a member of this cluster at time `sinceMs`. The
   * time is measured on the clock of the leader of `term`. Only the leader emits this event.
   */
  'timekeeper.present': Type.Object({ peer, term: count, sinceMs: milliseconds }),
  /**
   * The leader's clock has become the cluster's time base for `term`: cluster time is the leader's
   * local time plus `offsetMs`. `related` lists earlier terms, newest first, each with the maximum
   * difference between that term's time base and the new one. Only the leader emits this event.
   */
  'timekeeper.kept': Type.Object({
    term: count,
    offsetMs: milliseconds,
    related: Type.Array(Type.Object({ term: count, boundMs: milliseconds })),
  }),
  /** The node's estimate of the cluster time is no longer valid. */
  'timekeeper.voided': Type.Object({ reason }),
  /** This leader cannot commit entries, and must step down. */
  'progress.stalled': Type.Object({ reason }),
  /** This leader receives a peer's heartbeats, but cannot exchange TCP messages with it. */
  'progress.unreachable': Type.Object({ peer, reason }),
  /** An unreachable peer has responded or left, or this node no longer leads. */
  'progress.cleared': Type.Object({ peer }),
  /**
   * All right-of-way leases that this node may have held in a previous cluster have expired. The
   * node may now confirm its membership to the current leader and use the leases that this leader
   * grants.
   */
  'holder.settled': Type.Object({}),
  /** The log contains a newer incarnation (`by`) of this node. */
  'holder.outlived': Type.Object({ by: count }),
  /**
   * The node's mode at its shared intersection has changed. In `settling` mode, the node waits
   * until its right-of-way leases from a previous cluster have expired. In `entering` mode, the
   * node registers itself in the replicated log. In `following` mode, the node shows green as
   * allowed by the leases that the leader grants.
   */
  'holder.changed': Type.Object({ mode: text }),
  /**
   * The pedestrian calls at this node's cabinet have changed, or its lamps have become available or
   * unavailable. The event has the same fields as the report to the leader (`demand.tell`).
   */
  'demand.changed': Type.Object({
    intersection: text,
    calls: Type.Array(text),
    isDark: Type.Boolean(),
  }),
  /**
   * The node has estimated the cluster time as its own clock plus `offsetMs`, with an error of at
   * most `boundMs`. If `isOwn` is true, this node's clock defines the cluster time, so the estimate
   * does not drift.
   */
  'timekeeper.synced': Type.Object({
    offsetMs: milliseconds,
    boundMs: milliseconds,
    term: count,
    isOwn: Type.Boolean(),
  }),
  /**
   * A stage turned green. `plan` and `call` identify the signal plan or the call that the stage
   * serves, if any. `mode` is `adaptive` or `actuated` (timed by sensors), `coordinated` (timed by
   * the plan), `fixed` (timed by the plan, without clock synchronisation), `free` (no plan) or
   * `preempted`. `endedBy` is `maxOut` if a vehicle green of the previous stage maxed out, and
   * `gapOut` if all that ended gapped out. `activity` lines have each signal group's reason.
   */
  'phases.changed': Type.Object({
    stage: text,
    mode: text,
    greenS: Type.Number(),
    plan: Type.Optional(text),
    call: Type.Optional(text),
    endedBy: Type.Optional(Type.Enum(['gapOut', 'maxOut'])),
  }),
  /** The lamp driver has ended these greens as the controller decided. */
  'phases.terminated': Type.Object({
    intersection: text,
    terminations: Type.Array(terminationSchema),
  }),
  /**
   * For several minutes, queues were much longer than adaptive control predicted. The intersection
   * falls back to its imported fixed-time program for `forS` seconds.
   */
  'phases.doubted': Type.Object({ forS: Type.Number() }),
  /** A condition on which the control mode depends has changed. */
  'phases.assessed': Type.Object({
    /** The best mode that the district file allows. */
    control: Type.Enum([...CONTROLS, 'shared']),
    lampControl: Type.Enum(['waiting', 'starting', 'running', 'rejected', 'lost', 'released']),
    orderedLamps: Type.Enum(['none', 'amber', 'dark']),
    hasFixedOrder: Type.Boolean(),
    call: Type.Enum(['none', 'manual', 'preemption']),
    isCallServed: Type.Boolean(),
    detection: Type.Enum([
      'absent',
      'lost',
      'good',
      'external',
      'noDetections',
      'lowDetectionRate',
    ]),
    hasMispredicted: Type.Boolean(),
    hasProgram: Type.Boolean(),
    hasPlan: Type.Boolean(),
    isSynced: Type.Boolean(),
    /** True if no plan changes the timetable of a fixed-time program, or an actuated program. */
    keepsTimetable: Type.Boolean(),
    keepsActuation: Type.Boolean(),
  }),
  /**
   * The control mode or its reason has changed. `reason` says why the intersection is not under
   * adaptive control, whatever `mode` says. It is absent while adaptive control runs.
   */
  'mode.changed': modeReportSchema,
} as const;

export type MessageType = keyof typeof messages;
export type FactType = keyof typeof facts;
type Payloads = { [K in MessageType]: Static<(typeof messages)[K]['payload']> };

/**
 * A message between nodes, as a machine sends it: the `type` and the payload fields in one flat
 * object, without the header.
 */
export type Message = { [K in MessageType]: { type: K } & Payloads[K] }[MessageType];
/**
 * A received message, as delivered to a state machine. It includes the sender's id, cluster and
 * incarnation, and the arrival time. The sequence number (`counter`) is used only for the journal.
 */
export type InboundMessage<M extends Message = Message> = M & {
  from: string;
  group: string;
  incarnation: number;
  counter?: number;
  bytes: number;
  at: number;
};
/**
 * Extra fields of local events that are passed only between the machines of a node. Journals and
 * inspectors omit these fields (see `withoutState`), because they are very large.
 */
interface InternalFields {
  /**
   * The replicated state after the log entry was applied. The event includes the state so that no
   * machine other than `replica` has to apply commands.
   */
  'replica.committed': { state?: State };
}
type InternalFieldsOf<K> = K extends keyof InternalFields ? InternalFields[K] : unknown;
/**
 * A local event, as emitted by a machine or an I/O actor. Local events never leave the node.
 * `docs/reference/journal.md` describes the local events that are written to the journal.
 */
export type Fact = {
  [K in FactType]: { type: K } & Static<(typeof facts)[K]> & InternalFieldsOf<K>;
}[FactType];
/**
 * Returns a copy of the event without the replicated state that is attached to it. Journals and
 * inspectors use this smaller copy.
 */
export const withoutState = <E extends { readonly type: string }>(event: E): E => {
  if (event.type !== 'replica.committed') return event;
  const { state: _, ...rest } = event as E & { state?: unknown };
  return rest as unknown as E;
};
/**
 * An event with the timestamp that the bus adds from the node's monotonic clock, in milliseconds.
 */
export type Stamped<E> = E & { at: number };

/**
 * Request to send a message to all nodes, to a peer by id, or to the address of a node that is not
 * yet known.
 */
export type Send<M extends Message = Message> = {
  type: 'wire.send';
  to: string | { host: string; port: number };
  message: M;
  /** Why the message refuses a vote or pre-vote. It is journaled, but not sent. */
  refusal?: VoteRefusalCode;
};
/** The broadcast recipient id, which addresses all nodes. A node must not use it as its own id. */
export const ALL = '*';

/**
 * Request for a durable write. The response is `storage.written` with the same `owner` and request
 * id (`ticket`).
 */
export type Write = {
  type: 'storage.write';
  owner: string;
  ticket: number;
  puts: { key: string; value: unknown }[];
  /**
   * A range of keys to delete before the batch's new values (`puts`) are written. The range
   * includes `from` and excludes `until`.
   */
  removes: { from: string; until: string }[];
};
/**
 * Request to clear the store, assign it a new id and write the given key-value pairs (`puts`), as
 * one atomic and durable operation. The response is `storage.written`. Afterwards, the node
 * performs no more writes and sends no more messages until it restarts.
 */
export type Reset = {
  type: 'storage.reset';
  owner: string;
  ticket: number;
  puts: { key: string; value: unknown }[];
};
/**
 * Sets a timer that emits `clock.due` when the node's clock reaches `atMs`. A later request with
 * the same id replaces the timer.
 */
export type WakeRequest = { type: 'clock.wake'; id: string; atMs: number };
/** Request for the time of day. The response is `clock.told`. */
export type TimeOfDayRequest = { type: 'clock.ask' };
/**
 * Request to the lamp driver to execute a schedule of lamp states for each signal group. Timestamps
 * refer to the node's clock.
 */
export type ShowLampsRequest = {
  type: 'lamps.show';
  /** Request id, which `lamps.accepted` echoes. */
  ticket?: number;
  /**
   * Maximum permitted error of the node's estimate of the lamp driver's clock. If the estimate is
   * less accurate than this, the lamp sequence is not sent, and a `lamps.ready` event reports the
   * current error bound.
   */
  boundMs?: number;
  notAfterMs: number;
  timelines: Record<string, { lamp: Static<typeof lampSchema>; untilMs: number }[]>;
  /**
   * An operator override that replaces the scheduled lamp states. The lamp driver terminates all
   * greens, then flashes the lamps or switches them off. The override lasts until `untilMs` or
   * until the next lamp command.
   */
  flash?: Flash;
  /** The way from the end of this sequence into the fallback cycle. */
  bridge?: Bridge;
  /** True if the sequence continues from the driver's schedule, and so replaces a fallback cycle. */
  resumes?: boolean;
};
export interface Flash {
  /**
   * The lamp state during an operator override. The value `red` means flashing red, which is shown
   * until all other cabinets of a shared intersection have stopped their normal signal cycle.
   */
  lamps: 'amber' | 'dark' | 'red';
  untilMs: number;
}
/** Request to the replica to append `command` to the log. The response is `replica.answered`. */
export type AppendRequest = {
  type: 'replica.request';
  owner: string;
  ticket: number;
  command: Command;
};
/**
 * Request to read the committed state without appending a log entry. The response is
 * `lease.answered`.
 */
export type LeaseReadRequest = { type: 'lease.ask'; owner: string; ticket: number };
/** Request to the lamp driver client to disconnect gracefully. */
export type LeaveLampsRequest = { type: 'lamps.leave' };
export type Request =
  | Send
  | Write
  | Reset
  | WakeRequest
  | TimeOfDayRequest
  | ShowLampsRequest
  | AppendRequest
  | LeaseReadRequest
  | LeaveLampsRequest;

const requests: Record<Request['type'], true> = {
  'wire.send': true,
  'storage.write': true,
  'storage.reset': true,
  'clock.wake': true,
  'clock.ask': true,
  'lamps.show': true,
  'lamps.leave': true,
  'replica.request': true,
  'lease.ask': true,
};
/** Returns true if the event type is a request, and false for messages and local events. */
export const isRequest = (type: string): boolean => Object.hasOwn(requests, type);

/**
 * Any event on a node's event bus: a received message, a local event or a request. `at` is its time
 * on the node's monotonic clock, in milliseconds.
 */
export type BusEvent = InboundMessage | Stamped<Fact> | Stamped<Request>;
/** The members of the event union `E` that have the given type. */
export type Only<E extends { type: string }, Type extends E['type']> = Extract<E, { type: Type }>;
/** A received message of the given type. */
export type InboundMessageOf<K extends MessageType> = InboundMessage<Only<Message, K>>;
/** A timestamped local event of the given type. */
export type FactOf<K extends FactType> = Stamped<Only<Fact, K>>;
/** Any event that a machine may emit: a local event or a request. */
export type Emitted = Fact | Request;
