/**
 * Replica state, and the operations that leaders and followers share: commit, log compaction and
 * persistence. Pure helper functions for `replica.ts`.
 */

import type { Emitted, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { Command, State, Voter } from '../../../protocol/cluster/log-commands.ts';
import { isKind } from '../../../protocol/cluster/log-commands.ts';
import type { Log, Snapshot } from '../../../protocol/cluster/stored-log.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { applyEntry, type StateMachine } from '../state-machine.ts';
import { planCompaction } from './compaction.ts';
import type { LogPosition } from './log.ts';
import {
  dropThrough,
  entriesAfter,
  LOG_END,
  lastIndexOf,
  lastTermOf,
  lastVoterChangeOf,
  logKey,
  replaceAfter,
  termAt,
} from './log.ts';

/**
 * The length of a resent batch, and of the first chunk of a snapshot. It occupies a link of 128 kbit/s
 * for half a second, so that the leader's heartbeats behind it still arrive in time.
 */
export const CATCH_UP_CHARS = 8_192;

export interface SerialisedSnapshot {
  readonly index: number;
  readonly term: number;
  readonly text: string;
  readonly omitsHistory?: true;
}

export interface Follower {
  readonly store: string;
  /**
   * Highest index that the follower has acknowledged as matching and durable (Raft's `matchIndex`).
   */
  readonly match: number;
  /** Last log index reported in the follower's latest heartbeat. */
  readonly beatIndex: number;
}

export interface Replica<S extends State = State, C extends Command = Command> {
  readonly id: string;
  readonly store: string;
  readonly incarnation?: number;
  readonly timing: Timing;
  readonly term: number;
  readonly leader: string | null;
  readonly base: Snapshot<S>;
  readonly log: Log<C>;
  /** When this node appended each uncommitted entry that is timed, on its own clock. */
  readonly appendTimes?: readonly (LogPosition & { readonly at: number })[];
  /** The replicated state after applying all entries up to `commit`. */
  readonly state: S;
  readonly commit: number;
  /** The commit index of an earlier incarnation, if the host records it. */
  readonly storedCommit?: number;
  /** Highest index up to which the local log is known to match the current leader's log. */
  readonly matched: number;
  /** Highest index persisted on the local disk. */
  readonly durable: number;
  /** Highest log index that the leader has sent to followers and submitted for writing to disk. */
  readonly sent: number;
  readonly ticket: number;
  /**
   * Disk writes in flight. When the write with request id `ticket` completes, the log is durable up
   * to `index`.
   */
  readonly writes: readonly { readonly ticket: number; readonly index: number }[];
  readonly followers: Readonly<Record<string, Follower>>;
  /**
   * Requests forwarded to the leader. Each has two ids: the one in the forwarded message (`sent`),
   * and the one that the original requester chose (`ticket`).
   */
  readonly asked: readonly {
    readonly sent: number;
    readonly owner: string;
    readonly ticket: number;
  }[];
  /**
   * Time of the last request for missing entries, or null if the next request is not rate-limited.
   */
  readonly nackedAt: number | null;
  /** Leader only: the serialised snapshot that is being sent to followers. */
  readonly serving: SerialisedSnapshot | null;
  /** Leader only: the snapshots before `serving`, which slower followers may still be fetching. */
  readonly servedBefore?: readonly SerialisedSnapshot[];
  /** Follower only: the snapshot data received so far, and when its last chunk arrived. */
  readonly fetched: { readonly index: number; readonly text: string; readonly at?: number };
  /** The nodes that have led without entries that this node knows to be committed. */
  readonly staleLeaders?: readonly string[];
  /** The last term whose leader's heartbeat arrived before any entry of that term, and when. */
  readonly awaited?: { readonly term: number; readonly at: number };
  readonly isObserver?: boolean;
  /** True if this observer fetches its snapshots without the history. */
  readonly omitsHistory?: boolean;
}

/** The result of a replica transition: the next state and the events to emit. */
export interface Step<Out = Emitted> {
  readonly next: Replica;
  readonly emits: readonly Out[];
}

/**
 * Returns the current voter set: that of the last voter change in the log, whether or not it is
 * committed.
 */
export const votersOf = ({ base, log }: Replica): { voters: readonly Voter[]; index: number } => {
  const last = lastVoterChangeOf(log);
  const change = log.entries[last]?.command;
  const index = log.offset + last + 1;
  if (isKind(change, 'voters.change') && index > base.index)
    return { voters: change.voters, index };
  return { voters: base.state.voters, index: base.index };
};

/**
 * Returns the voter set before an uncommitted voter change, or an empty list if no change is
 * pending.
 */
const formerVotersOf = ({ state }: Replica, voters: readonly Voter[]): readonly Voter[] => {
  // Compare the voter lists as sets: the replicated state sorts them, whereas a log entry keeps the
  // order that the leader chose.
  const isCurrentVoter = ({ node, store }: Voter) =>
    voters.some((voter) => voter.node === node && voter.store === store);
  const isSame = state.voters.length === voters.length && state.voters.every(isCurrentVoter);
  return isSame ? [] : state.voters;
};

/**
 * Builds the `replica.configured` event that reports the voter set. Returns no event if there are
 * no voters.
 */
export const buildVoterEvents = (replica: Replica): Emitted[] => {
  const { voters, index } = votersOf(replica);
  if (voters.length === 0) return [];
  const former = formerVotersOf(replica, voters);
  const before = former.length > 0 ? { former: [...former] } : {};
  return [{ type: 'replica.configured', voters: [...voters], ...before, index }];
};

/**
 * Caches the state that results from applying a whole log, and the snapshot on which that state is
 * based. The leader validates each command against this state. Without the cache, it would reapply
 * all uncommitted entries for every command.
 */
const tentativeStateCache = new WeakMap<
  Log,
  { readonly stateMachine: object; readonly base: Snapshot; readonly state: State }
>();

/** Returns the state after applying all log entries, including the uncommitted ones. */
export const tentativeState = <S extends State, C extends Command>(
  stateMachine: StateMachine<S, C>,
  { base, state, log, commit }: Replica<S, C>,
): S => {
  const cached = tentativeStateCache.get(log);
  if (cached?.base === base && cached.stateMachine === stateMachine) return cached.state as S;
  const tentative = entriesAfter(log, commit, Number.POSITIVE_INFINITY).reduce(
    (before, { command }) => applyEntry(stateMachine, before, command),
    state,
  );
  tentativeStateCache.set(log, { stateMachine, base, state: tentative });
  return tentative;
};

/** Returns a copy of the replica with `command` appended to its log in the current term. */
export const withEntry = <R extends Replica>(
  stateMachine: StateMachine,
  replica: R,
  command: Command,
): R => {
  const { base, term } = replica;
  const last = lastIndexOf(replica.log);
  const log = replaceAfter(replica.log, last, [{ term, command }]);
  const cached = tentativeStateCache.get(replica.log);
  if (cached?.base === base && cached.stateMachine === stateMachine)
    tentativeStateCache.set(log, {
      ...cached,
      state: applyEntry(stateMachine, cached.state, command),
    });
  return { ...replica, log, matched: last + 1 };
};

/** Records the time of the entry that the leader has appended for a proposal, if it is timed. */
export const recordProposalTime = (
  stateMachine: StateMachine,
  before: Replica,
  next: Replica,
  at: number,
): Replica => {
  const index = lastIndexOf(before.log) + 1;
  const [entry] = entriesAfter(next.log, index - 1, 1);
  if (!entry || !stateMachine.isTimed?.(entry.command)) return next;
  return { ...next, appendTimes: [...(next.appendTimes ?? []), { index, term: entry.term, at }] };
};

/**
 * Records the time of the timed entries that a follower has received while they were new. An entry
 * that is already committed, or stems from an earlier term, may have any age.
 */
export const recordReceiptTimes = (
  stateMachine: StateMachine,
  before: Replica,
  next: Replica,
  { entries, prevIndex, commit, term, at }: InboundMessageOf<'replica.prepare'>,
): Replica => {
  const received = entries.flatMap((entry, k) => {
    const index = prevIndex + 1 + k;
    if (!stateMachine.isTimed?.(entry.command) || entry.term !== term || index <= commit) return [];
    const isAppended = termAt(before.log, index) !== term && termAt(next.log, index) === term;
    return isAppended && index > next.log.offset ? [{ index, term, at }] : [];
  });
  if (received.length === 0) return next;
  return { ...next, appendTimes: [...(next.appendTimes ?? []), ...received] };
};

const findAppendTime = ({ appendTimes }: Replica, { index, term }: LogPosition) => {
  const appended = appendTimes?.find((one) => one.index === index && one.term === term);
  return appended && { appendedAtMs: appended.at };
};

const dropAppendTimes = (replica: Replica, commit: number): Replica => {
  const appendTimes = replica.appendTimes?.filter(({ index }) => index > commit);
  return appendTimes ? { ...replica, appendTimes } : replica;
};

/**
 * Commits up to `index`: applies each entry, emits it with the resulting state, and compacts the
 * log if it is long enough.
 */
export const commitThrough = (
  stateMachine: StateMachine,
  replica: Replica,
  index: number,
): Step => {
  if (index <= replica.commit) return { next: replica, emits: [] };
  let state = replica.state;
  const emits: Emitted[] = [];
  entriesAfter(replica.log, replica.commit, index - replica.commit).forEach((entry, k) => {
    const before = state;
    state = applyEntry(stateMachine, before, entry.command);
    const position = { index: replica.commit + k + 1, term: entry.term, state };
    const time = findAppendTime(replica, position);
    emits.push({ type: 'replica.committed', command: entry.command, ...position, ...time });
    if (stateMachine.isRestoring?.(entry.command, before, state))
      emits.push({ type: 'replica.restored', ...position });
  });
  const compacted = compact({ ...dropAppendTimes(replica, index), state, commit: index });
  return { next: compacted.next, emits: [...emits, ...compacted.emits] };
};

/** The committed entries need not be on this node's disk yet, because writes complete in order. */
const compact = (replica: Replica): Step => {
  const { base, commit, log, state } = replica;
  const offset = planCompaction(log, base, commit);
  if (offset === undefined) return { next: replica, emits: [] };
  const snapshot: Snapshot = { index: commit, term: termAt(log, commit) ?? log.offsetTerm, state };
  const retained = dropThrough(log, offset);
  const ticket = replica.ticket + 1;
  return {
    next: { ...replica, base: snapshot, log: retained, ticket },
    emits: [
      {
        type: 'storage.write',
        owner: 'replica',
        ticket,
        puts: [{ key: 'base', value: snapshot }],
        removes: [{ from: logKey(0), until: logKey(retained.offset + 1) }],
      },
    ],
  };
};

/** Persists the log from index `from` onwards, after truncating the stored log at that index. */
export const writeFrom = (replica: Replica, from: number): Step => {
  const ticket = replica.ticket + 1;
  const last = lastIndexOf(replica.log);
  const puts = entriesAfter(replica.log, from - 1, Number.POSITIVE_INFINITY).map((value, k) => ({
    key: logKey(from + k),
    value,
  }));
  // Writes already in flight may contain entries that have just been overwritten, so their
  // completion only proves durability up to index `from - 1`.
  const clampedWrites = replica.writes.map((write) => ({
    ...write,
    index: Math.min(write.index, from - 1),
  }));
  return {
    next: {
      ...replica,
      ticket,
      durable: Math.min(replica.durable, from - 1),
      writes: [...clampedWrites, { ticket, index: last }],
    },
    emits: [
      {
        type: 'storage.write',
        owner: 'replica',
        ticket,
        puts,
        removes: [{ from: logKey(from), until: LOG_END }],
      },
    ],
  };
};

/**
 * Adds the events that notify the other state machines when the last log index, the commit index or
 * the voter set changes.
 */
export const reportChanges = <Out>(
  before: Replica,
  { next, emits }: Step<Out>,
): Step<Emitted | Out> => {
  if (next === before) return { next, emits };
  const notifications: Emitted[] = [];
  if (!haveSameVoters(before, next)) notifications.push(...buildVoterEvents(next));
  const [oldEnd, newEnd] = [reportedEnd(before), reportedEnd(next)];
  const { commit } = next;
  const hasLogChanged =
    oldEnd.index !== newEnd.index ||
    oldEnd.term !== newEnd.term ||
    oldEnd.matched !== newEnd.matched ||
    oldEnd.hasUnflushed !== newEnd.hasUnflushed ||
    commit !== before.commit;
  if (hasLogChanged) notifications.push({ type: 'replica.appended', ...newEnd, commit });
  return { next, emits: [...notifications, ...emits] };
};

const haveSameVoters = (before: Replica, next: Replica): boolean => {
  const [oldVoters, newVoters] = [votersOf(before).voters, votersOf(next).voters];
  // Fast path: the voter lists are almost always the same objects.
  if (oldVoters === newVoters && before.state.voters === next.state.voters) return true;
  return (
    areSameVoters(oldVoters, newVoters) &&
    areSameVoters(formerVotersOf(before, oldVoters), formerVotersOf(next, newVoters))
  );
};

/**
 * Returns the last log index and term to report to the node's other state machines. Entries that
 * the leader has not flushed yet are excluded, because no node has acknowledged them and no vote
 * may depend on them. After the flush, a single event reports all of them.
 */
const reportedEnd = ({ id, leader, log, sent, matched }: Replica) => {
  const last = lastIndexOf(log);
  const index = leader === id ? Math.min(sent, last) : last;
  return {
    index,
    term: termAt(log, index) ?? lastTermOf(log),
    matched: Math.min(matched, index),
    ...(index < last && { hasUnflushed: true }),
  };
};

const areSameVoters = (some: readonly Voter[], others: readonly Voter[]): boolean =>
  some === others ||
  (some.length === others.length &&
    some.every(({ node, store }, k) => node === others[k]?.node && store === others[k]?.store));
