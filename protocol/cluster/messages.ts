/**
 * Defines the messages that travel between nodes, and their size limits. Each schema provides both
 * runtime validation and the TypeScript type. `message-table.ts` documents the sender, the
 * recipient, the trigger and each field; the compiler requires an entry there.
 */

import { ALARMS_MAX, alarmSchema, ENDED_ALARMS_MAX, endedAlarmSchema } from '../alarms.ts';
import { lampSchema } from '../cabinet/lamp.ts';
import { modeReportSchema } from '../control-mode.ts';
import { GROUPS_MAX } from '../district/district.ts';
import { scheduleStatusSchema } from '../district/schedule-status.ts';
import { discoverySchema, timingSchema } from '../district/timing.ts';
import { quorumStatusSchema } from '../quorum-status.ts';
import { retimingExclusionsSchema } from '../retiming-exclusion.ts';
import { recordOf, type Static, Type } from '../schema.ts';
import { groupForecastSchema } from '../signal-forecast.ts';
import { HISTORY_MAX, historyEntrySchema } from './audit.ts';
import { CALLS_MAX, callKindSchema, callStatusSchema } from './calls.ts';
import {
  addressFields,
  command,
  count,
  digest,
  entityId,
  flowFields,
  milliseconds,
  text,
} from './event-fields.ts';
import { descriptionStatusSchema } from './intersection-change.ts';
import { hashSchema, keyStatusSchema, RECORD_CHARS_MAX, RECORDS_MAX } from './key-records.ts';
import {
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
import { ORDERS_MAX, orderSchema } from './operator-orders.ts';
import { commandRecordSchema } from './registers.ts';
import { localClockSchema, timeBaseStatusSchema } from './time-base.ts';
import { FORMER_CONTRACTS_MAX } from './timing-change.ts';

const addressSchema = Type.Object(addressFields);
export const contractSchema = Type.Object({ timing: timingSchema, discovery: discoverySchema });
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
/** Maximum number of senders that one `wire.challenge` names. */
export const CHALLENGED_MAX = 8;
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

/**
 * Limit on both the number of sensors in a node's status report and the length of each sensor name.
 */
export const REPORTED_SENSORS_MAX = 500;
export const SENSOR_CHARS_MAX = 210;
const sensorName = Type.String({ maxLength: SENSOR_CHARS_MAX });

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
export const DEPARTING_MAX = 64;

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
    payload: Type.Object({
      district: nameSchema,
      nonce: nonceSchema,
      of: Type.Optional(Type.Array(nameSchema, { maxItems: CHALLENGED_MAX })),
    }),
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
      calls: Type.Optional(Type.Array(callStatusSchema, { maxItems: CALLS_MAX })),
      notRetimed: Type.Optional(retimingExclusionsSchema),
      schedule: Type.Optional(scheduleStatusSchema),
      quorum: Type.Optional(quorumStatusSchema),
      control: Type.Optional(modeReportSchema),
      preemption: Type.Optional(
        Type.Object({ id: Type.String({ maxLength: 210 }), group: entityId }),
      ),
      /** The start-up status. Later releases may add values. */
      startup: Type.Optional(nameSchema),
      wallMs: Type.Optional(milliseconds),
      timeBase: Type.Optional(timeBaseStatusSchema),
      /**
       * The current lamp states and the names of the sensors that have sent readings. Both fields
       * are included only in response to a status request (`phases.ask`).
       */
      lamps: Type.Optional(recordOf(lampSchema)),
      sensors: Type.Optional(Type.Array(sensorName, { maxItems: REPORTED_SENSORS_MAX })),
      description: Type.Optional(descriptionStatusSchema),
    }),
  },
  /** One chunk of a node's replicated state, for an operator command that finds no leader. */
  'node.state': {
    scope: 'group',
    payload: Type.Object({
      offset: count,
      total: Type.Integer({ minimum: 0, maximum: SNAPSHOT_CHARS_MAX }),
      data: Type.String({ maxLength: CHUNK_CHARS_MAX }),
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
      storedVoters: Type.Optional(Type.Array(nameSchema, { maxItems: VOTERS_MAX + 1 })),
      voterCount: Type.Optional(count),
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
  'detector.probe': {
    scope: 'group',
    payload: Type.Object({
      for: Type.Optional(nameSchema),
      wantsBeat: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * Response to a liveness probe (SWIM's ack). The `for` field, which identifies the requester of
   * an indirect probe, is copied from the probe.
   */
  'detector.alive': {
    scope: 'group',
    payload: Type.Object({
      for: Type.Optional(nameSchema),
      index: Type.Optional(count),
      hasSentBeat: Type.Optional(Type.Boolean()),
    }),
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
      hasMore: Type.Optional(Type.Boolean()),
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
    payload: Type.Object({ term: count, index: count, offset: count, chars: Type.Optional(count) }),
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
  'replica.propose': {
    scope: 'group',
    payload: Type.Object({ ticket: count, command, commit: Type.Optional(count) }),
  },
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
      code: Type.Optional(nameSchema),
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
      host: Type.Optional(localClockSchema),
      local: Type.Optional(localClockSchema),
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
      local: Type.Optional(localClockSchema),
      isConfirmed: Type.Optional(Type.Boolean()),
    }),
  },
  /** Asks for the remaining time of the preemption and priority calls. */
  'calls.ask': { scope: 'group', payload: Type.Object({ sentMs: milliseconds }) },
  /** Response to `calls.ask`: the calls that are in force at the sender's commit index. */
  'calls.tell': {
    scope: 'group',
    payload: Type.Object({
      sentMs: milliseconds,
      commit: count,
      calls: Type.Array(
        Type.Object({
          kind: callKindSchema,
          id: nameSchema,
          index: count,
          leftMs: Type.Optional(count),
          startsInMs: Type.Optional(milliseconds),
        }),
        { maxItems: CALLS_MAX },
      ),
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
      /** The node with this id also responds with `node.state`. */
      stateFrom: Type.Optional(nameSchema),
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
