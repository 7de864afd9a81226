/**
 * Defines the cluster's local events (`facts`), which stay within a node. Each schema also provides
 * the TypeScript type. The journal reference is generated from the schemas and their comments.
 */
import { count, type TProperties, Type } from '../schema.ts';
import { addressFields, command, digest, milliseconds, text } from './event-fields.ts';
import { hashSchema, keyStatusSchema } from './key-records.ts';
import { nameSchema, stateSchema, voterSchema } from './log-commands.ts';
import { topologySchema } from './membership-messages.ts';
import { failureCodeSchema, leaderLossCodeSchema, suspicionCodeSchema } from './reason-codes.ts';
import { localClockSchema, timeSourceSchema } from './time-base.ts';
import { timingSchema } from './timing.ts';

const peer = nameSchema;
const reason = text;

/** Declares an event that no machine or I/O actor handles. It is read from the journal or the bus. */
export const readBy = <Fields extends TProperties>(readers: string, fields: Fields) =>
  Type.Object(fields, { readBy: readers });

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
  /** An operator requested that this node stop. */
  'node.stopping': Type.Object({}),
  /** An application asks its member to step down, if it leads, in favour of one of any `successors`. */
  'node.resigning': Type.Object({ successors: Type.Optional(Type.Array(Type.String())) }),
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
  /**
   * The committed entries up to `index` are arriving late. `orders` has the digests of the
   * overrides that are in force at this node's intersection after them.
   */
  'replica.behind': Type.Object({ index: count, term: count, orders: Type.Array(digest) }),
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
  /** The failure detector has declared a peer failed. `code` says why. */
  'detector.failed': Type.Object({ peer, reason, code: Type.Optional(failureCodeSchema) }),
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

  // Inputs that a node's own machines and devices may give to the cluster. Only a district does, and
  // its journals have fixed their names.

  /** The lamp driver rejects this node because it has accepted a newer incarnation (`by`). */
  'lamps.outlived': Type.Object({ by: count }),
  /** The log contains a newer incarnation (`by`) of this node. */
  'holder.outlived': Type.Object({ by: count }),
  /** The lamp driver has stored the key records with this digest. */
  'lamps.keysStored': Type.Object({ digest: hashSchema }),
  /**
   * All right-of-way leases that this node may have held in a previous cluster have expired. The
   * node may now confirm its membership to the current leader and use the leases that this leader
   * grants.
   */
  'holder.settled': Type.Object({}),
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
} as const;

/** Local events that only the node itself has a use for. An application does not receive them. */
export const INTERNAL_FACTS: ReadonlySet<string> = new Set([
  'wire.said',
  'wire.repeated',
  'wire.refused',
  'wire.unproven',
  'storage.written',
  'clock.due',
  'replica.behind',
  'membership.sighted',
  'replica.appended',
]);
