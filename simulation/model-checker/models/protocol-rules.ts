/**
 * Rules from the Raft paper, expressed as properties of single transitions. Models check these rules
 * directly, because a broken rule would take more terms to cause a safety
 * violation than the model checker explores.
 */

import type { Context as Election } from '../../../machines/cluster/consensus/election.ts';
import { lastIndexOf } from '../../../machines/cluster/consensus/log.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import type { NodeView, Transition } from '../node-model.ts';

type StepProperty = (transition: Transition) => string | undefined;

export const electionOf = (view: NodeView) => view.contextOf('election') as Election | undefined;
export const replicaOf = (view: NodeView) => view.contextOf('replica') as Replica | undefined;

/** Raft section 5.1: a leader steps down when it receives a higher term. */
export const leadersStepDownOnHigherTerm: StepProperty = ({ before, stimulus, after }) => {
  if (stimulus.kind !== 'receive' || before.stateOf('election') !== 'leader') return undefined;
  const { message } = stimulus.envelope;
  const leaderTerm = electionOf(before)?.term ?? 0;
  // Ignore pre-vote messages: their term is only proposed, so it does not force a leader to step
  // down.
  const hasRealTerm =
    'term' in message && !['election.poll', 'election.lean'].includes(message.type);
  if (!hasRealTerm || message.term <= leaderTerm || after.stateOf('election') !== 'leader')
    return undefined;
  return `${after.local.node} receives term ${message.term} but remains leader in term ${leaderTerm}`;
};

/** A reported leader is the election's leader: the events of a step lead from one to the next. */
export const leadersAreReported: StepProperty = ({ before, stimulus, after, events }) => {
  if (stimulus.kind === 'crash') return undefined;
  let reported = electionOf(before)?.leader ?? null;
  for (const event of events) {
    if (event.type === 'election.elected') reported = event.leader;
    if (event.type === 'election.lost') reported = null;
  }
  const actual = electionOf(after)?.leader ?? null;
  if (reported === actual) return undefined;
  return `${after.local.node} reports ${reported ?? 'no leader'}, but follows ${actual ?? 'none'}`;
};

/**
 * Raft section 5.4.1: a voter grants its vote only if the candidate's log is at least as up to date
 * as its own log at that time.
 */
export const votesAreUpToDate: StepProperty = ({ before, after, envelopes }) => {
  const voteRequest = electionOf(before)?.pendingVote;
  const voter = electionOf(after);
  const isGranted = envelopes.some(
    ({ message }) => message.type === 'election.vote' && message.granted,
  );
  if (!voteRequest || !voter || !isGranted) return undefined;
  // The comparison is not the machine's own, because that is what is being checked.
  const lead = voteRequest.lastTerm - voter.lastTerm || voteRequest.lastIndex - voter.lastIndex;
  if (lead >= 0) return undefined;
  const [theirs, ours] = [voteRequest, voter].map((end) => `${end.lastIndex}@${end.lastTerm}`);
  return `${voter.id}, whose log ends at ${ours}, votes for ${voteRequest.from}, whose log ends at ${theirs}`;
};

/**
 * Ongaro's thesis, section 4.2.3: a follower with a live leader ignores vote requests, except
 * during a leadership transfer.
 */
export const followersIgnoreVoteRequests: StepProperty = ({ before, stimulus, after }) => {
  if (stimulus.kind !== 'receive' || before.stateOf('election') !== 'follower.following')
    return undefined;
  const { message } = stimulus.envelope;
  const [previous, current] = [electionOf(before), electionOf(after)];
  if (message.type !== 'election.claim' || message.transfer || previous?.term === current?.term)
    return undefined;
  return `${after.local.node} follows ${previous?.leader} but accepts a vote request from ${message.from}`;
};

/** A leader that has a quorum remains leader when another node rejoins the cluster. */
export const keepsLeadership =
  (leader: string): StepProperty =>
  ({ before, after }) => {
    const isLost =
      after.local.node === leader &&
      before.stateOf('election') === 'leader' &&
      after.stateOf('election') !== 'leader';
    return isLost ? `${leader} loses leadership although it is connected to a majority` : undefined;
  };

/**
 * Raft section 5.4.2: a leader never commits an entry from an earlier term by counting replicas.
 */
export const commitsOwnTerm: StepProperty = ({ before, after, events }) => {
  if (before.stateOf('replica') !== 'primary' || after.stateOf('replica') !== 'primary') {
    return undefined;
  }
  const last = events.findLast(({ type }) => type === 'replica.committed');
  const term = replicaOf(after)?.term;
  if (last?.type !== 'replica.committed' || last.term === term) return undefined;
  return (
    `${after.local.node}, leader in term ${term}, ` +
    `commits entry ${last.index} of term ${last.term} by counting replicas`
  );
};

/**
 * A leader makes one voter change at a time, and makes none until it has committed an entry in its
 * own term (Ongaro's thesis, section 4.1; raft-dev mailing list, July 2015).
 */
export const votersChangeOneByOne: StepProperty = ({ before, after }) => {
  const [previous, current] = [replicaOf(before), replicaOf(after)];
  if (!previous || !current || after.stateOf('replica') !== 'primary') return undefined;
  const isNew = lastIndexOf(current.log) > lastIndexOf(previous.log);
  const pending = current.log.entries.slice(current.commit - current.log.offset);
  const changes = pending.filter(({ command }) => command.kind === 'voters.change').length;
  if (!isNew || changes === 0) return undefined;
  if (changes > 1) return `${current.id} has two uncommitted voter changes`;
  const committed =
    current.log.entries[current.commit - current.log.offset - 1]?.term ?? current.log.offsetTerm;
  return committed === current.term
    ? undefined
    : `${current.id} changes the voters before committing an entry of its term ${current.term}`;
};
