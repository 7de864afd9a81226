/**
 * All events of the system. The word before the dot names the machine or effect that owns the
 * event. The schemas here give the runtime check and the TypeScript type. For messages,
 * `message-table.ts` adds what a schema cannot express: sender, receiver, time and the meaning of
 * each field; the compiler requires an entry there.
 *
 * There are three kinds. Messages travel between nodes, facts stay in a node, and requests ask an
 * effect to do something.
 */

import { ALARMS_MAX, alarmSchema } from '../alarms.ts';
import { lampSchema } from '../cabinet/lamp.ts';
import { readFields, SENSING, SENSOR_FAULTS } from '../cabinet/sensor-readings.ts';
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
import { FORMER_MAX } from './timing-change.ts';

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

/** The most peers in a view. */
export const VIEW_MAX = 1000;
/** The number of parts in which two views are compared, so that only different parts are sent. */
export const PARTS = 16;
/** The most entries in one `replica.prepare`. */
export const PREPARE_ENTRIES_MAX = 64;
/** The most characters of a snapshot in one `replica.chunk`. */
export const CHUNK_CHARS_MAX = 65_536;
/** The most characters of a whole snapshot. */
export const SNAPSHOT_CHARS_MAX = 67_108_864;
/** The longest time for which an operator can subscribe to the state of lamps, in milliseconds. */
export const FOLLOW_MS_MAX = 3_600_000;

