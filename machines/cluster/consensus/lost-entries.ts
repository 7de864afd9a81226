/**
 * Detects a leader that lacks committed entries. Raft's Leader Completeness property (section 5.4.3)
 * rules that out, unless stores were restored from an old backup. Pure helper functions for
 * `replica.ts`.
 *
 * A follower that finds a conflict with a committed entry keeps its log, reports the loss, and does
 * not follow that *stale leader* until it has left or rejoined the view. The other voters can then
 * elect a leader of their own. The log has forked, and both branches may hold commands, so neither
 * is erased:
 * - A sole voter needs nobody's consent to continue under another cluster name (`genesis.ts`), after
 *   which the branches merge.
 * - Otherwise the alarm lasts until an operator gives one branch a new name with `recover`.
 *
 * Entries are compared by index and term, so a fork stays undetected if both branches have reached
 * the same index in the same term under the same leader. A snapshot has no terms, so only the state
 * machine can tell that it lacks something (`continues`).
 *
 * Rejected alternative: the leader includes each follower's acknowledged index in its messages, so
 * that a follower with a restored store detects the rollback before anything is lost. This doubles
 * the state space of the model checker.
 */

import type { Emitted, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import { isKind } from '../../../protocol/cluster/log-commands.ts';
import type { Snapshot } from '../../../protocol/cluster/stored-log.ts';
import { suggestCommand } from '../../../protocol/suggested-command.ts';
import { applyEntry, type StateMachine } from '../state-machine.ts';
import { entriesAfter, lastIndexOf, lastVoterChangeOf, termAt } from './log.ts';
import { dropPartialSnapshot, isFromOtherLeader } from './replica-follower.ts';
import { type Replica, type Step, votersOf } from './replica-state.ts';

/** Maximum number of stale leaders to remember. */
const STALE_LEADERS_MAX = 16;

/**
 * Returns the highest index that is known to be committed. A restart erases the commit index unless
 * the host records it, but a leader appends a voter change only after the previous one is
 * committed.
 */
const findKnownCommit = ({ log, commit: current, storedCommit = 0 }: Replica): number => {
  const commit = Math.max(current, storedCommit);
  const last = lastVoterChangeOf(log);
  if (log.offset + last <= commit) return commit;
  const previous = log.entries.findLastIndex(
    ({ command }, position) => position < last && command.kind === 'voters.change',
  );
  return Math.max(commit, log.offset + previous + 1);
};

/** True if the leader has a different entry at an index up to `commit`. */
const conflictsWithCommitted = (
  { log }: Replica,
  commit: number,
  { prevIndex, prevTerm, entries }: InboundMessageOf<'replica.prepare'>,
): boolean => {
  if (commit === 0 || prevIndex > commit) return false;
  const terms = [prevTerm, ...entries.map(({ term }) => term)];
  return terms.slice(0, commit + 1 - prevIndex).some((term, k) => {
    const index = prevIndex + k;
    // Terms never decrease along the log, so a compacted entry cannot have a term above
    // `offsetTerm`.
    return index < log.offset ? term > log.offsetTerm : term !== termAt(log, index);
  });
};

/** True if this node had committed the start of the sender's term under another leader. */
const hasOtherLeader = (
  { log, storedCommit = 0 }: Replica,
  { from, term }: InboundMessageOf<'replica.prepare'>,
): boolean =>
  storedCommit > 0 &&
  termAt(log, storedCommit) === term &&
  log.entries.some(
    ({ term: opened, command }) =>
      opened === term && isKind(command, 'term.open') && command.leader !== from,
  );

const isSoleVoter = (replica: Replica): boolean => {
  const [voter, ...others] = votersOf(replica).voters;
  return others.length === 0 && voter?.node === replica.id && voter.store === replica.store;
};

const buildForkEvents = (replica: Replica): Emitted[] =>
  isSoleVoter(replica) ? [{ type: 'replica.forked' }] : [];

/** Builds the event for a `leader` that lacks entries which `follower` has committed. */
export const buildLossReport = (index: number, follower: string, leader: string): Emitted => ({
  type: 'replica.refused',
  peer: leader,
  reason:
    `the leader lacks entries up to index ${index} that ${follower} has committed: a store was ` +
    'restored from an old backup. Erase no store. If this lasts, stop ' +
    `${follower} and run ${suggestCommand({ name: 'recover', operands: ['FILE', follower], options: { '--data': 'DIRECTORY' } })} on its host`,
  code: 'entriesLost',
});

/** Follower only: returns the refusal if the leader's entries conflict with committed ones. */
export const refuseStaleLeader = (
  replica: Replica,
  event: InboundMessageOf<'replica.prepare'>,
): Step | undefined => {
  if (isFromOtherLeader(replica, event)) return undefined;
  const hasForked =
    conflictsWithCommitted(replica, findKnownCommit(replica), event) ||
    hasOtherLeader(replica, event);
  return hasForked ? refuseLeader(replica, event) : undefined;
};

/** Follower only: returns the refusal if the leader's snapshot lacks committed entries. */
export const refuseStaleSnapshot = (
  stateMachine: StateMachine,
  replica: Replica,
  { index, term, state }: Snapshot,
): Step | undefined => {
  const { log, commit, leader } = replica;
  if (!stateMachine.continues || leader === null) return undefined;
  const known = findKnownCommit(replica);
  const committed = entriesAfter(log, commit, known - commit).reduce(
    (before, { command }) => applyEntry(stateMachine, before, command),
    replica.state,
  );
  // A new leader may not know yet how much is committed.
  const isSound =
    index < known ? termAt(log, index) === term : stateMachine.continues(state, committed);
  return isSound
    ? undefined
    : refuseLeader(dropPartialSnapshot(replica), { from: leader, term: replica.term });
};

const refuseLeader = (replica: Replica, { from, term }: { from: string; term: number }): Step => {
  const { id, isObserver, staleLeaders = [] } = replica;
  const lost = findKnownCommit(replica);
  const leaders = [...staleLeaders, from].slice(-STALE_LEADERS_MAX);
  const message = { type: 'replica.nack' as const, term, index: lost, lost, isMember: !isObserver };
  return {
    next: { ...replica, term, leader: null, matched: replica.commit, staleLeaders: leaders },
    emits: [
      buildLossReport(lost, id, from),
      { type: 'replica.diverged', leaders },
      { type: 'wire.send', to: from, message },
      ...buildForkEvents(replica),
    ],
  };
};

export const forgetStaleLeader = (replica: Replica, peer: string): Step => {
  const leaders = (replica.staleLeaders ?? []).filter((node) => node !== peer);
  return {
    next: { ...replica, staleLeaders: leaders },
    emits: [{ type: 'replica.diverged', leaders }],
  };
};

/** Leader only: returns the reaction if a follower reports that this node lacks entries. */
export const handleLossReport = (
  replica: Replica,
  { from, lost, isMember }: InboundMessageOf<'replica.nack'>,
): Step | undefined => {
  if (lost === undefined) return undefined;
  const report = buildLossReport(lost, from, replica.id);
  return { next: replica, emits: [report, ...(isMember ? buildForkEvents(replica) : [])] };
};

/**
 * Leader only: returns the reaction if this node is the sole voter and a heartbeat proves a fork. No
 * other node can lead its term, or have committed an entry beyond its log in that term or before.
 */
export const detectFork = (
  replica: Replica,
  { from, term, leader, commit }: InboundMessageOf<'detector.beat'>,
): Step | undefined => {
  const isRival = term === replica.term && leader === from;
  const isAhead = term <= replica.term && commit > lastIndexOf(replica.log);
  if (!(isRival || isAhead) || !isSoleVoter(replica)) return undefined;
  const report = buildLossReport(commit, from, replica.id);
  return { next: replica, emits: [report, { type: 'replica.forked' }] };
};
