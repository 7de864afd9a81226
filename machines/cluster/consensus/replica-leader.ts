/**
 * Leader side of log replication: orders commands, multicasts each entry once, and counts the
 * voters' acknowledgements. Pure helper functions for `replica.ts`; retransmission is in
 * `catch-up.ts`.
 *
 * Only entries of the leader's own term are committed by counting replicas (Raft section 5.4.2).
 */

import { checkCommandFormat } from '../../../protocol/cluster/command-format.ts';
import {
  CHUNK_CHARS_MAX,
  PREPARE_ENTRIES_MAX,
} from '../../../protocol/cluster/consensus-messages.ts';
import type { InboundMessageOf } from '../../../protocol/cluster/event.ts';
import {
  type Command,
  type Entry,
  isKind,
  requestIdOf,
  type State,
  VOTERS_MAX,
  type Voter,
} from '../../../protocol/cluster/log-commands.ts';
import { NODE_OUTDATED } from '../../../protocol/cluster/refusal-codes.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { findMissingFeatures } from '../../../protocol/cluster/required-features.ts';
import type { Log } from '../../../protocol/cluster/stored-log.ts';
import { validateActiveContract } from '../../../protocol/cluster/timing-change.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import { lookUp, withKey } from '../../collections/immutable-map.ts';
import { isAdmission } from '../commands/roster.ts';
import { isRefusal, type Refusal, type StateMachine } from '../state-machine.ts';
import { countChars, entriesAfter, lastIndexOf, termAt } from './log.ts';
import {
  commitThrough,
  type Follower,
  type Replica,
  type Step,
  tentativeState,
  votersOf,
  withEntry,
  writeFrom,
} from './replica-state.ts';

/**
 * Maximum number of uncommitted entries. Further commands are rejected until some entries commit.
 */
export const UNCOMMITTED_MAX = 1024;
/**
 * Maximum number of disk writes in flight. Entries appended in the meantime are batched into the
 * next write.
 */
const WRITES_MAX = 2;

/**
 * Starts a term by appending a `term.open` entry (Raft's no-op), because entries of earlier terms
 * can only be committed through an entry of the current term.
 */
export const openTerm = (stateMachine: StateMachine, replica: Replica, term: number): Step => {
  const opened: Replica = {
    ...replica,
    term,
    leader: replica.id,
    followers: {},
    asked: [],
    serving: null,
    matched: lastIndexOf(replica.log),
    sent: lastIndexOf(replica.log),
  };
  return flush(append(stateMachine, opened, { kind: 'term.open', leader: replica.id }));
};

/** Appends a command to the in-memory log, with whatever the state machine adds to it. */
const append = (stateMachine: StateMachine, replica: Replica, command: Command): Replica => {
  const state = tentativeState(stateMachine, replica);
  const commands = stateMachine.expand?.(command, state, replica) ?? [command];
  return commands.reduce((next, one) => withEntry(stateMachine, next, one), replica);
};

/**
 * Validates `command` and appends it to the in-memory log, or returns the reasons for rejecting it.
 * Sending and persisting are left to `flush`.
 *
 * @param applied The index up to which the proposer may have applied the log.
 */
export const propose = (
  stateMachine: StateMachine,
  replica: Replica,
  command: Command,
  applied = replica.commit,
): { next: Replica; result: ProposalResult } => {
  const index =
    findRepeated(replica.log, command) ??
    findRepeatedAdmission(replica.log, tentativeState(stateMachine, replica), command, applied);
  if (index !== undefined)
    return { next: replica, result: { problems: [], transient: false, index } };
  const validation = validateProposal(stateMachine, replica, command);
  if (validation.problems.length > 0) return { next: replica, result: validation };
  const result = { problems: [], transient: false, index: lastIndexOf(replica.log) + 1 };
  return { next: append(stateMachine, replica, command), result };
};

/** Another implementation may propose without a commit index, but its heartbeats give a bound. */
export const findAppliedIndex = (
  { followers, commit }: Replica,
  proposal: InboundMessageOf<'replica.propose'>,
): number =>
  proposal.commit ?? Math.min(commit, lookUp(followers, proposal.from)?.beatIndex ?? commit);

/** Returns the index of the entry with the same request id, if the command is a retry. */
const findRepeated = ({ offset, entries }: Log, command: Command): number | undefined => {
  const requestId = requestIdOf(command);
  if (requestId === undefined) return undefined;
  const position = entries.findLastIndex((entry) => requestIdOf(entry.command) === requestId);
  return position < 0 ? undefined : offset + position + 1;
};

