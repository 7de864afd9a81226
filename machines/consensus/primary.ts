/**
 * The primary's half of `replica.ts`: orders commands, multicasts them once, and counts the voters'
 * acknowledgements. Pure helper functions; `catch-up.ts` sends again what was lost.
 *
 * Only entries of the primary's own term are committed by counting (Raft section 5.4.2).
 */

import {
  ALL,
  CHUNK_CHARS_MAX,
  type HeardAs,
  PREPARE_ENTRIES_MAX,
} from '../../protocol/cluster/event.ts';
import { type Command, type Entry, VOTERS_MAX } from '../../protocol/cluster/log-commands.ts';
import { lookUp, withKey } from '../collections/immutable-map.ts';
import { problemsOf } from '../replicated-state/apply-command.ts';
import { notInForce } from '../replicated-state/contract-commands.ts';
import { entriesAfter, type Log, lastIndexOf, termAt } from './log.ts';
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
 * Uncommitted entries that may exist at once. Further commands are refused until some are
 * committed.
 */
export const UNCOMMITTED_MAX = 1024;
/** Writes that may be under way at once. Entries that arrive meanwhile share the next one. */
const WRITES_MAX = 2;

/** Starts a term with an entry of its own, because only such an entry commits the earlier ones. */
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
  return flush(withEntry(opened, { kind: 'term.open', leader: replica.id }));
};

/** Appends `command`, or returns why not. It neither sends nor writes. */
export const propose = (
  replica: Replica,
  command: Command,
): { next: Replica; verdict: Verdict } => {
  const refusal = checkCommand(replica, command);
  if (refusal.problems.length > 0) return { next: replica, verdict: refusal };
  const next = withEntry(replica, command);
  return { next, verdict: { problems: [], transient: false, index: lastIndexOf(next.log) } };
};

/**
 * The index of the appended command, or why it was refused. If `transient`, a retry may succeed.
 */
export interface Verdict {
  readonly problems: readonly string[];
  readonly transient: boolean;
  readonly index?: number;
}

const retryLater = (problem: string): Verdict => ({ problems: [problem], transient: true });
const reject = (problems: readonly string[]): Verdict => ({ problems, transient: false });

const checkCommand = (replica: Replica, command: Command): Verdict => {
  const { log, commit, term } = replica;
  if (lastIndexOf(log) - commit >= UNCOMMITTED_MAX)
    return retryLater('too many commands are waiting to be committed');
  if (command.kind === 'term.open') return reject(['only a new leader opens a term']);
  if (isOnTimescale(command) && command.term !== term) {
    // A leader's grants may only stand in its own log, because the next leader relies on all rights
    // having been proposed before its own term. So grants of other nodes are not accepted.
    return reject([`the timescale of term ${command.term} is not that of term ${term}`]);
  }
  if (command.kind === 'contract.prepare') {
    // The log does not contain the contract that was in force before the first change.
    const problems = notInForce(replica.timing, command.from);
    if (problems.length > 0) return reject(problems);
  }
  if (command.kind === 'voters.change') {
    // Raft's single-server membership changes, with the correction of July 2015 (raft-dev): an
    // entry of the leader's own term must be committed, and so must the previous change.
    if (termAt(log, commit) !== term) return retryLater('nothing of this term is committed yet');
    const pending = entriesAfter(log, commit, Number.POSITIVE_INFINITY);
    if (pending.some((entry) => entry.command.kind === 'voters.change')) {
      return retryLater('another change of voters is under way');
    }
    if (command.voters.length > VOTERS_MAX + 1) return reject([`at most ${VOTERS_MAX} voters`]);
  }
  return reject(problemsOf(tentativeState(replica), command));
};

const isOnTimescale = (command: Command) =>
  command.kind === 'timescale.open' ||
  command.kind === 'right.grant' ||
  command.kind === 'right.rest';

/**
 * Sends and writes the entries appended since the last time, unless enough writes are under way.
 */
