/**
 * Defines the local events (`facts`), which stay within a node. Each schema also provides the
 * TypeScript type. The journal reference is generated from the schemas and their comments.
 */
import { lampSchema } from '../cabinet/lamp.ts';
import { driverScheduleSchema, fallbackCycleSchema } from '../cabinet/lamp-driver-lines.ts';
import { SENSING, SENSOR_FAULTS, sensorFrameFields } from '../cabinet/sensor-readings.ts';
import { CONTROLS, intersectionSchema } from '../district/district.ts';
import { detectorAssignmentSchema } from '../district/lane.ts';
import { stateSchema } from '../district/log/log-commands.ts';
import { orderSchema } from '../district/log/operator-orders.ts';
import { configuredPlanSchema, planSchema } from '../district/plan.ts';
import { modeReportSchema } from '../district/status/control-mode.ts';
import { terminationSchema } from '../district/status/green-reasons.ts';
import { count, recordOf, type TProperties, Type } from '../schema.ts';
import { addressFields, command, digest, flowFields, milliseconds, text } from './event-fields.ts';
import { hashSchema, keyStatusSchema } from './key-records.ts';
import { nameSchema, voterSchema } from './log-commands.ts';
import { topologySchema } from './membership-messages.ts';
import { leaderLossCodeSchema, suspicionCodeSchema } from './reason-codes.ts';
import { localClockSchema, timeSourceSchema } from './time-base.ts';
import { timingSchema } from './timing.ts';

const peer = nameSchema;
const reason = text;

/** Declares an event that no machine or I/O actor handles. It is read from the journal or the bus. */
const readBy = <Fields extends TProperties>(readers: string, fields: Fields) =>
  Type.Object(fields, { readBy: readers });

