/**
 * Majority checks, candidate ranking, log comparison and vote responses. Pure helper functions for
 * `election.ts`.
 */

import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { VoteRefusalCode } from '../../../protocol/cluster/reason-codes.ts';
import type { Send, Write } from '../../../protocol/cluster/requests.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { lookUp } from '../../collections/immutable-map.ts';

export interface LogEnd {
  readonly lastTerm: number;
  readonly lastIndex: number;
}

/** A follower's latest heartbeat: its arrival time, and the follower's store id and last index. */
export interface FollowerReport {
  readonly at: number;
  readonly store: string;
  readonly index: number;
  readonly cannotWrite?: boolean;
}

interface VoterContext {
  readonly id: string;
  readonly store: string;
  readonly voters: readonly Voter[];
}

export const logEndOf = ({ lastTerm, lastIndex }: LogEnd): LogEnd => ({ lastTerm, lastIndex });

/**
 * True if this node is a voter. A voter is identified by node id and store id, so a node that has
 * lost its disk is no longer the same voter.
 */
export const isVoter = ({ voters, id, store }: VoterContext): boolean =>
  voters.some((voter) => voter.node === id && voter.store === store);

/** Returns the initial votes of an election round: the node's own vote, if it is a voter. */
export const ownVote = (self: VoterContext): string[] => (isVoter(self) ? [self.id] : []);

export const isMajority = (count: number, { voters }: Pick<VoterContext, 'voters'>): boolean =>
  count * 2 > voters.length;

interface Round extends VoterContext {
  readonly granted: readonly string[];
  readonly isCopy?: boolean;
  readonly copies?: readonly string[];
}

/**
 * True if the grants elect the candidate. A copied store may have lost what made its majorities
 * overlap, so it counts only if all voters agree that the candidate's log is the most recent.
 */
export const hasWon = (round: Round): boolean => {
  const { id, granted, voters, isCopy, copies } = round;
  const originals = granted.filter((node) => !(node === id ? isCopy : copies?.includes(node)));
  return isMajority(originals.length, round) || granted.length >= Math.max(voters.length, 1);
};

/**
 * Raft's up-to-date check (section 5.4.1): the log with the higher last term wins, and on a tie the
 * longer log wins.
 */
export const isUpToDate = (candidate: LogEnd, local: LogEnd): boolean =>
  candidate.lastTerm > local.lastTerm ||
  (candidate.lastTerm === local.lastTerm && candidate.lastIndex >= local.lastIndex);

interface RankContext extends VoterContext {
  readonly attempt: number;
  readonly lostLeader: string | null;
}

/**
 * Returns the number of voters that campaign before this node. The order rotates with each attempt.
 */
export const candidateRank = ({ attempt, lostLeader, ...self }: RankContext): number => {
  const { voters, id } = self;
  // A node that has lost its disk can appear in the voter set twice, with its old and its new store
  // id. Such a node is counted only once when the voters' election timeouts are staggered.
  const candidates = [...new Set(voters.map(({ node }) => node))]
    .filter((node) => node !== lostLeader)
    .sort();
  const position = candidates.indexOf(id);
  // A node that is not eligible to start an election waits until the election timeouts of all
  // voters have elapsed, and then checks its eligibility again.
  if (position < 0 || !isVoter(self)) return candidates.length + 1;
  return (position - (attempt % candidates.length) + candidates.length) % candidates.length;
};

interface LeaderContext {
  readonly followers: Readonly<Record<string, FollowerReport>>;
  readonly timing: Timing;
}

/**
 * Returns a follower's latest heartbeat, or undefined if there is none within `leaderSilenceMs`.
 */
export const recentReport = (
  { followers, timing }: LeaderContext,
  { node, store }: Voter,
  now: number,
): FollowerReport | undefined => {
  const report = lookUp(followers, node);
  return report?.store === store && now - report.at <= timing.leaderSilenceMs ? report : undefined;
};

/**
 * Chooses the target of a leadership transfer among the live voters that can write: one that has
 * all entries, or else the one with the longest log.
 */
export const chooseSuccessor = (
  context: LeaderContext & Pick<VoterContext, 'voters'>,
  caughtUp: readonly string[],
  now: number,
): string | undefined =>
  context.voters
    .flatMap((voter) => {
      const report = recentReport(context, voter, now);
      const isCaughtUp = caughtUp.includes(voter.node);
      const index = isCaughtUp ? Number.POSITIVE_INFINITY : (report?.index ?? 0);
      return report && !report.cannotWrite ? [{ node: voter.node, index }] : [];
    })
    .sort((a, b) => (a.index === b.index ? (a.node < b.node ? -1 : 1) : b.index - a.index))[0]
    ?.node;

interface VoteResponse {
  readonly type: 'election.lean' | 'election.vote';
  readonly to: string;
  /** Why the request is refused. Without it, the request is granted. */
  readonly refusal?: VoteRefusalCode | undefined;
  /** Term of the response. Defaults to the voter's current term. */
  readonly term?: number;
}

/**
 * Builds the response to a pre-vote or vote request. It includes the voter's last log term and
 * index, so that the candidate can see why it was rejected.
 */
export const buildVoteResponse = (
  voter: LogEnd & { readonly term: number; readonly store: string; readonly isCopy?: boolean },
  { type, to, refusal, term = voter.term }: VoteResponse,
): Send => ({
  type: 'wire.send',
  to,
  message: {
    type,
    term,
    store: voter.store,
    granted: !refusal,
    ...logEndOf(voter),
    ...(voter.isCopy && { isCopy: true }),
  },
  ...(refusal && { refusal }),
});

/**
 * Builds the storage request that persists a vote. The vote counts only after the write completes.
 */
export const buildVoteWrite = (
  ticket: number,
  vote: { readonly term: number; readonly votedFor: string },
): Write => ({
  type: 'storage.write',
  owner: 'election',
  ticket,
  puts: [{ key: 'vote', value: vote }],
  removes: [],
});
