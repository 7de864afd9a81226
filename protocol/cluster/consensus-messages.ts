/** The messages of Raft, of read leases and of the cluster time. */

import { count, Type } from '../schema.ts';
import { command, digest, milliseconds, text } from './event-fields.ts';
import { nameSchema } from './log-commands.ts';
import {
  lastIndex,
  lastTerm,
  type MessageDefinition,
  optional,
  required,
  store,
  term,
} from './message-definition.ts';
import { batchSchema } from './replicated-actor.ts';
import { localClockSchema } from './time-base.ts';

/** Maximum number of entries in one `replica.prepare`. */
export const PREPARE_ENTRIES_MAX = 64;
/** Maximum length of the snapshot data in one `replica.chunk`, in characters. */
export const CHUNK_CHARS_MAX = 65_536;
/** Maximum length of a snapshot, in characters. */
export const SNAPSHOT_CHARS_MAX = 67_108_864;

/** Maximum number of digests in the field `ordersInForce`, which only a district sends. */
export const ORDERS_IN_FORCE_MAX = 300;

export const omitsHistory = optional(
  Type.Boolean(),
  'True if the sender is an observer that needs the replicated state without its `history`. The recipient may ignore this.',
);

const isCopy = optional(
  Type.Boolean(),
  'True if the sender’s store is a copy that has not caught up with a leader. Its grant then counts only if all voters grant theirs.',
);

