/**
 * Defines all events of the system. The prefix before the dot is the machine or effect that owns
 * the event. Each schema provides both runtime validation and the TypeScript type. For messages,
 * `message-table.ts` documents the sender, the recipient, the trigger and each field; the compiler
 * requires an entry there.
 *
 * There are three kinds of event. Messages travel between nodes, local events (facts) stay within a
 * node, and requests invoke an effect.
 */

import { ALARMS_MAX, alarmSchema } from '../alarms.ts';
import { lampSchema } from '../cabinet/lamp.ts';
import { SENSING, SENSOR_FAULTS, sensorFrameFields } from '../cabinet/sensor-readings.ts';
import { GROUPS_MAX } from '../district/district.ts';
import { discoverySchema, timingSchema } from '../district/timing.ts';
import { recordOf, type Static, Type } from '../schema.ts';
import { groupForecastSchema } from '../signal-forecast.ts';
import type { Command, State } from './log-commands.ts';
import {
  commandSchema,
  entrySchema,
  MEMBERS_MAX,
  nameSchema,
  stateSchema,
  VOTERS_MAX,
  voterSchema,
} from './log-commands.ts';
import { ORDERS_MAX, orderSchema } from './orders.ts';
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
const logEnd = { lastTerm: count, lastIndex: count };

/** Maximum number of peers in a node's membership list. */
export const VIEW_MAX = 1000;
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

/** Maximum flow of one signal group, in vehicles per hour. */
const FLOW_MAX = 100_000;
const entityId = Type.String({ maxLength: 200 });
/**
 * Maximum number of sensors that a node reports to operators, and maximum length of a sensor name.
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
    vehicles: Type.Array(
      Type.Object({ groups: Type.Array(text), etaS: Type.Number(), waitedS: Type.Number() }),
    ),
  }),
);

/**
 * Horizon of departure forecasts, in seconds. A current green is assumed to last at least this
 * long.
 */
export const FORECAST_S_MAX = 10;
/** Maximum number of streets per intersection, and of vehicles per street, in a forecast. */
const STREETS_MAX = 32;
const DEPARTING_MAX = 64;

/** Maximum number of challenges that one `wire.proof` responds to. */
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
 * Messages between nodes. A message with the scope `open` is accepted from any cluster of the
 * district, because nodes must discover each other before they share a cluster. A message with the
 * scope `group` is accepted only from the node's own cluster.
 */