/** The most vehicles an hour for one signal group. */
const FLOW_MAX = 100_000;
const groupName = Type.String({ maxLength: 200 });
/** The most sensors that a node names to operators, and the longest name. */
export const SENSORS_TOLD_MAX = 500;
export const SENSOR_CHARS_MAX = 210;
const sensorName = Type.String({ maxLength: SENSOR_CHARS_MAX });
const flowFields = {
  intersection: groupName,
  flows: Type.Array(
    Type.Object({
      group: groupName,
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

/** How far ahead departures are forecast, in seconds. Within this time a green is certain. */
export const FORECAST_S_MAX = 10;
/** The most streets of an intersection, and the most vehicles of one street in a forecast. */
const STREETS_MAX = 32;
const DEPARTING_MAX = 64;

/** The most challenges that one `wire.proof` answers. */
export const NONCES_MAX = 16;
const nonceSchema = Type.String({ pattern: '^[A-Za-z0-9_-]{22}$' });

/** One attempt of one node with one store to found a group. Ballots are ordered by these fields. */
const ballotSchema = Type.Object({ round: count, node: nameSchema, store: nameSchema });
export type Ballot = Static<typeof ballotSchema>;
const proposalFields = {
  ballot: ballotSchema,
  genesis: nameSchema,
  voters: Type.Array(voterSchema, { minItems: 1, maxItems: VOTERS_MAX }),
  quorum: Type.Integer({ minimum: 1, maximum: MEMBERS_MAX }),
};
const proposalSchema = Type.Object(proposalFields);
/** A group to be founded: its name, its first voters, and how many nodes must accept it. */
export type Proposal = Static<typeof proposalSchema>;

/**
 * Messages between nodes. With the scope `open`, a message may come from any group of the district,
 * because nodes meet before they share a group. With `group`, only from the own one.
 */
export const messages = {
  /**
   * Multicast, with keys: a sender that is not remembered has to prove that it is running now.
   * Handled by the wire alone.
   */
  'wire.challenge': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, nonce: nonceSchema }),
  },
  /** Multicast: the answer to challenges, which proves that the sender is running now. */
  'wire.proof': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      nonces: Type.Array(nonceSchema, { minItems: 1, maxItems: NONCES_MAX }),
    }),
  },
  /** Multicast: a node introduces itself. With `asks`, the others announce themselves at once. */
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
      /** Digests of earlier contracts and of the next one, which the node accepts too. */
      former: Type.Optional(Type.Array(digest, { maxItems: FORMER_MAX })),
      next: Type.Optional(digest),
      intersection: Type.Optional(Type.Object({ id: Type.String({ maxLength: 200 }), digest })),
      leader: Type.Optional(nameSchema),
      term: count,
      /** An observer wants `node.alarms` as an answer. */
      alarms: Type.Optional(Type.Boolean()),
      /** An observer wants `node.forecast` as an answer. */
      forecast: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * To an observer that asked: what is wrong at this node now, and what stands there by order. Nothing
   * is sent while there is neither.
   */
  'node.alarms': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      alarms: Type.Array(alarmSchema, { maxItems: ALARMS_MAX }),
      orders: Type.Optional(Type.Array(orderSchema, { maxItems: ORDERS_MAX })),
      /** As an answer to `phases.ask`: the lamps that are shown, and the sensors that report. */
      lamps: Type.Optional(recordOf(lampSchema)),
      sensors: Type.Optional(Type.Array(sensorName, { maxItems: SENSORS_TOLD_MAX })),
    }),
  },
  /** To whoever asked: when the signal groups of this node turn green, and when their greens end. */
  'node.forecast': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      intersection: groupName,
      groups: Type.Array(groupForecastSchema, { maxItems: GROUPS_MAX }),
    }),
  },
  /**
   * Multicast by an operator, who sees to what is wrong with `about`. Nodes with such alarms answer
   * with `node.alarms`.
   */
  'node.acknowledge': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      about: groupName,
      by: nameSchema,
      reply: addressSchema,
    }),
  },
  /** Multicast: the node leaves cleanly. */
  'membership.goodbye': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, why: Type.Enum(['goodbye', 'refused']) }),
  },
  /**
   * Multicast: the whole contract, so that a node with another one can report which keys differ.
   */
  'membership.contract': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, contract: contractSchema }),
  },
  /** To the address at which another node announced the sender's own id. */
  'membership.challenge': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      store: nameSchema,
      reply: addressSchema,
      /** How long the sender has had a leader and peers without a break. */
      presentMs: Type.Optional(milliseconds),
    }),
  },
  /** To a node that announced the incarnation `announced`: a later one, `known`, is known here. */
  'membership.life': {
    scope: 'open',
    payload: Type.Object({
      district: nameSchema,
      peer: nameSchema,
      announced: count,
      known: count,
    }),
  },
  /** The answer to a challenge: this node is running. */
  'membership.present': { scope: 'open', payload: Type.Object({ store: nameSchema }) },
  /** To the leader, whose view differs: checksums of the parts of the sender's view. */
  'membership.compare': {
    scope: 'group',
    payload: Type.Object({
      prints: Type.Array(count, { minItems: PARTS, maxItems: PARTS }),
      reply: addressSchema,
    }),
  },
  /** The leader's answer, once for each part that differs: its members. */
  'membership.view': {
    scope: 'group',
    payload: Type.Object({
      part: Type.Integer({ minimum: 0, maximum: PARTS - 1 }),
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
  /** Multicast: asks for the promise to accept no lower ballot (Paxos, phase 1a). */
  'genesis.prepare': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, ballot: ballotSchema }),
  },
  /**
   * Multicast: the greatest ballot that the sender promised, and the proposal it accepted last
   * (Paxos, phase 1b). To a lower ballot this is the rejection.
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
  /** Multicast: asks to accept this group (Paxos, phase 2a). */
  'genesis.propose': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, ...proposalFields }),
  },
  /** Multicast: the sender has accepted the proposal of this ballot (Paxos, phase 2b). */
  'genesis.accept': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, store: nameSchema, ballot: ballotSchema }),
  },
  /**
   * Multicast: the sender may leave its group for the group `wanted`, if that group's leader
   * answers.
   */
  'merge.ask': {
    scope: 'open',
    payload: Type.Object({ district: nameSchema, wanted: nameSchema, reply: addressSchema }),
  },
  /** The answer of the leader of the wanted group, which is named in the header. */
  'merge.welcome': { scope: 'open', payload: Type.Object({ district: nameSchema }) },
  /**
   * The heartbeat, with the state of the sender's log. In a small view every node multicasts it. In
   * a large one the leader does, and voters send it to the leader. The leader adds the checksum of
   * its `view`, without itself.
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
  /** The heartbeat of a large view, sent to one monitor after another. */
  'detector.pulse': { scope: 'group', payload: Type.Object({}) },
  /** Asks a peer whether it is running (SWIM's ping), possibly `for` another node. */
  'detector.probe': { scope: 'group', payload: Type.Object({ for: Type.Optional(nameSchema) }) },
  /** The answer to a probe (SWIM's ack). `for` is copied from the probe. */
  'detector.alive': { scope: 'group', payload: Type.Object({ for: Type.Optional(nameSchema) }) },
  /** Asks a helper to probe `peer` (SWIM's ping-req). */
  'detector.ask': { scope: 'group', payload: Type.Object({ peer: nameSchema }) },
  /** A helper's answer: this incarnation of `peer` answered its probe (SWIM's indirect ack). */
  'detector.vouch': {
    scope: 'group',
    payload: Type.Object({ peer: nameSchema, peerIncarnation: count }),
  },
  /** Multicast by a monitor: this incarnation of `peer` has failed (SWIM's confirm message). */
  'detector.obituary': {
    scope: 'group',
    payload: Type.Object({ peer: nameSchema, peerIncarnation: count, reason: text }),
  },
  /**
   * Pre-vote request: would the receiver vote for the sender in `term`? It changes no state (Raft
   * thesis, section 9.6).
   */
  'election.poll': { scope: 'group', payload: Type.Object({ term: count, ...logEnd }) },
  /** Pre-vote response. A rejection says where the voter's log ends. */
  'election.lean': {
    scope: 'group',
    payload: Type.Object({ term: count, store: nameSchema, granted: Type.Boolean(), ...logEnd }),
  },
  /** RequestVote: a candidate asks for votes (Raft, section 5.2). */
  'election.claim': {
    scope: 'group',
    payload: Type.Object({ term: count, transfer: Type.Boolean(), ...logEnd }),
  },
  /** The response to RequestVote. A node grants one vote in a term. */
  'election.vote': {
    scope: 'group',
    payload: Type.Object({ term: count, store: nameSchema, granted: Type.Boolean(), ...logEnd }),
  },
  /**
   * TimeoutNow: a leader that stops asks a voter with a complete log to start an election at once
   * (Raft thesis, section 3.10).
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
  /** A follower has the leader's log up to `index` on disk. */
  'replica.ack': {
    scope: 'group',
    payload: Type.Object({ term: count, store: nameSchema, index: count }),
  },
  /** A follower lacks the entries after `index`, the last place where its log may match. */
  'replica.nack': {
    scope: 'group',
    payload: Type.Object({
      term: count,
      index: count,
      /** The leader lacks entries up to this one, although they were committed. */
      lost: Type.Optional(count),
    }),
  },
  /** A node that is far behind asks for the snapshot at `index`, from the character `offset` on. */
  'replica.fetch': {
    scope: 'group',
    payload: Type.Object({ term: count, index: count, offset: count }),
  },
  /** InstallSnapshot: a part of the snapshot at `index`, which has `total` characters. */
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
  /** Asks the leader to append `command`. */
  'replica.propose': { scope: 'group', payload: Type.Object({ ticket: count, command }) },
  /**
   * The leader's answer: the command was appended at `index`, or rejected because of `problems`.
   * After a `transient` rejection the same command may be sent again.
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
  /** Multicast by the leader, which asks for a read lease. Each round has its own number. */
  'lease.renew': { scope: 'group', payload: Type.Object({ term: count, round: count }) },
  /** A voter that is in exactly this term grants the round. */
  'lease.grant': {
    scope: 'group',
    payload: Type.Object({ term: count, round: count, store: nameSchema }),
  },
  /**
   * Asks the leader for the group's time. `sentMs` is the sender's own clock and is returned.
   * `heard` is the last answer in `term`; it shows the leader since when the sender has been in
   * this group.
   */
  'timekeeper.ask': {
    scope: 'group',
    payload: Type.Object({
      sentMs: milliseconds,
      heard: Type.Optional(Type.Object({ term: count, groupMs: milliseconds })),
    }),
  },
  /** The leader's answer: the group's time when it answered, and the incarnation that asked. */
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
   * To the leader, from a node of a shared intersection: groups with pedestrian calls at its
   * cabinet, and whether its lamps cannot be lit. The leader forgets it unless it is repeated.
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
   * To the leader: for each signal group of an intersection, the recent vehicles an hour and the
   * share of time in which its green was used. It influences plans alone, and no plan decides which
   * groups may be green together.
   */
  'arrivals.tell': { scope: 'group', payload: Type.Object(flowFields) },
  /**
   * Multicast: vehicles that are about to leave an intersection towards its neighbours, and the
   * neighbours from which nobody can arrive, because the street is full.
   */
  'arrivals.forecast': {
    scope: 'group',
    payload: Type.Object({
      intersection: groupName,
      streets: Type.Array(
        Type.Object({
          to: groupName,
          departS: Type.Array(Type.Number({ minimum: 0, maximum: FORECAST_S_MAX }), {
            maxItems: DEPARTING_MAX,
          }),
        }),
        { maxItems: STREETS_MAX },
      ),
      full: Type.Array(groupName, { maxItems: STREETS_MAX }),
    }),
  },
  /**
   * By an operator, to all nodes: asks what their lamps follow, and for reports of changes for a
   * while.
   */
  'phases.ask': {
    scope: 'group',
    payload: Type.Object({
      reply: addressSchema,
      forMs: Type.Integer({ minimum: 0, maximum: FOLLOW_MS_MAX }),
      /** The operator wants `node.alarms` as well, also where nothing is wrong. */
      alarms: Type.Optional(Type.Boolean()),
      /** The operator wants `node.forecast` as well, for as long. */
      forecast: Type.Optional(Type.Boolean()),
    }),
  },
  /**
   * What the lamps of an intersection follow. It is sent as an answer (`asked`), when a plan or a
   * call is taken from the log (`taken`), or when a stage turns green because of it (`lit`).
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
 * Facts: what a machine or an effect has established. They go to every machine of the node that
 * handles them.
 */
