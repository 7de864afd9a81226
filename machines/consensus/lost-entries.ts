/**
 * Detects the loss of committed entries after stores were restored from an old backup. Raft assumes
 * that acknowledged writes are durable, and a restored store violates that assumption. Pure helper
 * functions for `replica.ts`.
 *
 * The symptom is a leader that lacks entries which a follower has committed. Raft's Leader
 * Completeness property (section 5.4.3) otherwise rules that out. The follower detects the conflict
 * and notifies the leader. Both nodes report it, and replication continues unchanged. A follower
 * that has restarted in the meantime can only detect the loss of entries in its snapshot.
 *
 * Rejected alternatives:
 * - The follower keeps its log and stops acknowledging. If another voter is down, the cluster could
 *   lose its quorum.
 * - The leader includes each follower's acknowledged index in its messages, so that a follower with
 *   a restored store detects the rollback before anything is lost. This doubles the state space of
 *   the model checker.
 */
import type { Emitted, InboundMessageOf } from '../../protocol/cluster/event.ts';
import { termAt } from './log.ts';
import { isFromOtherLeader } from './replica-follower.ts';
import type { Replica, Step } from './replica-state.ts';

/**
 * Follower only: if the leader's entries conflict with committed ones, adds two events to the
 * transition result: a local data-loss report and a message to the leader. Reports at most once per
 * term.
 */
export const detectLostEntries = (
  replica: Replica,
  event: InboundMessageOf<'replica.prepare'>,
  step: Step,
): Step => {
  const { id, commit, lossIn } = replica;
  const { from, term } = event;
  if (
    lossIn === term ||
    isFromOtherLeader(replica, event) ||
    !conflictsWithCommitted(replica, event)
  ) {
    return step;
  }
  const message = { type: 'replica.nack' as const, term, index: commit, lost: commit };
  return {
    next: { ...step.next, lossIn: term },
    emits: [
      buildLossReport(commit, id, from),
      { type: 'wire.send', to: from, message },
      ...step.emits,
    ],
  };
};

/** True if the leader has a different entry at an index that this replica has committed. */
const conflictsWithCommitted = (
  { log, commit }: Replica,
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

/**
 * Builds the event that both nodes emit when `leader` lacks entries that `follower` has committed
 * up to `index`.
 */
export const buildLossReport = (index: number, follower: string, leader: string): Emitted => ({
  type: 'replica.refused',
  peer: leader,
  reason:
    `the leader lacks entries up to index ${index} that ${follower} has committed: a store was ` +
    'restored from an old backup. Resubmit the lost changes, and restart ' +
    `${follower} with an empty store once all other nodes are running`,
  code: 'entriesLost',
});
