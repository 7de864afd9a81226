/**
 * Follower side of log replication: appends the leader's entries in order, acknowledges those that
 * are on disk, and requests missing ones. Pure helper functions for `replica.ts`.
 */

import type { Emitted, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { State } from '../../../protocol/cluster/log-commands.ts';
import type { Snapshot } from '../../../protocol/cluster/stored-log.ts';
import { parseValidJson } from '../../../protocol/json.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { createLruCache } from '../../collections/lru-cache.ts';
import type { StateMachine } from '../state-machine.ts';
import { entriesAfter, LOG_END, lastIndexOf, logKey, replaceAfter, termAt } from './log.ts';
import {
  CATCH_UP_CHARS,
  commitThrough,
  type Replica,
  type Step,
  votersOf,
  writeFrom,
} from './replica-state.ts';

const unchanged = (next: Replica): Step => ({ next, emits: [] });

/** Discards the snapshot chunks received so far. */
export const dropPartialSnapshot = (replica: Replica): Replica =>
  replica.fetched.text === '' ? replica : { ...replica, fetched: { index: 0, text: '' } };

/**
 * Starts following the leader of a term. Until that leader sends entries, only the committed
 * entries are known to match its log.
 */
export const followLeader = (replica: Replica, term: number, leader: string): Replica =>
  (term === replica.term && leader === replica.leader) || replica.staleLeaders?.includes(leader)
    ? replica
    : { ...replica, term, leader, matched: replica.commit, serving: null };

/**
 * True if the sender is not this replica's leader: its term is stale, the current term has a
 * different leader, or it lacks committed entries.
 */
export const isFromOtherLeader = (
  replica: Replica,
  { term, from }: { term: number; from: string },
): boolean =>
  term < replica.term ||
  replica.staleLeaders?.includes(from) === true ||
  (term === replica.term && replica.leader !== null && replica.leader !== from);

/**
 * Handles Raft's AppendEntries: appends the entries if the preceding entry matches, and otherwise
 * requests the missing entries.
 */
export const appendEntries = (
  stateMachine: StateMachine,
  replica: Replica,
  event: InboundMessageOf<'replica.prepare'>,
): Step => {
  if (isFromOtherLeader(replica, event)) return unchanged(replica);
  const following = followLeader(replica, event.term, event.from);
  const { log, base, commit } = following;
  // Skip entries that the snapshot covers: they are committed, so they match the leader's log.
  const skipped = Math.max(0, base.index - event.prevIndex, log.offset - event.prevIndex);
  const prevIndex = event.prevIndex + skipped;
  const entries = event.entries.slice(skipped);
  if (skipped > event.entries.length) return unchanged(following);
  if (skipped === 0 && termAt(log, prevIndex) !== event.prevTerm) {
    // On a gap, request the entries after the end of the local log. On a term conflict, request all
    // entries after the commit index at once.
    const isGap = prevIndex > lastIndexOf(log);
    return requestMissing(following, isGap ? lastIndexOf(log) : commit, event.at);
  }
  const firstNew = entries.findIndex((entry, k) => termAt(log, prevIndex + 1 + k) !== entry.term);
  const matched = Math.max(following.matched, prevIndex + entries.length);
  const from = prevIndex + 1 + firstNew;
  if (firstNew >= 0 && from <= following.matched)
    return refuseReplacement(following, event.from, from);
  // Only progress lifts the rate limit on requests, so a duplicate batch starts no second transfer.
  const accepted =
    matched > following.matched ? { ...following, matched, nackedAt: null } : following;
  const stored =
    firstNew < 0
      ? { next: accepted, emits: entries.length > 0 ? buildAcks(accepted) : [] }
      : writeFrom({ ...accepted, log: replaceAfter(log, from - 1, entries.slice(firstNew)) }, from);
  const backlog = reportBacklog(following, event);
  const committed = commitMatched(stateMachine, stored.next, event.commit, [
    ...stored.emits,
    ...backlog,
  ]);
  if (!event.hasMore) return committed;
  const requested = requestMissing(committed.next, matched, event.at);
  return { next: requested.next, emits: [...committed.emits, ...requested.emits] };
};

/**
 * A leader only appends to its log (Raft's Leader Append-Only), so one that replaces an entry which
 * it has sent in this term is faulty. The follower may have acknowledged that entry, and keeps it.
 */
const refuseReplacement = (replica: Replica, peer: string, index: number): Step => {
  const reason = `the leader replaces entry ${index}, which it has sent in term ${replica.term}`;
  return { next: replica, emits: [{ type: 'replica.refused', peer, reason }] };
};

/** Passes on what the leader's `describeBacklog` has returned, ahead of the entries. */
const reportBacklog = (
  replica: Replica,
  { commit: index, term, ordersInForce: orders }: InboundMessageOf<'replica.prepare'>,
): Emitted[] =>
  orders && index > replica.commit ? [{ type: 'replica.behind', index, term, orders }] : [];

const commitMatched = (
  stateMachine: StateMachine,
  replica: Replica,
  commit: number,
  emits: readonly Emitted[],
): Step => {
  const committed = commitThrough(stateMachine, replica, Math.min(commit, replica.matched));
  return { next: committed.next, emits: [...emits, ...committed.emits] };
};

const buildAcks = (replica: Replica): Emitted[] => {
  const { id, store, term, leader, durable, matched } = replica;
  if (!votersOf(replica).voters.some((voter) => voter.node === id && voter.store === store)) {
    return [];
  }
  const message = { type: 'replica.ack' as const, term, store, index: Math.min(durable, matched) };
  return [{ type: 'wire.send', to: leader ?? id, message }];
};

/**
 * Sends the leader the highest matching log index that is on this node's disk. Only voters
 * acknowledge, because only voters count towards the quorum. A promoted learner acknowledges the
 * entry that promotes it, which also covers all earlier entries.
 *
 * Rejected alternative: acknowledgements from every node. A large cluster would send hundreds that
 * are never counted.
 */
export const acknowledge = (replica: Replica): Step =>
  replica.leader === null || replica.leader === replica.id
    ? unchanged(replica)
    : { next: replica, emits: buildAcks(replica) };

const requestMissing = (replica: Replica, index: number, now: number): Step => {
  const { nackedAt, leader, timing, omitsHistory } = replica;
  const isRateLimited = nackedAt !== null && now - nackedAt < timing.repairMs;
  if (isRateLimited || leader === null) return unchanged(replica);
  return {
    next: { ...replica, nackedAt: now },
    emits: [
      {
        type: 'wire.send',
        to: leader,
        message: {
          type: 'replica.nack',
          term: replica.term,
          index,
          ...(omitsHistory && { omitsHistory }),
        },
      },
    ],
  };
};

/**
 * Handles the leader's heartbeat, which carries its last index and commit index: commits the
 * matching entries and requests the missing ones.
 */
export const handleLeaderHeartbeat = (
  stateMachine: StateMachine,
  replica: Replica,
  event: InboundMessageOf<'detector.beat'>,
): Step => {
  if (isFromOtherLeader(replica, event) || event.leader !== event.from) return unchanged(replica);
  const following = followLeader(replica, event.term, event.from);
  const committed = commitMatched(stateMachine, following, event.commit, []);
  const { matched, log, awaited, timing, nackedAt } = committed.next;
  if (matched >= event.index) {
    // A leader soon commits an entry of its own term. If its committed log keeps ending at an older
    // entry of ours, the logs have forked, which the leader's last entry will show.
    if (termAt(log, matched) === event.term || event.commit < event.index) return committed;
    const { term, at } = event;
    if (awaited?.term !== term)
      return { ...committed, next: { ...committed.next, awaited: { term, at } } };
    if (at - awaited.at < 2 * timing.heartbeatTimeoutMs) return committed;
  }
  // As with Raft's `nextIndex`, the first request assumes that the whole log matches. A node that has
  // restarted then fetches no entry that it has stored.
  const assumed = nackedAt === null ? lastIndexOf(log) : matched;
  const known = Math.max(0, Math.min(assumed, event.index - 1));
  const requested = requestMissing(committed.next, known, event.at);
  return { next: requested.next, emits: [...committed.emits, ...requested.emits] };
};

/** Without its history, the state of a small district fits one longer chunk, which saves a round trip. */
const selectFirstChunkChars = ({ omitsHistory }: Replica): number | undefined =>
  omitsHistory ? 2 * CATCH_UP_CHARS : undefined;

/** Requests the next snapshot chunk, starting at the end of the data received so far. */
export const fetchSnapshot = (replica: Replica, chars = selectFirstChunkChars(replica)): Step => {
  if (replica.leader === null || replica.leader === replica.id) return unchanged(replica);
  const { index, text } = replica.fetched;
  return {
    next: replica,
    emits: [
      {
        type: 'wire.send',
        to: replica.leader,
        message: {
          type: 'replica.fetch',
          term: replica.term,
          index,
          offset: text.length,
          ...(chars !== undefined && { chars }),
          ...(replica.omitsHistory && { omitsHistory: true }),
        },
      },
    ],
  };
};

/** Like TCP's slow start, doubles the length of the chunks while each takes less than a heartbeat. */
const selectChunkChars = (
  { fetched, timing }: Replica,
  { data, at }: InboundMessageOf<'replica.chunk'>,
): number | undefined =>
  fetched.at !== undefined && at - fetched.at < timing.beatMs
    ? 2 * Math.max(data.length, CATCH_UP_CHARS)
    : undefined;

/** Appends a snapshot chunk, then requests the next chunk or installs the complete snapshot. */
export const receiveChunk = (
  stateMachine: StateMachine,
  replica: Replica,
  chunk: InboundMessageOf<'replica.chunk'>,
): Step & { isComplete: boolean } => {
  const { index, indexTerm, offset, total, data, at } = chunk;
  // The snapshot lacks the last committed entry. Abort the transfer, because a retry would get the
  // same response.
  const { commit, log } = replica;
  if (index < commit || (index === commit && indexTerm !== termAt(log, commit)))
    return { ...unchanged(dropPartialSnapshot(replica)), isComplete: false };
  const receivedText = index === replica.fetched.index ? replica.fetched.text : '';
  if (offset !== receivedText.length) return { ...unchanged(replica), isComplete: false };
  const text = receivedText + data;
  if (text.length < total) {
    const next = { ...replica, fetched: { index, text, at } };
    return { ...fetchSnapshot(next, selectChunkChars(replica, chunk)), isComplete: false };
  }
  const state = parserOf(stateMachine)(text);
  const cleared = dropPartialSnapshot(replica);
  if (!state) return { ...unchanged(cleared), isComplete: false };
  return { ...installSnapshot(cleared, { index, term: indexTerm, state }), isComplete: true };
};

/** Size of the cache of parsed snapshots, which all nodes in one process share. */
const SNAPSHOTS_MAX = 2;
const parserOf = memoise(({ stateSchema }: StateMachine) => {
  const cache = createLruCache<State | undefined>(SNAPSHOTS_MAX);
  const { isValid } = schemaCheck(Type.Unsafe<State>(stateSchema));
  return (text: string) => cache(text, () => parseValidJson(text, isValid));
});

const installSnapshot = (replica: Replica, base: Snapshot): Step => {
  const { index, term, state } = base;
  const ticket = replica.ticket + 1;
  // Retain the entries after the snapshot if the log matches the snapshot's last index and term.
  const logMatches = termAt(replica.log, index) === term;
  const entries = logMatches ? entriesAfter(replica.log, index, Number.POSITIVE_INFINITY) : [];
  const log = { offset: index, offsetTerm: term, entries };
  const next: Replica = {
    ...replica,
    base,
    log,
    state,
    commit: index,
    matched: Math.max(index, logMatches ? replica.matched : index),
    durable: logMatches ? replica.durable : 0,
    writes: [...replica.writes.filter(() => logMatches), { ticket, index: lastIndexOf(log) }],
    ticket,
  };
  return {
    next,
    emits: [
      {
        type: 'storage.write',
        owner: 'replica',
        ticket,
        puts: [{ key: 'base', value: base }],
        removes: [{ from: logKey(0), until: logMatches ? logKey(index + 1) : LOG_END }],
      },
      { type: 'replica.restored', index, term, state },
    ],
  };
};