export const facts = {
  /** The transport listens at this address. Its port may be higher than the district's. */
  'wire.opened': Type.Object(addressFields),
  /**
   * The connection to a peer broke (`reset`), was `refused`, led nowhere (`unreachable`), or its queue
   * was full (`overflow`).
   */
  'wire.lost': Type.Object({
    peer,
    why: Type.Enum(['reset', 'refused', 'unreachable', 'overflow']),
  }),
  /** An incoming message was rejected. `code` is the kind of rejection, as counted in the metrics. */
  'wire.refused': Type.Object({ reason, code: Type.Optional(text), peer: Type.Optional(text) }),
  /** A message was sent. `counter` identifies it within this incarnation. */
  'wire.said': Type.Object({ message: text, to: text, counter: count, bytes: count }),
  /** A repeated message was received and dropped. */
  'wire.repeated': Type.Object({
    message: text,
    peer,
    peerIncarnation: count,
    counter: count,
    bytes: count,
  }),
  /** The batch with this ticket is durable. */
  'storage.written': Type.Object({ owner: text, ticket: count }),
  /** The time that `clock.wake` asked for has come. */
  'clock.due': Type.Object({ id: text, atMs: milliseconds }),
  /** The time of day in the district's time zone, in minutes since midnight. */
  'clock.told': Type.Object({
    minute: Type.Integer({ minimum: 0, maximum: 1439 }),
    today: Type.Optional(Type.Array(text)),
    yesterday: Type.Optional(Type.Array(text)),
    /** The host's time of day in milliseconds since the Unix epoch. */
    wallMs: Type.Optional(Type.Number()),
  }),
  /** The orders that stand at this node's intersection from now on. */
  'orders.changed': Type.Object({ orders: Type.Array(orderSchema) }),
  /** What the lamp driver shows. */
  'lamps.shown': Type.Object({ lamps: recordOf(lampSchema) }),
  /** The lamp driver rejected a sequence or this node. `code` is set if the driver is latched. */
  'lamps.refused': Type.Object({ reason, code: Type.Optional(Type.Enum(['latched'])) }),
  /** The lamp driver follows the sequence with this ticket from now on, and no earlier one. */
  'lamps.accepted': Type.Object({ ticket: count }),
  /**
   * The lamp driver is connected. `boundMs` is how exactly its clock is known; the fact is repeated
   * when that changes.
   */
  'lamps.ready': Type.Object({ boundMs: Type.Optional(milliseconds) }),
  /**
   * The connection to the lamp driver is lost. `code` is set if the driver is reachable, but has a
   * different description of the intersection.
   */
  'lamps.lost': Type.Object({ reason, code: Type.Optional(Type.Enum(['descriptionMismatch'])) }),
  /** The lamp driver knows a later incarnation of this node and rejects this one. */
  'lamps.outlived': Type.Object({ by: count }),
  /**
   * An input of the cabinet: a preemption (rail, fire) or a pedestrian call. A detector that sees
   * people at a crossing calls in the same way.
   */
  'lamps.input': Type.Object({
    input: Type.Enum(['preempt', 'call']),
    group: text,
    active: Type.Boolean(),
  }),
  /** The readings of all sensors of the intersection for one step. */
  'sensors.read': Type.Object(readFields),
  /**
   * A sensor has failed: it is silent (`noActivity`), always occupied (`maxPresence`), or reports the
   * impossible (`erraticCounts`). The groups of its lanes are on recall until it is restored.
   */
  'sensors.failed': Type.Object({
    sensor: text,
    fault: Type.Enum(SENSOR_FAULTS),
    groups: Type.Array(text),
  }),
  /** A failed sensor works again. */
  'sensors.restored': Type.Object({ sensor: text }),
  /**
   * The traffic estimate for this intersection, as far as its sensors allow. `lanes`: the vehicles
   * of each lane from the stop line upstream, with the earliest time at the stop line, the time
   * waited, and the groups that would serve them, any one of which is enough. Those who wait at a
   * crossing have a row of their own, as if they were one vehicle. `coming`: vehicles on their way
   * from neighbours, which the sensors cannot see yet. `flows`: recent vehicles a second
   * for each group. `inside`: vehicles between the stop lines. `stuck`: groups whose first vehicle
   * does not go at green. `barred`: the same at a permissive green. `overdue`: groups that must be
   * served next, the most urgent first.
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
  /** On the leader: what its own sensors counted, as in `arrivals.tell`. */
  'arrivals.counted': Type.Object(flowFields),
  /** There are no sensor readings, or none any more, so nothing is known of the traffic. */
  'arrivals.lost': Type.Object({ reason }),
  /** An operator asked this node to stop. */
  'node.stopping': Type.Object({}),
  /** An announcement of the same district with a compatible contract arrived, from any group. */
  'membership.sighted': Type.Object({
    peer,
    store: nameSchema,
    group: Type.String(),
    phase: text,
    leader: Type.Optional(nameSchema),
    ...addressFields,
  }),
  /**
   * Others know the incarnation `by` of this node, which is later than the present one, and no
   * other node answers to its id. The node has to restart with an incarnation above `by`.
   */
  'membership.outlived': Type.Object({ by: count }),
  /** No other node answers to this node's id, so it may take part. */
  'membership.settled': Type.Object({}),
  /** A peer has entered the view. */
  'membership.joined': Type.Object({
    peer,
    peerIncarnation: count,
    store: nameSchema,
    ...addressFields,
  }),
  /** A peer has left the view. */
  'membership.left': Type.Object({
    peer,
    how: Type.Enum(['goodbye', 'failed', 'refused', 'restarted']),
    reason,
  }),
  /** The leader's view lacks this peer, which is in ours. It may have failed. */
  'membership.doubted': Type.Object({ peer }),
  /**
   * A node was rejected because of its contract, its protocol version or its description. `code` is
   * set if the contracts differ.
   */
  'membership.refused': Type.Object({
    peer,
    reason,
    code: Type.Optional(Type.Enum(['contractMismatch'])),
  }),
  /** Another node has this node's id. */
  'membership.duplicate': Type.Object({ reason }),
  /** This node belongs to `group`. `voters` are the group's first voters, if they are known. */
  'genesis.formed': Type.Object({
    group: nameSchema,
    voters: Type.Optional(Type.Array(voterSchema)),
  }),
  /**
   * This node has left its group for `group` and has to restart with the present content of its
   * store.
   */
  'merge.yielded': Type.Object({ group: nameSchema }),
  /**
   * `timing` is in force from now on, and the contracts `former` and `next` are accepted of others
   * too. `changes` lists the keys that differ from the node's timing until now. It is empty when
   * only the accepted contracts changed.
   */
  'contract.changed': Type.Object({
    timing: timingSchema,
    former: Type.Array(timingSchema),
    next: Type.Optional(timingSchema),
    changes: Type.Array(text),
  }),
  /** The node and its intersection are in the replicated state. */
  'enrolment.enrolled': Type.Object({}),
  /** The leader rejected the description of this node's intersection. */
  'enrolment.refused': Type.Object({ reason }),
  /** A peer may have failed, with the reason for the suspicion. */
  'detector.suspected': Type.Object({ peer, reason, phi: Type.Number() }),
  /** A suspected peer sent something again. */
  'detector.cleared': Type.Object({ peer }),
  /** A peer counts as failed. */
  'detector.failed': Type.Object({ peer, reason }),
  /** The node has entered a term. */
  'election.advanced': Type.Object({ term: count }),
  /** `leader` was elected in `term`. */
  'election.elected': Type.Object({ leader: nameSchema, term: count }),
  /** The leader of `term` is lost or has stepped down. */
  'election.lost': Type.Object({ term: count, reason }),
  /** The log ends at `index`, in `term`. It is known to match the leader's up to `matched`. */
  'replica.appended': Type.Object({ index: count, term: count, matched: count, commit: count }),
  /**
   * `voters` form the configuration as soon as the entry is in the log. Until it is known to be
   * committed, `former` are the voters before it.
   */
  'replica.configured': Type.Object({
    voters: Type.Array(voterSchema),
    former: Type.Optional(Type.Array(voterSchema)),
    index: count,
  }),
  /** The entry at `index` is committed. */
  'replica.committed': Type.Object({ index: count, term: count, command }),
  /** The leader rejected a peer's command, or, if `code` is set, committed entries are lost. */
  'replica.refused': Type.Object({
    peer,
    reason,
    code: Type.Optional(Type.Enum(['entriesLost'])),
  }),
  /**
   * A leader that stops accepts no more commands. `holders` are the voters with its complete log.
   */
  'replica.drained': Type.Object({ holders: Type.Array(nameSchema) }),
  /**
   * The state was replaced by a snapshot. What was derived from earlier commits is no longer valid.
   */
  'replica.restored': Type.Object({ index: count, term: count, state: stateSchema }),
  /** The answer to a `replica.request` with this ticket. */
  'replica.answered': Type.Object({
    owner: text,
    ticket: count,
    index: Type.Optional(count),
    problems: Type.Array(text),
    transient: Type.Boolean(),
  }),
  /**
   * The answer to a `lease.ask` with this ticket: all entries up to `index` are committed and
   * applied.
   */
  'lease.answered': Type.Object({
    owner: text,
    ticket: count,
    index: Type.Optional(count),
    problems: Type.Array(text),
    transient: Type.Boolean(),
  }),
  /** The monotonic clock stood still or jumped, by about this much. */
  'clock.jumped': Type.Object({ byMs: milliseconds }),
  /**
   * On the leader: `peer` was in this group at the time `sinceMs` of the timescale `term`, or
   * later.
   */
  'timekeeper.present': Type.Object({ peer, term: count, sinceMs: milliseconds }),
  /**
   * On the leader: its timescale is its own clock plus `offsetMs`. `related` gives the largest
   * difference from earlier timescales, the latest first.
   */
  'timekeeper.kept': Type.Object({
    term: count,
    offsetMs: milliseconds,
    related: Type.Array(Type.Object({ term: count, boundMs: milliseconds })),
  }),
  /** Nothing is known of the group's time any more. */
  'timekeeper.voided': Type.Object({ reason }),
  /**
   * No right of way of another group can affect this node any more, so it counts as present in this
   * one.
   */
  'holder.settled': Type.Object({}),
  /** The log contains a later incarnation of this node. */
  'holder.outlived': Type.Object({ by: count }),
  /** The progress of this node at its shared intersection: settling, entering or following. */
  'holder.changed': Type.Object({ mode: text }),
  /** The calls and the lamp state at this node's cabinet, as in `demand.tell`. */
  'demand.changed': Type.Object({
    intersection: text,
    calls: Type.Array(text),
    isDark: Type.Boolean(),
  }),
  /**
   * The group's time is the node's clock plus `offsetMs`, to within `boundMs`. With `isOwn`, the
   * group's time is this node's clock by definition and never drifts from it.
   */
  'timekeeper.synced': Type.Object({
    offsetMs: milliseconds,
    boundMs: milliseconds,
    term: count,
    isOwn: Type.Boolean(),
  }),
  /**
   * A stage turned green, with the plan or the call that it follows, if any. `mode` is `adaptive` or
   * `actuated` (by sensors), `coordinated` (by the plan), `fixed` (by the plan, without the group's
   * time), `free` (without a plan) or `preempted`. `endedBy`: why sensors ended the green before it:
   * nobody came any more for a while (`gapOut`), or it had lasted to its maximum (`maxOut`). Without
   * it that green was forced off: by the plan, for a call, or because others were worth more.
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
   * For some minutes many more vehicles waited than adaptive control had foreseen. The intersection
   * runs its imported program for `forS` seconds.
   */
  'phases.doubted': Type.Object({ forS: Type.Number() }),
} as const;