export const consensusMessages = {
  /**
   * Pre-vote request: checks whether the recipient would vote for the sender in `term`. A pre-vote
   * does not change the state of any node (Raft thesis, section 9.6).
   */
  'election.poll': {
    scope: 'group',
    from: 'a voter that has no leader, once its election delay has elapsed',
    to: 'every node',
    via: 'all',
    when: 'Sent when a voter has lost contact with the leader. The voter first waits for `placeSpacingMs` multiplied by its rank among the voters. A pre-vote request does not change the state of any node.',
    payload: Type.Object({
      term: required(count, 'Term of the prospective election: the sender’s term plus one.'),
      lastTerm,
      lastIndex,
    }),
  },
  /** Pre-vote response. A rejection contains the term and index of the voter's last log entry. */
  'election.lean': {
    scope: 'group',
    from: 'any node',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to a pre-vote request. A node rejects the pre-vote if it has a leader or if its own log is more up to date than the candidate’s.',
    payload: Type.Object({
      term: required(
        count,
        'If the pre-vote is granted, this is the term from the request. Otherwise it is the sender’s current term.',
      ),
      store,
      granted: required(Type.Boolean(), 'True if the sender would vote for the candidate.'),
      lastTerm,
      lastIndex,
      isCopy,
    }),
  },
  /** RequestVote: a candidate requests votes (Raft, section 5.2). */
  'election.claim': {
    scope: 'group',
    from: 'a candidate',
    to: 'every node',
    via: 'all',
    when: 'Sent once the candidate has persisted its vote for itself. A node becomes a candidate when a majority grants its pre-vote or when the leader transfers leadership to it.',
    payload: Type.Object({
      term: required(count, 'Term of the election.'),
      transfer: required(
        Type.Boolean(),
        'True if the leader requested this election to transfer its leadership. A node that has a leader ignores vote requests unless `transfer` is true.',
      ),
      lastTerm,
      lastIndex,
    }),
  },
  /** RequestVote response. A node grants at most one vote per term. */
  'election.vote': {
    scope: 'group',
    from: 'any node',
    to: 'the candidate',
    via: 'one',
    when: 'A granted vote is sent once it has been persisted. A rejection is sent immediately.',
    payload: Type.Object({
      term,
      store,
      granted: required(Type.Boolean(), 'True if the sender votes for the candidate in this term.'),
      lastTerm,
      lastIndex,
      isCopy,
    }),
  },
  /**
   * TimeoutNow: a leader that is shutting down instructs an up-to-date voter to start an election
   * immediately (Raft thesis, section 3.10).
   */
  'election.handover': {
    scope: 'group',
    from: 'a leader that is shutting down',
    to: 'a voter that has all of the leader’s log entries',
    via: 'one',
    when: 'Sent once the leader has stopped accepting commands and has sent its last entries.',
    payload: Type.Object({
      term: required(
        count,
        'Term of the leader. The recipient immediately starts an election for the next term.',
      ),
    }),
  },
  /** AppendEntries: the leader's entries after (`prevIndex`, `prevTerm`), and its commit index. */
  'replica.prepare': {
    scope: 'group',
    from: 'the leader',
    to: 'every node, or a single node that lacks entries',
    via: 'both',
    when: 'The leader sends this message when it appends commands, when a node is missing entries, or when the commit index advances and no new entry is available to carry the update. A message that does not fit in a datagram, or that belongs to a replicated actor with a key, is sent to each node over TCP.',
    payload: Type.Object({
      term: required(count, 'Term of the leader.'),
      prevIndex: required(count, 'Index of the entry that precedes `entries`.'),
      prevTerm: required(count, 'Term of the entry at `prevIndex`.'),
      entries: required(
        Type.Array(Type.Object({ term: count, command }), { maxItems: PREPARE_ENTRIES_MAX }),
        'Log entries, in index order. The list may be empty.',
      ),
      commit: required(count, 'Commit index of the leader.'),
      ordersInForce: optional(
        Type.Array(digest, { maxItems: ORDERS_IN_FORCE_MAX }),
        'Set if committed entries that give or end overrides are sent again: the digests of the overrides that are in force at the receiver’s intersection at index `commit`. Until the receiver has reached that index, it adopts no other override.',
      ),
      hasMore: optional(
        Type.Boolean(),
        'Set if entries are sent again and further ones follow. The receiver may request those at once with `replica.nack`.',
      ),
    }),
  },
  /** AppendEntries success: the follower has persisted the leader's log up to `index`. */
  'replica.ack': {
    scope: 'group',
    from: 'a voter',
    to: 'the leader',
    via: 'one',
    when: 'Sent once the voter has persisted new entries from the leader, and repeated if the leader resends those entries.',
    payload: Type.Object({
      term,
      store,
      index: required(
        count,
        'Last index up to which the sender’s log is persisted and matches the leader’s.',
      ),
    }),
  },
  /**
   * AppendEntries failure: the follower needs the entries after `index`, the last index at which
   * its log may match the leader's.
   */
  'replica.nack': {
    scope: 'group',
    from: 'any node',
    to: 'the leader',
    via: 'one',
    when: 'Sent when received entries are not contiguous with the node’s log, or when the leader’s heartbeat shows that entries are missing. A node requests missing entries at most once per `repairMs`.',
    payload: Type.Object({
      term,
      index: required(
        count,
        'Last index at which the sender’s log may match the leader’s. The sender reports its last log index if entries are missing, or its commit index if entries conflict.',
      ),
      lost: optional(
        count,
        'Index of the last committed entry that the sender has but the leader lacks, if any. If `lost` is set, the leader reports the data loss and sends no entries in response.',
      ),
      isMember: optional(
        Type.Boolean(),
        'Set together with `lost` by a sender that is not an observer. A leader that is the only voter then continues under a new cluster name.',
      ),
      omitsHistory,
    }),
  },
  'replica.fetch': {
    scope: 'group',
    from: 'a node that has no replicated state or has received part of a snapshot',
    to: 'the leader',
    via: 'one',
    when: 'Sent after the node joins a cluster that it did not bootstrap, and after it receives each snapshot chunk except the last. The request is retried every `retryMs`.',
    payload: Type.Object({
      term,
      index: required(
        count,
        'Log index of the requested snapshot, or 0 to request the latest snapshot.',
      ),
      offset: required(
        count,
        'Number of characters of the snapshot that the node has already received.',
      ),
      chars: optional(
        count,
        'Length of the requested chunk, from 8,192 (the default) to 65,536 characters.',
      ),
      omitsHistory,
    }),
  },
  /**
   * InstallSnapshot: one chunk of the snapshot at `index`, whose full length is `total` characters.
   */
  'replica.chunk': {
    scope: 'group',
    from: 'the leader',
    to: 'a node that requests a snapshot or lacks entries that are no longer in the log',
    via: 'one',
    when: 'Sent immediately when a node requests a snapshot or needs log entries that have been compacted.',
    payload: Type.Object({
      term,
      index: required(count, 'Index of the last entry in the snapshot.'),
      indexTerm: required(count, 'Term of the last entry in the snapshot.'),
      offset: required(count, 'Offset of this chunk in the snapshot, in characters.'),
      total: required(
        Type.Integer({ minimum: 0, maximum: SNAPSHOT_CHARS_MAX }),
        'Length of the whole snapshot, in characters. The snapshot is the replicated state as JSON.',
      ),
      data: required(Type.String({ maxLength: CHUNK_CHARS_MAX }), 'Content of the chunk.'),
    }),
  },
  'replica.propose': {
    scope: 'group',
    from: 'any node, or an operator’s CLI command',
    to: 'the leader',
    via: 'one',
    when: 'Sent to request that a command be appended to the log.',
    payload: Type.Object({
      ticket: required(count, 'Request id, which the response echoes.'),
      command: required(command, 'Command to append.'),
      commit: optional(
        count,
        'Commit index of the sender. The leader does not append an admission again that the sender will find after this index.',
      ),
    }),
  },
  'replica.answer': {
    scope: 'group',
    from: 'the node that received the command',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `replica.propose`. An accepted command has been appended to the leader’s log, but is not yet committed.',
    payload: Type.Object({
      ticket: required(count, 'Request id, copied from the request.'),
      index: optional(count, 'Index of the command in the log.'),
      problems: required(
        Type.Array(text, { maxItems: 100 }),
        'Reasons why the command was rejected. The list is empty if the command was accepted.',
      ),
      transient: required(Type.Boolean(), 'True if the command may be retried.'),
      code: optional(
        nameSchema,
        'Code of a rejection that a program can act on. `ordersChanged`: the overrides that a conditional order displaces have changed. `nodeOutdated`: the node to be admitted lacks a required feature. `rosterDiffers`: that node is retired, or the district describes its intersection otherwise.',
      ),
    }),
  },
  'replica.forward': {
    scope: 'group',
    from: 'a member of a replicated actor',
    to: 'the leader',
    via: 'one',
    when: 'Sent when the member has events, and repeated every `retryMs` until `actor.commit` has their receipt.',
    readBy: 'the replicated actor',
    payload: Type.Object({ batch: required(batchSchema, 'The events, with their numbers.') }),
  },
  'replica.report': {
    scope: 'group',
    from: 'a member of a replicated actor',
    to: 'the leader',
    via: 'one',
    when: 'Sent every `retryMs` while the member has another version of the machine than the committed state, or cannot run that state.',
    readBy: 'the replicated actor',
    payload: Type.Object({
      version: required(Type.String(), 'The version of the sender’s machine.'),
      canRun: required(Type.Boolean(), 'True if that machine can run the committed state.'),
    }),
  },
  'node.events': {
    scope: 'group',
    from: 'a member of an application’s cluster',
    to: 'another member',
    via: 'one',
    when: 'Sent when the application has events for that member, at most every 5 ms, and never repeated.',
    readBy: '`clusterMember`, which drops it if one with a higher `counter` has arrived',
    payload: Type.Object({
      events: required(Type.Array(Type.String()), 'The events in order, each as JSON text.'),
    }),
  },
  'lease.renew': {
    scope: 'group',
    from: 'the leader',
    to: 'every node',
    via: 'all',
    when: 'Sent when the leader must serve a read and has no valid read lease. While reads are pending, the leader tries to renew the lease up to three times, at intervals of `retryMs`.',
    payload: Type.Object({ term, round: required(count, 'Sequence number of the lease renewal.') }),
  },
  'lease.grant': {
    scope: 'group',
    from: 'a voter whose term equals the term of the request',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `lease.renew`. A voter whose term differs from the leader’s does not respond.',
    payload: Type.Object({
      term,
      round: required(count, 'Sequence number of the lease renewal, copied from the request.'),
      store,
    }),
  },
  'timekeeper.ask': {
    scope: 'group',
    from: 'any node except the leader',
    to: 'the leader',
    via: 'one',
    when: 'The first three time requests are sent at intervals of one tenth of `timeSyncMs`. Later requests are sent every `timeSyncMs`.',
    payload: Type.Object({
      sentMs: required(milliseconds, 'Time on the sender’s monotonic clock, in milliseconds.'),
      heard: optional(
        Type.Object({ term: count, groupMs: milliseconds }),
        'The term and cluster time from the leader’s latest clock synchronisation response (`timekeeper.tell`) in this term. By echoing them, the sender proves that it was a cluster member at that time. A node omits the field until all its right-of-way leases from a previous cluster have expired.',
      ),
      host: optional(
        localClockSchema,
        'The local time on the sender’s host: its lead over cluster time (`aheadMs`), and its offset from UTC (`zoneMs`). Absent while that clock is unset, or the sender does not know the cluster time of this term.',
      ),
      local: optional(
        localClockSchema,
        'The local time that the sender uses, in the same form, if it is confirmed. A leader without a confirmed time adopts it.',
      ),
    }),
  },
  'timekeeper.tell': {
    scope: 'group',
    from: 'the leader',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `timekeeper.ask`.',
    payload: Type.Object({
      term,
      sentMs: required(
        milliseconds,
        'Time at which the request was sent, copied from the request.',
      ),
      groupMs: required(
        milliseconds,
        'Cluster time at which the response was sent, in milliseconds.',
      ),
      life: required(count, 'Incarnation of the requesting node.'),
      local: optional(
        localClockSchema,
        'The time base, in the form of the request’s `host`. Cycles count from its midnight if every member has the feature `timeBase`. Absent while no host’s clock is set.',
      ),
      isConfirmed: optional(
        Type.Boolean(),
        'True if `local` continues a time on which a majority of the clocks has agreed. Otherwise a node that has such a time keeps it.',
      ),
    }),
  },
} satisfies Record<string, MessageDefinition>;