export const flush = (replica: Replica): Step => {
  const last = lastIndexOf(replica.log);
  if (replica.sent >= last || replica.writes.length >= WRITES_MAX) {
    return { next: replica, emits: [] };
  }
  const first = replica.sent + 1;
  const written = writeFrom(replica, first);
  const emits = [...written.emits];
  for (let index = first; index <= last; ) {
    const message = prepareMessage(replica, index - 1);
    emits.push({ type: 'wire.send', to: ALL, message });
    index += message.entries.length;
  }
  return { next: { ...written.next, sent: last }, emits };
};

/** Writes the entries that were still waiting, because this node no longer leads. */
export const writeUnsent = (replica: Replica): Step => {
  const last = lastIndexOf(replica.log);
  if (replica.sent >= last) return { next: replica, emits: [] };
  const written = writeFrom(replica, replica.sent + 1);
  return { next: { ...written.next, sent: last }, emits: written.emits };
};

/** The other voters that are known to have all entries of this primary. */
export const holdersOf = (replica: Replica): string[] =>
  otherVotersOf(replica)
    .filter(({ node, store }) => {
      const known = lookUp(replica.followers, node);
      return known?.store === store && known.match >= lastIndexOf(replica.log);
    })
    .map(({ node }) => node);

const otherVotersOf = (replica: Replica) =>
  votersOf(replica).voters.filter(({ node }) => node !== replica.id);

/** Whether leadership can be handed over at once. */
export const isDrained = (replica: Replica): boolean =>
  otherVotersOf(replica).length === 0 || holdersOf(replica).length > 0;

/** The entries that fit one message: limited in number and in characters, but at least one. */
const batchAfter = (log: Log, index: number): Entry[] => {
  const entries = [...entriesAfter(log, index, PREPARE_ENTRIES_MAX)];
  let chars = 0;
  const tooMany = entries.findIndex((entry, k) => {
    chars += JSON.stringify(entry).length;
    return k > 0 && chars > CHUNK_CHARS_MAX;
  });
  return tooMany < 0 ? entries : entries.slice(0, tooMany);
};

/** A message with the entries after an index, as many as fit. */
export const prepareMessage = (replica: Replica, prevIndex: number) => ({
  type: 'replica.prepare' as const,
  term: replica.term,
  prevIndex,
  prevTerm: termAt(replica.log, prevIndex) ?? 0,
  entries: batchAfter(replica.log, prevIndex),
  commit: replica.commit,
});

/** A write to our own disk is done. */
export const noteWritten = (replica: Replica): Step => {
  const flushed = flush(replica);
  const counted = countAcks(flushed.next);
  return { next: counted.next, emits: [...flushed.emits, ...counted.emits] };
};

export const noteAck = (replica: Replica, { from, index, store }: HeardAs<'replica.ack'>): Step => {
  const known = followerOf(replica, from, store);
  if (index <= known.match || index > lastIndexOf(replica.log)) return { next: replica, emits: [] };
  const followers = withKey(replica.followers, from, { ...known, match: index });
  return countAcks({ ...replica, followers });
};

/** What is known of a follower. After it has lost its store, nothing is. */
export const followerOf = ({ followers }: Replica, peer: string, store: string): Follower => {
  const known = lookUp(followers, peer);
  return known?.store === store ? known : { store, match: 0, beatIndex: -1 };
};

const countAcks = (replica: Replica): Step => {
  const { voters } = votersOf(replica);
  const reached = voters
    .map(({ node, store }) => {
      if (node === replica.id) return store === replica.store ? replica.durable : 0;
      const follower = lookUp(replica.followers, node);
      return follower?.store === store ? follower.match : 0;
    })
    .sort((a, b) => b - a);
  const index = reached[Math.floor(voters.length / 2)] ?? 0;
  if (index <= replica.commit || termAt(replica.log, index) !== replica.term) {
    return { next: replica, emits: [] };
  }
  const committed = commitThrough(replica, index);
  // Backups learn of the commit with the next entries, or at once if there are none.
  const isIdle = index >= lastIndexOf(committed.next.log);
  const tell = {
    type: 'wire.send' as const,
    to: ALL,
    message: {
      ...prepareMessage(committed.next, lastIndexOf(committed.next.log)),
      entries: [],
    },
  };
  return { next: committed.next, emits: [...committed.emits, ...(isIdle ? [tell] : [])] };
};