export type MessageType = keyof typeof messages;
export type FactType = keyof typeof facts;
type Payloads = { [K in MessageType]: Static<(typeof messages)[K]['payload']> };

/** A message as a machine sends it: flat and without a header. */
export type Message = { [K in MessageType]: { type: K } & Payloads[K] }[MessageType];
/**
 * A message as a machine receives it, with its sender, group, incarnation and time of arrival. The
 * counter is for journals only.
 */
export type Heard<M extends Message = Message> = M & {
  from: string;
  group: string;
  incarnation: number;
  counter?: number;
  bytes: number;
  at: number;
};
/**
 * What machines of one node pass on beside the fields of a fact. Journals and inspectors leave it
 * out (`withoutState`), because it would be most of their output.
 */
interface WithinNode {
  /** The state after the entry, so that only the replica applies commands. */
  'replica.committed': { state?: State };
}
type Beside<K> = K extends keyof WithinNode ? WithinNode[K] : unknown;
/** A fact as a machine emits it. */
export type Fact = {
  [K in FactType]: { type: K } & Static<(typeof facts)[K]> & Beside<K>;
}[FactType];
/** The event as journals and inspectors record it. */
export const withoutState = <E extends { readonly type: string }>(event: E): E => {
  if (event.type !== 'replica.committed') return event;
  const { state: _, ...rest } = event as E & { state?: unknown };
  return rest as unknown as E;
};
/** The bus stamps every event with the node's monotonic clock, in milliseconds. */
export type Stamped<E> = E & { at: number };