/**
 * Returns the log index at which a node will find the admission that it repeats. Returns undefined if
 * the admission must be appended: the node is not registered like this, for example after a dismissal,
 * or it has already applied that entry and so waits for a new one.
 *
 * @param state The state after the whole log.
 * @param applied The index up to which the node may have applied the log.
 */
export const findRepeatedAdmission = (
  { offset, entries }: Log,
  state: State,
  command: Command,
  applied: number,
): number | undefined => {
  if (!isKind(command, 'district.admit')) return undefined;
  const text = canonicalJson(command);
  const member = state.members.find(({ node }) => node === command.node);
  if (canonicalJson({ ...member, kind: command.kind }) !== text) return undefined;
  const position = entries.findLastIndex(
    (entry) => entry.command.kind === command.kind && canonicalJson(entry.command) === text,
  );
  // An entry that has been compacted is in the snapshot at `offset`.
  const index = offset + position + 1;
  return index > applied ? index : undefined;
};

/**
 * The log index of an accepted command, or the reasons for its rejection. If `transient` is true, a
 * retry may succeed.
 */
export interface ProposalResult {
  readonly problems: readonly string[];
  readonly transient: boolean;
  readonly index?: number;
  readonly code?: string;
}

const retryLater = (problem: string): ProposalResult => ({ problems: [problem], transient: true });
const reject = (problems: readonly string[]): ProposalResult => ({ problems, transient: false });

export const validateProposal = (
  stateMachine: StateMachine,
  replica: Replica,
  command: Command,
): ProposalResult => {
  const { log, commit, term } = replica;
  const malformations = checkCommandFormat(stateMachine.commands, command);
  if (malformations.length > 0) return reject(malformations);
  if (lastIndexOf(log) - commit >= UNCOMMITTED_MAX)
    return retryLater('too many commands are waiting to be committed');
  if (command.kind === 'term.open') return reject(['only a new leader can open a term']);
  if (isKind(command, 'contract.prepare')) {
    // Validate against this node's timing parameters, because the log does not contain the initial
    // cluster configuration.
    const problems = validateActiveContract(replica.timing, command.from);
    if (problems.length > 0) return reject(problems);
  }
  if (isKind(command, 'voters.change')) {
    // A single-server membership change may start only after the leader has committed both an entry
    // of its own term and the previous voter change (Raft, with the fix posted to raft-dev in July
    // 2015).
    if (termAt(log, commit) !== term)
      return retryLater('no entry of the current term is committed yet');
    const pending = entriesAfter(log, commit, Number.POSITIVE_INFINITY);
    if (pending.some((entry) => entry.command.kind === 'voters.change')) {
      return retryLater('another voter change is in progress');
    }
    if (command.voters.length > VOTERS_MAX + 1)
      return reject([`a cluster can have at most ${VOTERS_MAX} voters`]);
    // The new voter set takes effect at once, and the failure detector may not have noticed yet that
    // one of its members is gone. Compare etcd's strict reconfiguration check.
    const isRemoval = command.voters.length === votersOf(replica).voters.length - 1;
    if (
      isRemoval &&
      command.voters.length > 0 &&
      computeQuorumIndex(replica, command.voters) < commit
    )
      return retryLater('a majority of the remaining voters has not caught up');
  }
  const state = tentativeState(stateMachine, replica);
  const refusal =
    stateMachine.refuse?.(command, state, replica) ?? findRefusal(stateMachine, state, command);
  return { problems: [], transient: false, ...refusal };
};

/** A stored log may admit an outdated node, so only the leader checks the features. */
const findRefusal = (
  stateMachine: StateMachine,
  state: State,
  command: Command,
): Refusal | undefined => {
  const result = stateMachine.apply(state, command);
  if (isRefusal(result)) return result;
  const problems = isAdmission(command) ? findMissingFeatures(command) : [];
  return problems.length > 0 ? { problems, code: NODE_OUTDATED } : undefined;
};

/**
 * Persists and multicasts the entries appended since the last flush, unless `WRITES_MAX` writes are
 * in flight.
 */
export const flush = (replica: Replica): Step => {
  const last = lastIndexOf(replica.log);
  if (replica.sent >= last || replica.writes.length >= WRITES_MAX) {
    return { next: replica, emits: [] };
  }
  const first = replica.sent + 1;
  const written = writeFrom(replica, first);
  const emits = [...written.emits];
  for (let index = first; index <= last;) {
    const message = buildAppendMessage(replica, index - 1);
    emits.push({ type: 'wire.send', to: ALL, message });
    index += message.entries.length;
  }
  return { next: { ...written.next, sent: last }, emits };
};

/**
 * Persists the entries that have not been flushed, without sending them. Called when this node
 * stops being the leader.
 */
