/** Decides what an arrow of the sequence diagram says: the message's type, its outcome and its term. */
import { formatMessageType, raftNameOf } from '../../../protocol/cluster/raft-names.ts';
import type { VoteRefusalCode } from '../../../protocol/cluster/reason-codes.ts';
import type { Exchange } from './exchange.ts';

const REFUSALS: Readonly<Record<VoteRefusalCode, string>> = {
  leaderAlive: 'has a leader',
  termOutdated: 'old term',
  logOutdated: 'log behind',
  alreadyVoted: 'already voted',
  voteNotStored: 'not on disk',
  candidateStale: 'entries lost',
};

/** Returns the outcome of a response, unless the journal lacks it. */
const findOutcome = ({ type, isGranted }: Exchange): string | undefined => {
  if (type === 'replica.ack') return 'entries stored';
  if (type === 'replica.nack') return 'entries missing';
  if (isGranted === undefined) return undefined;
  return `${type === 'election.lean' ? 'pre-vote' : 'vote'} ${isGranted ? 'granted' : 'refused'}`;
};

/** Returns the outcome and the term, such as `vote refused, term 2 (already voted)`, or ''. */
export const summarise = (exchange: Exchange): string => {
  const { term, refusal } = exchange;
  const parts = [findOutcome(exchange) ?? [], term === undefined ? [] : `term ${term}`].flat();
  const reason = refusal && REFUSALS[refusal];
  return `${parts.join(', ')}${reason ? ` (${reason})` : ''}`;
};

export interface Label {
  /** The type on the wire, or '' if there is no room for it. */
  readonly type: string;
  /** What follows the type. */
  readonly rest: string;
}

/** An outcome takes the place of Raft's name. A short label has only one of the names. */
export const formatLabel = (exchange: Exchange, { isShort }: { isShort: boolean }): Label => {
  const { type } = exchange;
  const [summary, raftName] = [summarise(exchange), raftNameOf(type)];
  if (findOutcome(exchange) !== undefined)
    return isShort ? { type: '', rest: summary } : { type, rest: `: ${summary}` };
  const tail = summary === '' ? '' : `, ${summary}`;
  if (isShort && raftName !== undefined) return { type: '', rest: `${raftName}${tail}` };
  return { type, rest: `${formatMessageType(type).slice(type.length)}${tail}` };
};
