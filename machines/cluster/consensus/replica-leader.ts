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
import { requestIdOf, VOTERS_MAX, type Voter } from '../../../protocol/cluster/log-commands.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { validateActiveContract } from '../../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import {
  type Command,
  commandSchemas,
  type Entry,
} from '../../../protocol/district/log/log-commands.ts';
import type { Origin } from '../../../protocol/district/log/registers.ts';
import { lookUp, withKey } from '../../collections/immutable-map.ts';
import {
  buildFollowUp,
  findProposalProblems,
  findRefusalCode,
  findRepeatedAdmission,
} from '../../district/proposals/leader-rules.ts';
import { countChars, entriesAfter, type Log, lastIndexOf, termAt } from './log.ts';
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
export const openTerm = (replica: Replica, term: number): Step => {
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
  const command: Command = { kind: 'term.open', leader: replica.id, origin: selectOrigin(opened) };
  return flush(withFollowUp(withEntry(opened, command), command));
};

/**
 * Versions order the commands of one origin as Raft does. A sole voter starts a new origin in each
 * term, because a copy of its store could lead the same terms with other commands.
 */
const selectOrigin = (replica: Replica): Origin => {
  const { store, incarnation, term, log } = replica;
  const current = votersOf(replica).voters.length > 1 && tentativeState(replica).registers?.cluster;
  return { cluster: current || digestOf([store, incarnation, term, lastIndexOf(log)]), term };
};

/** Appends the command that must follow the one just appended, if there is one. */
const withFollowUp = (replica: Replica, command: Command): Replica => {
  const followUp = buildFollowUp(tentativeState(replica), command, () => selectOrigin(replica));
  return followUp ? withEntry(replica, followUp) : replica;
};

/**
 * Validates `command` and appends it to the in-memory log, or returns the reasons for rejecting it.
 * Sending and persisting are left to `flush`.
 *
 * @param applied The index up to which the proposer may have applied the log.
 */
export const propose = (
  replica: Replica,
  command: Command,
  applied = replica.commit,
): { next: Replica; result: ProposalResult } => {
  const index =
    findRepeated(replica.log, command) ??
    findRepeatedAdmission(replica.log, tentativeState(replica), command, applied);
  if (index !== undefined)
    return { next: replica, result: { problems: [], transient: false, index } };
  const validation = validateProposal(replica, command);
  if (validation.problems.length > 0) return { next: replica, result: validation };
  const next = withEntry(replica, command);
  const result = { problems: [], transient: false, index: lastIndexOf(next.log) };
  return { next: withFollowUp(next, command), result };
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

export const validateProposal = (replica: Replica, command: Command): ProposalResult => {
  const { log, commit, term } = replica;
  const malformations = checkCommandFormat(commandSchemas, command);
  if (malformations.length > 0) return reject(malformations);
  if (lastIndexOf(log) - commit >= UNCOMMITTED_MAX)
    return retryLater('too many commands are waiting to be committed');
  if (command.kind === 'term.open') return reject(['only a new leader can open a term']);
  if (command.kind === 'registers.begin') return reject(['only the leader begins the registers']);
  if (isOnTimescale(command) && command.term !== term) {
    // A command that grants a lease to show green may only be appended in the term in which the
    // command was created. A new leader assumes that its predecessors proposed all such commands
    // before its own term began, so it rejects any that arrive later.
    return reject([
      `the command uses the leader clock of term ${command.term}, but the current term is ${term}`,
    ]);
  }
  if (command.kind === 'actor.commit' && command.term !== term)
    return reject([`the state was computed in term ${command.term}, but the term is ${term}`]);
  if (command.kind === 'contract.prepare') {
    // Validate against this node's timing parameters, because the log does not contain the initial
    // cluster configuration.
    const problems = validateActiveContract(replica.timing, command.from);
    if (problems.length > 0) return reject(problems);
  }
  if (command.kind === 'voters.change') {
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
  const state = tentativeState(replica);
  const problems = findProposalProblems(replica, state, command);
  const code = problems.length > 0 ? findRefusalCode(state, command) : undefined;
  return { ...reject(problems), ...(code !== undefined && { code }) };
};

const isOnTimescale = (command: Command) =>
  command.kind === 'timescale.open' ||
  command.kind === 'right.grant' ||
  command.kind === 'right.rest';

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
export const handleWriteCompleted = (replica: Replica): Step => {
  const flushed = flush(replica);
  const advanced = advanceCommit(flushed.next);
  return { next: advanced.next, emits: [...flushed.emits, ...advanced.emits] };
};

export const handleAck = (
  replica: Replica,
  { from, index, store }: InboundMessageOf<'replica.ack'>,
): Step => {
  const follower = followerOf(replica, from, store);
  if (index <= follower.match || index > lastIndexOf(replica.log))
    return { next: replica, emits: [] };
  const followers = withKey(replica.followers, from, { ...follower, match: index });
  return advanceCommit({ ...replica, followers });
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

const advanceCommit = (replica: Replica): Step => {
  const index = computeQuorumIndex(replica, votersOf(replica).voters);
  if (index <= replica.commit || termAt(replica.log, index) !== replica.term) {
    return { next: replica, emits: [] };
  }
  const committed = commitThrough(replica, index);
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