export const writeUnsent = (replica: Replica): Step => {
  const last = lastIndexOf(replica.log);
  if (replica.sent >= last) return { next: replica, emits: [] };
  const written = writeFrom(replica, replica.sent + 1);
  return { next: { ...written.next, sent: last }, emits: written.emits };
};

/** Returns the other voters that have acknowledged the leader's entire log. */
export const findCaughtUpVoters = (replica: Replica): string[] =>
  otherVotersOf(replica)
    .filter(({ node, store }) => {
      const follower = lookUp(replica.followers, node);
      return follower?.store === store && follower.match >= lastIndexOf(replica.log);
    })
    .map(({ node }) => node);

const otherVotersOf = (replica: Replica) =>
  votersOf(replica).voters.filter(({ node }) => node !== replica.id);

/**
 * True if leadership can be transferred immediately: another voter has the entire log, or there is
 * no other voter.
 */
export const isDrained = (replica: Replica): boolean =>
  otherVotersOf(replica).length === 0 || findCaughtUpVoters(replica).length > 0;

/**
 * Returns the entries after `index` that fit in one message. A batch is limited by count and by
 * size, but an oversized first entry is still included.
 */
const batchAfter = (log: Log, index: number, charsMax: number): Entry[] => {
  const entries = [...entriesAfter(log, index, PREPARE_ENTRIES_MAX)];
  if (entries.length <= 1) return entries;
  let chars = 0;
  const overflowIndex = entries.findIndex((entry, k) => {
    chars += countChars(entry);
    return k > 0 && chars > charsMax;
  });
  return overflowIndex < 0 ? entries : entries.slice(0, overflowIndex);
};

/**
 * Builds an AppendEntries message (`replica.prepare`) with as many entries after `prevIndex` as
 * fit.
 */
export const buildAppendMessage = (
  replica: Replica,
  prevIndex: number,
  charsMax = CHUNK_CHARS_MAX,
) => ({
  type: 'replica.prepare' as const,
  term: replica.term,
  prevIndex,
  prevTerm: termAt(replica.log, prevIndex) ?? 0,
  entries: batchAfter(replica.log, prevIndex, charsMax),
  commit: replica.commit,
});

/**
 * Handles a completed local write: flushes pending entries and advances the commit index if
 * possible.
 */
export const handleWriteCompleted = (stateMachine: StateMachine, replica: Replica): Step => {
  const flushed = flush(replica);
  const advanced = advanceCommit(stateMachine, flushed.next);
  return { next: advanced.next, emits: [...flushed.emits, ...advanced.emits] };
};

export const handleAck = (
  stateMachine: StateMachine,
  replica: Replica,
  { from, index, store }: InboundMessageOf<'replica.ack'>,
): Step => {
  const follower = followerOf(replica, from, store);
  if (index <= follower.match || index > lastIndexOf(replica.log))
    return { next: replica, emits: [] };
  const followers = withKey(replica.followers, from, { ...follower, match: index });
  return advanceCommit(stateMachine, { ...replica, followers });
};

/**
 * Returns the replication progress of a follower. Progress is reset if the follower has a new
 * store.
 */
export const followerOf = ({ followers }: Replica, peer: string, store: string): Follower => {
  const follower = lookUp(followers, peer);
  return follower?.store === store ? follower : { store, match: 0, beatIndex: -1 };
};

/** Returns the highest index that a majority of `voters` has acknowledged in this term. */
const computeQuorumIndex = (replica: Replica, voters: readonly Voter[]): number => {
  const matchIndices = voters
    .map(({ node, store }) => {
      if (node === replica.id) return store === replica.store ? replica.durable : 0;
      const follower = lookUp(replica.followers, node);
      return follower?.store === store ? follower.match : 0;
    })
    .sort((a, b) => b - a);
  return matchIndices[Math.floor(voters.length / 2)] ?? 0;
};

const advanceCommit = (stateMachine: StateMachine, replica: Replica): Step => {
  const index = computeQuorumIndex(replica, votersOf(replica).voters);
  if (index <= replica.commit || termAt(replica.log, index) !== replica.term) {
    return { next: replica, emits: [] };
  }
  const committed = commitThrough(stateMachine, replica, index);
  // Followers normally learn the commit index from the next AppendEntries. If no entries are
  // waiting to be sent, send the commit index immediately.
  const isIdle = index >= lastIndexOf(committed.next.log);
  const commitNotice = {
    type: 'wire.send' as const,
    to: ALL,
    message: {
      ...buildAppendMessage(committed.next, lastIndexOf(committed.next.log)),
      entries: [],
    },
  };
  return { next: committed.next, emits: [...committed.emits, ...(isIdle ? [commitNotice] : [])] };
};
