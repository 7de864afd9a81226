/** An event of a replay: who did what, and the journal line that proves it. */
import type {
  LeaderLossCode,
  SuspicionCode,
  VoteRefusalCode,
} from '../../../protocol/cluster/reason-codes.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Fault } from '../episode-view.ts';

/** What nodes do in response to others, in the order in which one node usually does it. */
export const RESPONSES = [
  'suspicion',
  'leaderLost',
  'preVotes',
  'votes',
  'follow',
  'discard',
  'catchUp',
  'store',
  'learn',
] as const;

export type EventKind =
  | (typeof RESPONSES)[number]
  | 'fault'
  | 'resumption'
  | 'separation'
  | 'yield'
  | 'stepDown'
  | 'transfer'
  | 'preVoteRequest'
  | 'candidacy'
  | 'voteRequest'
  | 'noMajority'
  | 'elected'
  | 'append'
  | 'replicate'
  | 'commit'
  | 'refusal';

export interface Entry {
  readonly index: number;
  readonly term: number | undefined;
  /** The text of an operator's command. */
  readonly text?: string | undefined;
}

/** The result of a request for pre-votes or votes. */
export interface Tally {
  readonly ballot: 'pre-vote' | 'vote';
  /** The voters whose grants are known to have arrived. */
  readonly grants: readonly string[];
  /** True if the journal shows the voters, and enough of their answers to explain the result. */
  readonly isProven: boolean;
  /** The other candidates of a term that has no leader. */
  readonly rivals: readonly string[];
}

export interface Arrow {
  readonly from: string;
  readonly to: string;
  /** The message type. */
  readonly type: string;
  /** `sent` means that the message has not arrived, and `underWay` that nothing stops it so far. */
  readonly outcome: 'received' | 'refused' | 'sent' | 'underWay';
}

export interface ReplayEvent {
  readonly kind: EventKind;
  readonly node: string;
  readonly isObserver: boolean;
  /** The node's cluster, its term, and the voters in its log. Each is empty if it is unknown. */
  readonly cluster: string | undefined;
  readonly term: number;
  readonly voters: readonly string[];
  /** True if the event counts other voters than the replay has named last. */
  readonly hasNewVoters?: boolean;
  /** The leader, candidate or suspect that the event is about. */
  readonly peer?: string | undefined;
  /** In the order of the log. Of a long range, only the first and the last few are listed. */
  readonly entries?: readonly Entry[];
  readonly code?: SuspicionCode | LeaderLossCode | VoteRefusalCode | undefined;
  /** The node's own words for a refusal, or why it has changed the voters with a committed entry. */
  readonly reason?: string | undefined;
  /** How long the peer, or the node itself, has been silent. */
  readonly silenceMs?: number | undefined;
  readonly isGranted?: boolean | undefined;
  readonly tally?: Tally | undefined;
  readonly fault?: Fault;
  /** The message of the event. `to` is `all` for a multicast. */
  readonly message?: Arrow | undefined;
  readonly line: JournalLine;
  /** The position of the line's transition in the causal order. */
  readonly position: number;
}

/** Any node may be a voter if the journal does not show who is. */
export const mayVote = (node: string, voters: readonly string[]): boolean =>
  voters.length === 0 || voters.includes(node);

export const isMajority = (nodes: readonly string[], voters: readonly string[]): boolean =>
  voters.length > 0 && nodes.length > voters.length / 2;