export const messages = {
  /**
   * Multicast if keys are configured: challenges an unknown sender to prove that its messages are
   * not replayed. Handled entirely by the wire layer.
   */
  'wire.challenge': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, nonce: nonceSchema }),
  },
  /** Multicast response to challenges, which proves that the sender is currently running. */
  'wire.proof': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      nonces: Type.Array(nonceSchema, { minItems: 1, maxItems: NONCES_MAX }),
    }),
  },
  /**
   * Multicast announcement of a node. If `asks` is set, the recipients announce themselves
   * immediately.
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
      contract: digest,
      /**
       * Digests of the earlier and the pending cluster configurations. The node also accepts peers
       * that have one of these.
       */
      former: Type.Optional(Type.Array(digest, { maxItems: FORMER_CONTRACTS_MAX })),
      next: Type.Optional(digest),
      intersection: Type.Optional(Type.Object({ id: Type.String({ maxLength: 200 }), digest })),
      leader: Type.Optional(nameSchema),
      term: count,
      /** Set by an observer to request `node.alarms` in response. */
      alarms: Type.Optional(Type.Boolean()),
      /** Set by an observer to request `node.forecast` in response. */
      forecast: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * Response to an observer with the node's active alarms and operator overrides. The node does not
   * respond if it has neither.
   */
  'node.alarms': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      alarms: Type.Array(alarmSchema, { maxItems: ALARMS_MAX }),
      orders: Type.Optional(Type.Array(orderSchema, { maxItems: ORDERS_MAX })),
      /**
       * The current lamp states and the sensors that have reported. Included only in response to a
       * status request (`phases.ask`).
       */
      lamps: Type.Optional(recordOf(lampSchema)),
      sensors: Type.Optional(Type.Array(sensorName, { maxItems: REPORTED_SENSORS_MAX })),
    }),
  },
  /** Response to an observer: the forecast start and end of green for the node's signal groups. */
  'node.forecast': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      intersection: entityId,
      groups: Type.Array(groupForecastSchema, { maxItems: GROUPS_MAX }),
    }),
  },
  /**
   * Multicast by an operator to acknowledge the alarms whose subject is `about`. Nodes with such
   * alarms respond with `node.alarms`.
   */
  'node.acknowledge': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      about: entityId,
      by: nameSchema,
      reply: addressSchema,
    }),
  },
  /** Multicast by a node that leaves the cluster gracefully. */
  'membership.goodbye': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, why: Type.Enum(['goodbye', 'refused']) }),
  },
  /**
   * Multicast of the full cluster configuration, so that a node with a different one can report
   * which keys differ.
   */
  'membership.contract': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, contract: contractSchema }),
  },
  /** Duplicate id check, sent to the address at which another node announced the sender's id. */
  'membership.challenge': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      store: nameSchema,
      reply: addressSchema,
      /** How long the sender has had a leader and peers without interruption. */
      presentMs: Type.Optional(milliseconds),
    }),
  },
  /**
   * Notifies a node that its announced incarnation (`announced`) is older than the one that the
   * sender knows (`known`).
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
  /** Response to `membership.challenge`, which confirms that the sender is running. */
  'membership.present': { scope: 'open', payload: Type.Object({ store: nameSchema }) },
  /**
   * Sent to the leader if the sender's membership list differs from the leader's. Contains a
   * checksum for each bucket of the sender's list.
   */
  'membership.compare': {
    scope: 'group',
    payload: Type.Object({
      prints: Type.Array(count, { minItems: VIEW_PARTS, maxItems: VIEW_PARTS }),
      reply: addressSchema,
    }),
  },
  /**
   * The leader's response to `membership.compare`: the members in one bucket of the membership list
   * whose checksum differs.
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
   * Multicast of the highest ballot that the sender has promised and the last proposal that it
   * accepted (Paxos, phase 1b). It also serves as the rejection of a lower ballot.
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
   * Multicast request to merge into the cluster `wanted`. The sender may leave its own cluster if
   * that cluster's leader responds.
   */
  'merge.ask': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, wanted: nameSchema, reply: addressSchema }),
  },
  /** Response to `merge.ask` from the leader of the target cluster, whose name is in the header. */
  'merge.welcome': { scope: 'open', payload: Type.Object({ district: nameSchema }) },
  /**
   * Heartbeat, which includes the state of the sender's log. With up to 16 nodes, every node
   * multicasts it. In a larger cluster, only the leader multicasts it, and voters send theirs to
   * the leader. The leader adds `view`, the checksum of its membership list excluding itself.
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
    }),
  },
  /**
   * Ring heartbeat, used in clusters of more than 16 nodes. A node sends it round-robin to the
   * peers that monitor it.
   */
  'detector.pulse': { scope: 'group', payload: Type.Object({}) },
  /** Liveness probe (SWIM's ping). `for` is set if the probe is sent on behalf of another node. */
  'detector.probe': { scope: 'group', payload: Type.Object({ for: Type.Optional(nameSchema) }) },
  /** Response to a probe (SWIM's ack). `for` is copied from the probe. */
  'detector.alive': { scope: 'group', payload: Type.Object({ for: Type.Optional(nameSchema) }) },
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
   * Pre-vote request: checks whether the recipient would vote for the sender in `term`. It changes
   * no state (Raft thesis, section 9.6).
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
      /** Index of the last committed entry that the leader lacks. */
      lost: Type.Optional(count),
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
   * Response to `replica.propose`: the command was appended at `index`, or rejected because of
   * `problems`. After a `transient` rejection, the command may be retried.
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
  /** Multicast by the leader to request a read lease. Each round has its own number. */
  'lease.renew': { scope: 'group', payload: Type.Object({ term: count, round: count }) },
  /**
   * Grants the leader's read lease request for one round. Sent only by a voter whose term equals
   * the leader's.
   */
  'lease.grant': {
    scope: 'group',
    payload: Type.Object({ term: count, round: count, store: nameSchema }),
  },
  /**
   * Requests the cluster time from the leader. `sentMs` is the sender's local time, which the
   * response echoes. `heard` is the last response received in `term`; it proves to the leader that
   * the sender was in this cluster at that time.
   */
  'timekeeper.ask': {
    scope: 'group',
    payload: Type.Object({
      sentMs: milliseconds,
      heard: Type.Optional(Type.Object({ term: count, groupMs: milliseconds })),
    }),
  },
  /**
   * Response to `timekeeper.ask`. Contains the cluster time at which it was sent and the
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
   * Sent to the leader by a node of a shared intersection: the signal groups with pedestrian calls
   * at its cabinet, and whether its lamps are unavailable. The report expires unless it is
   * repeated.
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
   * Sent to the leader: the recent flow and green utilisation of each signal group of an
   * intersection. The data affects only plans, and no plan can change which signal groups may be
   * green together.
   */
  'arrivals.tell': { scope: 'group', payload: Type.Object(flowFields) },
  /**
   * Multicast forecast of the vehicles that are about to leave an intersection towards its
   * neighbours. It also lists the neighbours whose link to this intersection is blocked by queue
   * spillback.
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
   * Multicast by an operator to request each node's control status, and to subscribe to changes for
   * `forMs`.
   */
  'phases.ask': {
    scope: 'group',
    payload: Type.Object({
      reply: addressSchema,
      forMs: Type.Integer({ minimum: 0, maximum: SUBSCRIPTION_MS_MAX }),
      /** Also requests `node.alarms`, even from nodes without active alarms. */
      alarms: Type.Optional(Type.Boolean()),
      /** Also subscribes to `node.forecast` for the same duration. */
      forecast: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * Control status of an intersection. Sent in response to a request (`asked`), when a plan or call
   * is applied from the log (`taken`), or when a stage turns green as a result (`lit`).
   */
  'phases.tell': {
    scope: 'group',
    payload: Type.Object({
      intersection: Type.String({ maxLength: 200 }),
      moment: Type.Enum(['asked', 'taken', 'lit']),
      mode: text,
      stage: Type.Optional(text),
      plan: Type.Optional(nameSchema),
      call: Type.Optional(nameSchema),
    }),
  },
} as const;

const peer = nameSchema;
const reason = text;

/**
 * Local events (facts), emitted by a machine or an effect. The bus delivers each one to every
 * machine of the node that handles it.
 */
export const facts = {
  /** The transport is listening at this address. The port may be higher than the configured one. */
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
  /** A message was sent. `counter` identifies it within this incarnation. */
  'wire.said': Type.Object({ message: text, to: text, counter: count, bytes: count }),
  /** A duplicate message was received and dropped. */
  'wire.repeated': Type.Object({
    message: text,
    peer,
    peerIncarnation: count,
    counter: count,
    bytes: count,
  }),
  /** The write batch with this request id (`ticket`) is durable. */
  'storage.written': Type.Object({ owner: text, ticket: count }),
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
    /** The host's wall-clock time, in milliseconds since the Unix epoch. */
    wallMs: Type.Optional(Type.Number()),
  }),
  /**
   * The operator overrides at this node's intersection have changed. `orders` lists the active
   * ones.
   */
  'orders.changed': Type.Object({ orders: Type.Array(orderSchema) }),
  /** The lamp driver reported the current lamp states. */
  'lamps.shown': Type.Object({ lamps: recordOf(lampSchema) }),
  /** The lamp driver rejected a sequence or this node. `code` is set if the driver is latched. */
  'lamps.refused': Type.Object({ reason, code: Type.Optional(Type.Enum(['latched'])) }),
  /**
   * The lamp driver accepted the sequence with this request id (`ticket`). The sequence replaces
   * all earlier ones.
   */
  'lamps.accepted': Type.Object({ ticket: count }),
  /**
   * The lamp driver is connected. `boundMs` is the error bound of the node's estimate of the
   * driver's clock; the event is emitted again when the bound changes.
   */
  'lamps.ready': Type.Object({ boundMs: Type.Optional(milliseconds) }),
  /**
   * The connection to the lamp driver was lost. `code` is set if the driver is reachable but its
   * intersection configuration differs from the node's.
   */
  'lamps.lost': Type.Object({ reason, code: Type.Optional(Type.Enum(['descriptionMismatch'])) }),
  /** The lamp driver rejects this node because it has accepted a newer incarnation (`by`). */
  'lamps.outlived': Type.Object({ by: count }),
  /**
   * A cabinet input changed: a preemption (rail, fire) or a pedestrian call. Pedestrian detectors
   * place calls with the same event.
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
   * or implausible counts (`erraticCounts`). The signal groups of its lanes are on recall until it
   * recovers.
   */
  'sensors.failed': Type.Object({
    sensor: text,
    fault: Type.Enum(SENSOR_FAULTS),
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
    flows: Type.Array(Type.Object({ group: text, perS: Type.Number() })),
    inside: count,
    stuck: Type.Array(text),
    barred: Type.Array(text),
    overdue: Type.Array(text),
  }),
  /**
   * Leader only: the flows measured by the leader's own sensors, in the format of `arrivals.tell`.
   */
  'arrivals.counted': Type.Object(flowFields),
  /** Sensor readings are absent or have stopped, so no traffic estimate is available. */
  'arrivals.lost': Type.Object({ reason }),
  /** An operator requested this node to stop. */
  'node.stopping': Type.Object({}),
  /**
   * An announcement was received from a node of this district, in any cluster, with a compatible
   * cluster configuration.
   */
  'membership.sighted': Type.Object({
    peer,
    store: nameSchema,
    group: Type.String(),
    phase: text,
    leader: Type.Optional(nameSchema),
    ...addressFields,
  }),
  /**
   * Peers have seen a newer incarnation (`by`) of this node, and no other running node has its id.
   * The node must restart with an incarnation above `by`.
   */
  'membership.outlived': Type.Object({ by: count }),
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
   * A peer was rejected because of its cluster configuration, protocol version or intersection
   * description. `code` is set if the cluster configurations differ.
   */
  'membership.refused': Type.Object({
    peer,
    reason,
    code: Type.Optional(Type.Enum(['contractMismatch'])),
  }),
  /** Another node has this node's id. */
  'membership.duplicate': Type.Object({ reason }),
  /**
   * This node has joined the cluster `group`. `voters` lists the cluster's initial voters, if
   * known.
   */
  'genesis.formed': Type.Object({
    group: nameSchema,
    voters: Type.Optional(Type.Array(voterSchema)),
  }),
  /**
   * This node has left its cluster to merge into the cluster named `group`. It must now restart and
   * reload its store.
   */
  'merge.yielded': Type.Object({ group: nameSchema }),
  /**
   * The cluster configuration has changed. `timing` is now in effect, and peers with the
   * configurations `former` or `next` are also accepted. `changes` lists the keys that differ from
   * the previous timing; it is empty if only the set of accepted configurations changed.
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
  /** The failure detector suspects that a peer has failed. */
  'detector.suspected': Type.Object({ peer, reason, phi: Type.Number() }),
  /** A message was received from a suspected peer, so the suspicion is cleared. */
  'detector.cleared': Type.Object({ peer }),
  /** The failure detector has declared a peer failed. */
  'detector.failed': Type.Object({ peer, reason }),
  /** The node has advanced to a new term. */
  'election.advanced': Type.Object({ term: count }),
  /** `leader` was elected leader in `term`. */
  'election.elected': Type.Object({ leader: nameSchema, term: count }),
  /** The leader of `term` is unreachable or has stepped down. */
  'election.lost': Type.Object({ term: count, reason }),
  /**
   * The last log entry now has this `index` and `term`. The log is known to match the leader's up
   * to index `matched`.
   */
  'replica.appended': Type.Object({ index: count, term: count, matched: count, commit: count }),
  /**
   * The set of voters has changed. `voters` takes effect as soon as its entry is in the log.
   * `former` lists the previous voters until the entry is known to be committed.
   */
  'replica.configured': Type.Object({
    voters: Type.Array(voterSchema),
    former: Type.Optional(Type.Array(voterSchema)),
    index: count,
  }),
  /** The log entry at `index` is committed. */
  'replica.committed': Type.Object({ index: count, term: count, command }),
  /**
   * The leader rejected a peer's command or, if `code` is set, committed entries have been lost.
   */
  'replica.refused': Type.Object({
    peer,
    reason,
    code: Type.Optional(Type.Enum(['entriesLost'])),
  }),
  /**
   * The leader is shutting down and accepts no more commands. `holders` lists the voters that have
   * its complete log.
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
   * Response to the `lease.ask` with the same request id (`ticket`): all entries up to `index` are
   * committed and applied.
   */
  'lease.answered': Type.Object({
    owner: text,
    ticket: count,
    index: Type.Optional(count),
    problems: Type.Array(text),
    transient: Type.Boolean(),
  }),
  /** The monotonic clock paused or jumped by approximately `byMs`. */
  'clock.jumped': Type.Object({ byMs: milliseconds }),
  /**
   * Leader only: `peer` is known to have been a member of this cluster at or after `sinceMs`,
   * measured on the clock of the leader of `term`.
   */
  'timekeeper.present': Type.Object({ peer, term: count, sinceMs: milliseconds }),
  /**
   * Leader only: the cluster time of this term (its timescale) is the leader's local clock plus
   * `offsetMs`. `related` gives the maximum offset from the cluster time of each earlier term,
   * newest first.
   */
  'timekeeper.kept': Type.Object({
    term: count,
    offsetMs: milliseconds,
    related: Type.Array(Type.Object({ term: count, boundMs: milliseconds })),
  }),
  /** The node's estimate of the cluster time is no longer valid. */
  'timekeeper.voided': Type.Object({ reason }),
  /**
   * All rights of way that another cluster may have granted to this node have expired. The node may
   * now confirm its membership to this cluster's leader and use rights of way.
   */
  'holder.settled': Type.Object({}),
  /** The log contains a newer incarnation (`by`) of this node. */
  'holder.outlived': Type.Object({ by: count }),
  /**
   * This node's state at its shared intersection has changed: `settling` (waiting for rights of way
   * from another cluster to expire), `entering` (registering in the log) or `following` (showing
   * the granted greens).
   */
  'holder.changed': Type.Object({ mode: text }),
  /**
   * The pedestrian calls or the availability of the lamps at this node's cabinet have changed. The
   * fields are those of `demand.tell`.
   */
  'demand.changed': Type.Object({
    intersection: text,
    calls: Type.Array(text),
    isDark: Type.Boolean(),
  }),
  /**
   * The cluster time is the node's clock plus `offsetMs`, with an error of at most `boundMs`. If
   * `isOwn` is true, this node's clock defines the cluster time, so there is no drift.
   */
  'timekeeper.synced': Type.Object({
    offsetMs: milliseconds,
    boundMs: milliseconds,
    term: count,
    isOwn: Type.Boolean(),
  }),
  /**
   * A stage turned green. `plan` or `call` is the plan or call that it serves, if any. `mode` is
   * `adaptive` or `actuated` (timed by sensors), `coordinated` (timed by the plan), `fixed` (timed
   * by the plan, without the cluster time), `free` (no plan) or `preempted`. `endedBy` is set if
   * the previous green ended because of a gap in traffic (`gapOut`) or reached its maximum
   * (`maxOut`). Otherwise that green was forced off by the plan, by a call, or in favour of higher
   * demand elsewhere.
   */
  'phases.changed': Type.Object({
    stage: text,
    mode: text,
    greenS: Type.Number(),
    plan: Type.Optional(text),
    call: Type.Optional(text),
    endedBy: Type.Optional(Type.Enum(['gapOut', 'maxOut'])),
  }),
  /**
   * For several minutes, queues were much longer than adaptive control predicted. The intersection
   * falls back to its imported fixed-time program for `forS` seconds.
   */
  'phases.doubted': Type.Object({ forS: Type.Number() }),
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
 * A message as a machine receives it, with the sender's id, cluster and incarnation, and the
 * arrival time. `counter` is used only for the journal.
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
 * inspectors omit them (`withoutState`), because they would dominate the output.
 */
interface InternalFields {
  /**
   * The replicated state after applying the log entry. It is included so that only the replica has
   * to apply commands.
   */
  'replica.committed': { state?: State };
}
type InternalFieldsOf<K> = K extends keyof InternalFields ? InternalFields[K] : unknown;
/**
 * A local event, as a machine or an effect emits it. Local events never leave the node.
 * `docs/journal.md` describes those that are written to the journal.
 */
export type Fact = {
  [K in FactType]: { type: K } & Static<(typeof facts)[K]> & InternalFieldsOf<K>;
}[FactType];
/** Returns the event without the replicated state, for journals and inspectors. */
export const withoutState = <E extends { readonly type: string }>(event: E): E => {
  if (event.type !== 'replica.committed') return event;
  const { state: _, ...rest } = event as E & { state?: unknown };
  return rest as unknown as E;
};
/** The bus stamps every event with the node's monotonic clock, in milliseconds. */
export type Stamped<E> = E & { at: number };

/**
 * Request to send a message to all nodes, to a peer by id, or to the address of a node that is not
 * yet known.
 */
export type Send<M extends Message = Message> = {
  type: 'wire.send';
  to: string | { host: string; port: number };
  message: M;
};
/** The broadcast recipient. No node may have this id. */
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
  /** Removes all keys from `from` (inclusive) to `until` (exclusive), before `puts` are written. */
  removes: { from: string; until: string }[];
};
/**
 * Request to clear the store, assign it a new id and write `puts`, in one atomic and durable step.
 * The response is `storage.written`. The current incarnation writes and sends nothing afterwards.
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
/** Request to the lamp driver to show timelines. Timestamps refer to the node's clock. */
export type ShowLampsRequest = {
  type: 'lamps.show';
  /** Request id, which `lamps.accepted` echoes. */
  ticket?: number;
  /**
   * Maximum permitted error of the estimate of the driver's clock. If the error is larger, the
   * sequence is not sent, and `lamps.ready` is emitted with the current bound.
   */
  boundMs?: number;
  notAfterMs: number;
  timelines: Record<string, { lamp: Static<typeof lampSchema>; untilMs: number }[]>;
  /**
   * Operator override that replaces the timelines: ends every green, then shows flashing or dark
   * lamps until `untilMs` or the next sequence.
   */
  flash?: Flash;
};
export interface Flash {
  /**
   * `red` means flashing red, shown until the other cabinets of a shared intersection are ready.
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