/**
 * Asks the wire to send a message to all nodes, to a peer, or to an address if the node there is
 * not known yet.
 */
export type Send<M extends Message = Message> = {
  type: 'wire.send';
  to: string | { host: string; port: number };
  message: M;
};
/** The address of all nodes. No node may have this id. */
export const ALL = '*';

/** Asks for a durable write. The answer is `storage.written` with the same owner and ticket. */
export type Write = {
  type: 'storage.write';
  owner: string;
  ticket: number;
  puts: { key: string; value: unknown }[];
  /** Removes all keys from `from` (inclusive) to `until` (exclusive), before `puts` are written. */
  removes: { from: string; until: string }[];
};
/**
 * Asks to empty the store, give it another id and write `puts`, in one durable step. The answer is
 * the same as for a write. This incarnation writes and sends nothing afterwards.
 */
export type Reset = {
  type: 'storage.reset';
  owner: string;
  ticket: number;
  puts: { key: string; value: unknown }[];
};
/**
 * Asks for a `clock.due` when the node's clock reaches `atMs`. A later request with the same id
 * replaces it.
 */
export type Wake = { type: 'clock.wake'; id: string; atMs: number };
/** Asks for the time of day, which `clock.told` answers. */
export type AskHour = { type: 'clock.ask' };
/** Asks the lamp driver to show timelines. Instants are on the node's clock. */
export type Show = {
  type: 'lamps.show';
  /** Returned in `lamps.accepted`. */
  ticket?: number;
  /**
   * How exactly the driver's clock has to be known. If it is known less exactly, the sequence is
   * not sent, and the node gets `lamps.ready` with the present bound.
   */
  boundMs?: number;
  notAfterMs: number;
  timelines: Record<string, { lamp: Static<typeof lampSchema>; untilMs: number }[]>;
  /**
   * Instead of timelines: end every green, then flash or turn dark until this instant or the next
   * sequence, because people ordered it.
   */
  flash?: Flash;
};
export interface Flash {
  /** `red`: flashing red, until the other cabinets of a shared intersection are ready. */
  lamps: 'amber' | 'dark' | 'red';
  untilMs: number;
}
/** Asks the replica to have `command` appended to the log. The answer is `replica.answered`. */
export type Ask = { type: 'replica.request'; owner: string; ticket: number; command: Command };
/** Asks to read the committed state without a log entry. The answer is `lease.answered`. */
export type AskRead = { type: 'lease.ask'; owner: string; ticket: number };
/** Asks the lamp driver's client to leave the lamps cleanly. */
export type LeaveLamps = { type: 'lamps.leave' };
export type Request = Send | Write | Reset | Wake | AskHour | Show | Ask | AskRead | LeaveLamps;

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
/** Whether an event of the bus asks for something. All others are messages or facts. */
export const isRequest = (type: string): boolean => Object.hasOwn(requests, type);

/** Every event on a node's bus. */
export type BusEvent = Heard | Stamped<Fact> | Stamped<Request>;
/** The events named by `Type`. */
export type Only<E extends { type: string }, Type extends E['type']> = Extract<E, { type: Type }>;
/** A received message of this type. */
export type HeardAs<K extends MessageType> = Heard<Only<Message, K>>;
/** A fact of this type, stamped. */
export type FactAs<K extends FactType> = Stamped<Only<Fact, K>>;
/** Everything that a machine may emit. */
export type Emitted = Fact | Request;
