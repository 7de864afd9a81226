/**
 * Notices that committed entries are lost, because stores were put back from an old backup. Raft
 * relies on disks that keep what they confirmed, and such a store does not. Pure helper functions
 * for `replica.ts`.
 *
 * The leader then lacks what a follower knows to be committed, which section 5.4.3 rules out
 * otherwise. The follower notices and tells the leader. Both report it, and replication goes on as
 * it would have done. A follower that was restarted since knows only what its snapshot contains.
 *
 * Rejected: that such a follower keeps its log and acknowledges nothing. Where another voter is
 * down, that can cost the majority. Also rejected: that a leader says in its messages what a
 * follower had acknowledged, so that one with an old store notices before anything is lost. That
 * doubles the states that the model checker has to search.
 */
import type { Emitted, HeardAs } from '../../protocol/cluster/event.ts';
import { isFromOtherLeader } from './backup.ts';
import { termAt } from './log.ts';
import type { Replica, Step } from './replica-state.ts';

/**
 * As backup: adds reports to the step that entries of the leader lead to, if the leader lacks
 * committed ones. It does so once in a term.
 */
export const noticeLoss = (
  replica: Replica,
  event: HeardAs<'replica.prepare'>,
  step: Step,
): Step => {
  const { id, commit, lossIn } = replica;
  const { from, term } = event;
  if (lossIn === term || isFromOtherLeader(replica, event) || !isContradicted(replica, event)) {
    return step;
  }
  const message = { type: 'replica.nack' as const, term, index: commit, lost: commit };
  return {
    next: { ...step.next, lossIn: term },
    emits: [lossReport(commit, id, from), { type: 'wire.send', to: from, message }, ...step.emits],
  };
};

/** Whether the leader has another entry in the place of a committed one. */
const isContradicted = (
  { log, commit }: Replica,
  { prevIndex, prevTerm, entries }: HeardAs<'replica.prepare'>,
): boolean => {
  if (commit === 0 || prevIndex > commit) return false;
  const terms = [prevTerm, ...entries.map(({ term }) => term)];
  return terms.slice(0, commit + 1 - prevIndex).some((term, k) => {
    const index = prevIndex + k;
    // Terms never decrease, so nothing before the kept entries has a later term than theirs.
    return index < log.offset ? term > log.offsetTerm : term !== termAt(log, index);
  });
};

/** What both nodes report: `follower` has committed entries up to `index`, and `leader` has not. */
export const lossReport = (index: number, follower: string, leader: string): Emitted => ({
  type: 'replica.refused',
  peer: leader,
  reason:
    `it leads without entries up to ${index}, which ${follower} knows to be committed: a store was ` +
    `put back from an old backup. Agree again on what is missing, and start ${follower} with an ` +
    'empty store when all others run',
  code: 'entriesLost',
});