const expectedLanes = Type.Array(
  Type.Object({
    lane: text,
    /** The share of the link from a neighbouring intersection that the vehicles fill, up to 1. */
    storageRatio: Type.Optional(Type.Number()),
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
const loopGap = { groups: Type.Array(text), gapS: Type.Number() };

/**
 * Local events, which a machine or an I/O actor emits. The bus delivers each event to every machine
 * of the node that handles its type.
 */
export const facts = {
  /**
   * The transport is listening at this address. The port number may be higher than the configured
   * port if that port was in use.
   */
  'wire.opened': Type.Object({
    ...addressFields,
    /** True if the transport copies each broadcast to every peer, as with seed peers. */
    isUnicast: Type.Optional(Type.Boolean()),
  }),
  /**
   * The connection to a peer was `reset` or `refused`, the peer was `unreachable`, or the send
   * queue was full (`overflow`).
   */
  'wire.lost': Type.Object({
    peer,
    why: Type.Enum(['reset', 'refused', 'unreachable', 'overflow']),
  }),
  /** An incoming message was rejected. `code` is the kind of rejection, as counted in the metrics. */
  'wire.refused': readBy('operators', {
    reason,
    code: Type.Optional(text),
    peer: Type.Optional(text),
  }),
  /**
   * A member's announcement was authentic, but was dropped because its sender has not responded to a
   * freshness challenge yet. If that lasts, the sender does not receive this node's datagrams.
   */
  'wire.unproven': readBy('the alarm list', {
    peer,
    group: Type.String(),
    leader: Type.Optional(nameSchema),
    ...addressFields,
  }),
  /**
   * A message was sent. `counter` is the sequence number of the message within the node's current
   * incarnation.
   */
  'wire.said': readBy('the web UI', { message: text, to: text, counter: count, bytes: count }),
  /** A duplicate message was received and dropped. */
  'wire.repeated': readBy('the web UI', {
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
  'wire.revokedKeyUsed': readBy('the alarm list', { name: text, host: text }),
  /** The write batch with this request id (`ticket`) is durable. */
  'storage.written': Type.Object({ owner: text, ticket: count }),
  /** The store has failed or hangs, so this node can neither vote nor acknowledge entries. */
  'storage.stalled': Type.Object({ reason }),
  /** A store that hung has completed a write. */
  'storage.resumed': Type.Object({}),
  /** A timer set with `clock.wake` has fired. */
  'clock.due': Type.Object({ id: text, atMs: milliseconds }),
  /**
   * The time of day in the district's time zone, in minutes since midnight. It stands still while
   * the clocks repeat an hour. Response to `clock.ask`.
   */
  'clock.told': Type.Object({
    minute: Type.Integer({ minimum: 0, maximum: 1439 }),
    today: Type.Optional(Type.Array(text)),
    yesterday: Type.Optional(Type.Array(text)),
    /** After the clocks have gone forward: the time without that change, and the skipped range. */
    skipped: Type.Optional(
      Type.Object({
        minute: Type.Integer(),
        fromMinute: Type.Integer(),
        toMinute: Type.Integer(),
        today: Type.Array(text),
        yesterday: Type.Array(text),
      }),
    ),
    /** The majority time, in milliseconds since the Unix epoch. */
    wallMs: Type.Optional(Type.Number()),
    /** True if the time is the host's own, because no majority of the clocks has confirmed one. */
    isUnconfirmed: Type.Optional(Type.Boolean()),
  }),
  /**
   * A machine needs a reading of the host's clock. `utcAheadMs` is its UTC minus the node's clock, and
   * `suspendedMs` is the length of a suspension that has just ended.
   */
  'clock.sampleRequested': Type.Object({
    utcAheadMs: Type.Optional(milliseconds),
    suspendedMs: Type.Optional(milliseconds),
  }),
  /**
   * The host clock and the majority time (`district`), each unless it is unset. `zoneChange`
   * is a recent change of the UTC offset under this host's rules. Response to `clock.sampleRequested`.
   */
  'clock.sampled': Type.Object({
    host: Type.Optional(localClockSchema),
    district: Type.Optional(localClockSchema),
    zoneChange: Type.Optional(Type.Object({ fromMs: milliseconds, toMs: milliseconds })),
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
  'orders.doubted': readBy('the alarm list', { orders: Type.Array(orderSchema) }),
  /**
   * The operator overrides at this node's intersection have changed. The `orders` field lists the
   * active overrides.
   */
  'orders.changed': Type.Object({ orders: Type.Array(orderSchema) }),
  /**
   * The node knows the age of a committed preemption or priority call, so it may serve the
   * remainder. A preemption starts at `fromMs` on the node's clock, which a renewal does not postpone.
   */
  'calls.started': Type.Object({
    command,
    ageMs: milliseconds,
    fromMs: Type.Optional(milliseconds),
  }),
  /** The leader clears a preemption, because no node that it reaches knows its age. */
  'calls.dropped': readBy('the alarm list', { id: nameSchema, intersection: text, group: text }),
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
  'fallback.checked': readBy('the alarm list', { reason: Type.Optional(reason) }),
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
  /**
   * The lamp driver has said whether its lamps are real, and whether a node has commanded such lamps
   * before. `isStoreOutdated` is set if it has seen a newer version of the node's store. The event
   * precedes `lamps.ready`.
   */
  'lamps.identified': Type.Object({
    isReal: Type.Boolean(),
    hasRun: Type.Boolean(),
    isStoreOutdated: Type.Optional(Type.Boolean()),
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
  'sensors.failed': readBy('operators', {
    sensor: text,
    fault: Type.Enum(SENSOR_FAULTS),
    reason: Type.Optional(reason),
    groups: Type.Array(text),
  }),
  /** A failed sensor has recovered. */
  'sensors.restored': readBy('operators', { sensor: text }),
  /**
   * A stop-line loop without a stated length behaves like a long zone. The node reports this once
   * after each start, and still treats the loop as a short one. `reason` includes the remedy.
   */
  'sensors.undercounting': readBy('operators', { sensor: text, reason }),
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
    gaps: Type.Optional(Type.Array(Type.Object(loopGap))),
    /**
     * The same for every loop, and 0 if it seems stuck on. It calls and extends its `groups`, unless
     * the district file gives it an `assignment`.
     */
    actuations: Type.Optional(
      Type.Array(Type.Object({ ...loopGap, assignment: Type.Optional(detectorAssignmentSchema) })),
    ),
    /** The lanes that have such a loop, each with the signal groups that its stopped vehicles call. */
    assignedLanes: Type.Optional(Type.Array(Type.Object({ lane: text, calls: Type.Array(text) }))),
    /** Accepted for compatibility, and ignored. */
    discharging: Type.Optional(Type.Array(text)),
    /** The time until each waiting signal group is `overdue`, earliest first. */
    due: Type.Optional(Type.Array(Type.Object({ group: text, inS: Type.Number() }))),
    /**
     * For signal groups with `skipWithoutCall`: the time on the node's clock until which their
     * detectors prove that nobody waits. A group without an entry is never skipped.
     */
    trusted: Type.Optional(Type.Array(Type.Object({ group: text, untilMs: Type.Number() }))),
    /**
     * The fast through groups whose sensors do not cover the dilemma zone, and the share of their
     * drivers that recent ambers have caught there. `announced` lists every group with forecasts, and
     * the arrivals that its amber would meet in each coming second, as multiples of the mean flow.
     * `unmeasured` lists the groups whose flow is unknown, and therefore presumed to be high.
     */
    dilemma: Type.Optional(
      Type.Object({
        share: Type.Number(),
        groups: Type.Array(Type.Object({ group: text, perS: Type.Number() })),
        announced: Type.Array(Type.Object({ group: text, factors: Type.Array(Type.Number()) })),
        unmeasured: Type.Optional(Type.Array(text)),
      }),
    ),
    /** The green signal groups whose queue has yet to leave. */
    queued: Type.Optional(Type.Array(text)),
    /** The signal groups of which a recent green ended before its queue had left. */
    splitFailures: Type.Optional(Type.Array(text)),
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
  /** An application asks its member to step down, if it leads. */
  'node.resigning': Type.Object({}),
  /**
   * An announcement was received from a node that belongs to this district and has a compatible
   * cluster configuration. The announcing node may be in a different cluster. An observer is
   * reported without a cluster and a leader. `isOutdated` marks a node without a cluster that lacks
   * a required feature.
   */
  'membership.sighted': Type.Object({
    peer,
    store: nameSchema,
    group: Type.String(),
    phase: text,
    leader: Type.Optional(nameSchema),
    isRetired: Type.Optional(Type.Boolean()),
    isOutdated: Type.Optional(Type.Boolean()),
    ...addressFields,
  }),
  /**
   * Peers have seen a newer incarnation (`by`) of this node, and no other running node has its id.
   * The node must restart with an incarnation above `by`. `outbids` counts such restarts in
   * succession, including this one.
   */
  'membership.outlived': readBy('the node process', { by: count, outbids: Type.Optional(count) }),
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
  'membership.refused': readBy('operators', {
    peer,
    reason,
    code: Type.Optional(Type.Enum(['contractMismatch'])),
  }),
  /** Another node has this node's id. */
  'membership.duplicate': readBy('the node process', { reason }),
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
  'merge.yielded': readBy('the node process', { group: nameSchema }),
  /** This node stays apart from the cluster `group`, because moving would discard commands. */
  'merge.blocked': readBy('the alarm list', { group: nameSchema, reason }),
  /** Another cluster, or the revocation of its key, says that this node is retired. It shows no green. */
  'merge.retired': Type.Object({}),
  /** The cluster from which this node stayed apart is no longer announced. */
  'merge.unblocked': readBy('the alarm list', {}),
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
  'enrolment.enrolled': readBy('operators', {}),
  /** The leader rejected this node, or the description of its intersection. */
  'enrolment.refused': Type.Object({ reason }),
  /** An intersection was changed, and the node now uses the plans in its current district file. */
  'enrolment.replanned': Type.Object({
    plans: Type.Array(configuredPlanSchema),
    intersections: Type.Optional(Type.Array(text)),
  }),
  /** Whether the description that the node runs may show green. Emitted again when that changes. */
  'description.checked': Type.Object({ allowsGreen: Type.Boolean() }),
  /** The file was compared with the agreed description. `reason` is set if they differ. */
  'description.compared': readBy('the alarm list', { reason: Type.Optional(reason) }),
  /** The node must restart to run another description of its intersection. */
  'description.outdated': readBy('the node process', {}),
  /** The district file was replaced, and has this description of the node's intersection. */
  'node.fileChanged': Type.Object({ intersection: intersectionSchema }),
  /** A technician at the cabinet has accepted that an order may be lost. */
  'node.lossAccepted': Type.Object({}),
  /** A starting node still shows no green, because it cannot compare its file with the district. */
  'startup.held': readBy('the alarm list', {}),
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
  'detector.cleared': readBy('the web UI', { peer }),
  /** The failure detector has declared a peer failed. */
  'detector.failed': Type.Object({ peer, reason }),
  /**
   * This node now monitors every peer (`mesh`, as at start-up), or exchanges heartbeats through the
   * leader (`star`) or with its neighbours on the hash ring (`ring`).
   */
  'detector.topologyChanged': Type.Object({ topology: topologySchema }),
  /** The store of `peer`, which may be this node, has stopped or resumed writing. */
  'detector.storeChanged': Type.Object({ peer, store: nameSchema, canWrite: Type.Boolean() }),
  /** The node has advanced to a new term. */
  'election.advanced': Type.Object({ term: count }),
  /** The node's store is a copy, and now has the log of a leader. Its vote counts again. */
  'election.caughtUp': readBy('the replicated actor', {}),
  /** `leader` was elected leader in `term`. */
  'election.elected': Type.Object({ leader: nameSchema, term: count }),
  /** The node no longer follows the leader of `term`, or no longer leads. `code` says why. */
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
  /**
   * The log entry at `index` is committed. For a call that the node received while it was new,
   * `appendedAtMs` is the time of that on its monotonic clock.
   */
  'replica.committed': Type.Object({
    index: count,
    term: count,
    command,
    appendedAtMs: Type.Optional(milliseconds),
  }),
  /**
   * The leader rejected a peer's command, or a follower a faulty leader's entries. If `code` is set,
   * this event has a different meaning: committed log entries have been lost.
   */
  'replica.refused': readBy('operators', {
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
    code: Type.Optional(text),
  }),
  /**
   * Response to the read request (`lease.ask`) with the same request id (`ticket`). All log entries
   * up to `index` are committed and applied.
   */
  'lease.answered': readBy('the caller of the node’s `read` method', {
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
   * The leader's clock has become the timescale of `term`: cluster time is the leader's
   * monotonic clock plus `offsetMs`. `related` lists earlier terms, newest first, each with the maximum
   * difference between that term's timescale and the new one. Only the leader emits this event.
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
  /** A peer is a live member, but TCP or UDP between it and this voter fails. */
  'progress.unreachable': readBy('the alarm list', { peer, reason }),
  /** An unreachable peer has responded or left, or the leader has changed. */
  'progress.cleared': readBy('the alarm list', { peer }),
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
  'holder.changed': readBy('journal readers', { mode: text }),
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
   * does not drift. `local` and `isConfirmed` are those of the leader's response.
   */
  'timekeeper.synced': Type.Object({
    offsetMs: milliseconds,
    boundMs: milliseconds,
    term: count,
    isOwn: Type.Boolean(),
    local: Type.Optional(localClockSchema),
    isConfirmed: Type.Optional(Type.Boolean()),
  }),
  /**
   * The node's time base has changed. `source` is `leader`, `carried` (from the last leader) or
   * `host`. The cycles of the node's intersection count in its clock plus `offsetMs`, and those of
   * the district's plan in its clock plus `planOffsetMs`. The former restart when its clock reaches
   * `midnightMs`, unless they count in cluster time. A field is absent while it is unknown.
   */
  'timebase.changed': Type.Object({
    source: timeSourceSchema,
    local: Type.Optional(localClockSchema),
    isConfirmed: Type.Optional(Type.Boolean()),
    offsetMs: Type.Optional(milliseconds),
    midnightMs: Type.Optional(milliseconds),
    planOffsetMs: Type.Optional(milliseconds),
  }),
  /** The node runs a plan that it has selected without a leader, or the committed one again. */
  'timetable.selected': Type.Object({ plan: planSchema }),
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
  'phases.terminated': readBy('the event log, metrics and the web UI', {
    intersection: text,
    terminations: Type.Array(terminationSchema),
  }),
  /**
   * For several minutes, queues were much longer than adaptive control predicted. The intersection
   * falls back to its imported fixed-time program for `forS` seconds.
   */
  'phases.doubted': readBy('operators', { forS: Type.Number() }),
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
    /**
     * True if no plan changes the green intervals of a fixed-time program, or an actuated program.
     */
    keepsTimetable: Type.Boolean(),
    keepsActuation: Type.Boolean(),
    /** True if the plan lets the intersection run free. */
    runsFree: Type.Optional(Type.Boolean()),
    /** True if only the plan's cycle limits the drivers that the ambers of a fast approach catch. */
    needsCycle: Type.Optional(Type.Boolean()),
  }),
  /**
   * The control mode or its reason has changed. `reason` says why the intersection is not under
   * adaptive control, whatever `mode` says. It is absent while adaptive control runs.
   */
  'mode.changed': modeReportSchema,
} as const;
