/** The events, delays, guards and actions of the statechart in `election.ts`. */
import { and, assertEvent, assign, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import {
  isSuccession,
  type LeaderLossCode,
  type VoteRefusalCode,
} from '../../../protocol/cluster/reason-codes.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { assertVote } from './invariants.ts';
import {
  buildVoteResponse,
  buildVoteWrite,
  candidateRank,
  chooseSuccessor,
  type FollowerReport,
  hasWon,
  isMajority,
  isUpToDate,
  isVoter,
  type LogEnd,
  logEndOf,
  ownVote,
  recentReport,
} from './quorum.ts';

/** Number of failed election attempts after which the backoff stops growing. */
const BACKOFF_MAX = 6;
/** Maximum factor by which late responses stretch `placeSpacingMs`. */
const SLOWDOWN_MAX = 16;

export interface ElectionInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  /** Persisted vote: the term of the last vote and the candidate that received it. */
  readonly stored: { readonly term: number; readonly votedFor: string | null };
  /** True if the store is a copy, which may lack votes and entries that the original has confirmed. */
  readonly isCopy?: boolean;
}

export interface Context extends LogEnd {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly term: number;
  readonly votedFor: string | null;
  readonly voters: readonly Voter[];
  /** The voter set before the last voter change, while that change may still be uncommitted. */
  readonly formerVoters: readonly Voter[];
  readonly leader: string | null;
  /**
   * The most recent leader that this node lost contact with. That leader is left out of the order
   * in which voters start elections.
   */
  readonly lostLeader: string | null;
  /** Number of failed election rounds since a leader was last known. */
  readonly attempt: number;
  /** The factor by which late responses have stretched `placeSpacingMs` in this election. */
  readonly slowdown: number;
  /** True from the timeout of a round until its first late response. */
  readonly isOverdue: boolean;
  /** Voters that have granted their vote or pre-vote in the current round. */
  readonly granted: readonly string[];
  /** True if this node's election in the current term timed out, so that late votes still count. */
  readonly isUndecided: boolean;
  readonly ticket: number;
  /** The vote request (RequestVote) for which a vote is currently being persisted. */
  readonly pendingVote: (LogEnd & { readonly from: string; readonly term: number }) | null;
  /**
   * The last pre-vote request that was rejected because the leader was still alive. The pre-vote is
   * granted later if this node loses contact with that leader.
   */
  readonly rejectedPreVote: (LogEnd & { readonly from: string; readonly term: number }) | null;
  /** Leader only: the latest heartbeat from each follower. */
  readonly followers: Readonly<Record<string, FollowerReport>>;
  readonly isTransfer: boolean;
  /** The last term in which this node was asked to step down. */
  readonly resignedTerm?: number;
  /** The voters that may succeed it in that term, unless all may. */
  readonly successors?: readonly string[] | undefined;
  /** The nodes that have led without entries that this node knows to be committed. */
  readonly staleLeaders?: readonly string[];
  /** True while this node's store is a copy that has not caught up with a leader. */
  readonly isCopy?: boolean;
  /** The voters whose last grant came from such a copy. */
  readonly copies?: readonly string[];
}

export type Events =
  | InboundMessageOf<'election.poll' | 'election.lean' | 'election.claim' | 'election.vote'>
  | InboundMessageOf<'election.handover' | 'detector.beat' | 'replica.prepare'>
  | FactOf<'detector.suspected' | 'membership.left' | 'storage.written' | 'clock.due'>
  | FactOf<'clock.jumped' | 'contract.changed' | 'progress.stalled' | 'node.resigning'>
  | FactOf<'replica.appended' | 'replica.configured' | 'replica.drained' | 'replica.diverged'>;

/** True if the message comes from a stale leader, or is the heartbeat of one of its followers. */
const isFromStaleSide = ({ staleLeaders }: Context, event: Events): boolean =>
  staleLeaders?.some(
    (node) =>
      ('from' in event && event.from === node) ||
      (event.type === 'detector.beat' && event.leader === node),
  ) ?? false;

type LeaderLoss = { readonly code: LeaderLossCode; readonly reason: string };

const describeLeaderLoss = (context: Context, event: Events): LeaderLoss => {
  switch (event.type) {
    case 'detector.suspected':
      return { code: 'leaderSuspected', reason: event.reason };
    case 'membership.left':
      return { code: 'leaderLeft', reason: event.reason };
    case 'replica.diverged':
      return { code: 'leaderStale', reason: 'the leader lacks committed entries' };
    case 'clock.jumped':
      return {
        code: 'clockJumped',
        reason:
          'stepped down: the local clock, which defines cluster time in this term, paused or jumped',
      };
    case 'progress.stalled':
      return { code: 'commitsStalled', reason: `stepped down: ${event.reason}` };
    case 'clock.due':
      return { code: 'noQuorum', reason: 'stepped down: lost contact with a majority of voters' };
    case 'replica.drained':
      return { code: 'leadershipTransferred', reason: 'stepped down: on request' };
    default:
  }
  if (!('term' in event)) {
    const reason = `no heartbeat for ${context.timing.leaderSilenceMs} ms`;
    return { code: 'heartbeatTimeout', reason };
  }
  const higherTerm = 'another node has begun a higher term';
  if (context.leader === context.id)
    return { code: 'higherTerm', reason: `stepped down: ${higherTerm}` };
  if (event.type === 'election.handover' || event.type === 'election.claim')
    return { code: 'leadershipTransferred', reason: 'the leader transfers its leadership' };
  return event.term === context.term
    ? { code: 'leaderSteppedDown', reason: 'the leader stepped down' }
    : { code: 'higherTerm', reason: higherTerm };
};

/** True for a heartbeat or AppendEntries with which the known leader continues its term. */
const isFromCurrentLeader = ({ leader, term }: Context, event: Events): boolean =>
  (event.type === 'replica.prepare' ||
    (event.type === 'detector.beat' && event.leader === leader)) &&
  event.from === leader &&
  event.term === term;

/** Returns why a node without a live leader refuses a pre-vote, if it does. */
const checkPreVote = (
  context: Context,
  request: LogEnd & { readonly term: number },
): VoteRefusalCode | undefined => {
  if (request.term <= context.term) return 'termOutdated';
  return isUpToDate(request, context) ? undefined : 'logOutdated';
};

/** Returns why a node cannot answer a vote request with a vote that it has already stored. */
const checkCastVote = (
  context: Context,
  request: InboundMessageOf<'election.claim'>,
): VoteRefusalCode | undefined => {
  const { term, votedFor, pendingVote } = context;
  if (request.term < term) return 'termOutdated';
  // The vote must not be sent to the candidate while it is still being written to disk.
  if (request.term === term && votedFor === request.from)
    return pendingVote ? 'voteNotStored' : undefined;
  if (request.term === term && votedFor !== null) return 'alreadyVoted';
  return isUpToDate(request, context) ? 'candidateStale' : 'logOutdated';
};

export const noBackoff = { attempt: 0, slowdown: 1, isOverdue: false };

export const electionSetup = setup({
  types: {} as { input: ElectionInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    leaderSilence: ({ context }) => context.timing.leaderSilenceMs,
    place: ({ context }) => {
      const slots =
        candidateRank(context) * context.slowdown + Math.min(context.attempt, BACKOFF_MAX);
      return slots * context.timing.placeSpacingMs;
    },
    round: ({ context }) => context.slowdown * context.timing.placeSpacingMs,
    /** The vote timeout grows with each attempt, to allow for slow disks. */
    voteRound: ({ context }) =>
      (2 * context.slowdown + Math.min(context.attempt, BACKOFF_MAX)) *
      context.timing.placeSpacingMs,
  },
  guards: {
    isVoter: ({ context }) => isVoter(context),
    /**
     * A node whose log contains its own uncommitted removal may still campaign, because it may be
     * the only node that can win (Raft dissertation, section 4.2.2).
     */
    canCampaign: ({ context }) =>
      isVoter(context) || isVoter({ ...context, voters: context.formerVoters }),
    hasMajority: ({ context }) => hasWon(context),
    isFromLeader: ({ context, event }) => {
      assertEvent(event, ['detector.beat', 'replica.prepare']);
      return (
        (event.type !== 'detector.beat' || event.leader === event.from) &&
        event.from !== context.id &&
        !isFromStaleSide(context, event) &&
        (event.term > context.term ||
          // A term has only one leader, so a second node that claims the same term is faulty.
          (event.term === context.term && [event.from, null].includes(context.leader)))
      );
    },
    isFromCurrentLeader: ({ context, event }) => {
      assertEvent(event, ['detector.beat', 'replica.prepare']);
      return isFromCurrentLeader(context, event);
    },
    /** With an entry of the leader's term at its end, a log matches the leader's up to there. */
    hasCopyCaughtUp: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        context.isCopy === true &&
        isFromCurrentLeader(context, event) &&
        isUpToDate(context, { lastTerm: event.term, lastIndex: event.index })
      );
    },
    /** True if the current leader's heartbeat shows that it has stepped down. */
    hasLeaderSteppedDown: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        event.from === context.leader && event.term === context.term && event.leader !== event.from
      );
    },
    /**
     * True if the event proves that a higher term exists. A granted pre-vote does not, because it
     * only carries a prospective term.
     */
    hasHigherTerm: ({ context, event }) => {
      assertEvent(event, [
        'detector.beat',
        'election.claim',
        'election.lean',
        'election.vote',
        'replica.appended',
        'replica.prepare',
      ]);
      const isProspective = event.type === 'election.lean' && event.granted;
      return event.term > context.term && !isProspective && !isFromStaleSide(context, event);
    },
    isLeaderStale: ({ context, event }) => {
      assertEvent(event, 'replica.diverged');
      return event.leaders.some((node) => node === context.leader);
    },
    isAboutLeader: ({ context, event }) => {
      assertEvent(event, ['detector.suspected', 'membership.left']);
      return event.peer === context.leader;
    },
    isOwnWrite: ({ context, event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'election' && event.ticket === context.ticket;
    },
    /** True if this node may vote for the candidate, given the candidate's term and log. */
    canGrantVote: ({ context, event }) => {
      assertEvent(event, 'election.claim');
      return (
        event.from !== context.id &&
        isUpToDate(event, context) &&
        !isFromStaleSide(context, event) &&
        (event.term > context.term || (event.term === context.term && context.votedFor === null))
      );
    },
    isRepeatedVoteRequest: ({ context, event }) => {
      assertEvent(event, 'election.claim');
      return event.term === context.term && event.from === context.votedFor;
    },
    isTransfer: ({ event }) => {
      assertEvent(event, 'election.claim');
      return event.transfer;
    },
    isFromPeer: ({ context, event }) => {
      assertEvent(event, 'election.claim');
      return event.from !== context.id;
    },
    isPendingVoteValid: ({ context }) =>
      context.pendingVote !== null &&
      context.pendingVote.term === context.term &&
      isUpToDate(context.pendingVote, context),
    /**
     * True if the pre-vote was rejected by a voter with a more up-to-date log. That voter should
     * campaign instead.
     */
    isVoterLogAhead: ({ context, event }) => {
      assertEvent(event, 'election.lean');
      return !event.granted && !isUpToDate(context, event) && !isFromStaleSide(context, event);
    },
    isGrant: ({ context, event }) => {
      assertEvent(event, ['election.lean', 'election.vote']);
      return (
        event.granted &&
        event.term === context.term + (event.type === 'election.lean' ? 1 : 0) &&
        !context.granted.includes(event.from) &&
        context.voters.some(({ node, store }) => node === event.from && store === event.store)
      );
    },
    isResigning: ({ context }) => context.resignedTerm === context.term,
    isOverdue: ({ context }) => context.isOverdue,
    isLateVote: ({ context, event }) => {
      assertEvent(event, 'election.vote');
      return context.isUndecided && event.granted && event.term === context.term;
    },
    hasQuorum: ({ context, event }) => {
      const { voters, id, store } = context;
      const activeVoters = voters.filter(
        (voter) =>
          (voter.node === id && voter.store === store) ||
          recentReport(context, voter, event.at) !== undefined,
      );
      return isMajority(activeVoters.length, context);
    },
    isQuorumCheck: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'election:quorum';
    },
    isCurrentTerm: ({ context, event }) => {
      assertEvent(event, 'election.handover');
      return event.term === context.term;
    },
    canVoteForPeer: and(['isFromPeer', 'canGrantVote']),
    isPeerWithHigherTerm: and(['isFromPeer', 'hasHigherTerm']),
    canVoteInTransfer: and(['isTransfer', 'isFromPeer', 'canGrantVote']),
    canAcceptTransfer: and(['isCurrentTerm', 'isVoter']),
    isValidVotePersisted: and(['isOwnWrite', 'isPendingVoteValid']),
    passesQuorumCheck: and(['isQuorumCheck', 'hasQuorum']),
  },
  actions: {
    /**
     * Emits the persisted term, so that the replica does not acknowledge entries from an older
     * term.
     */
    emitStoredTerm: enqueueActions(({ context: { term }, enqueue }) => {
      if (term > 0) enqueue.emit({ type: 'election.advanced', term });
    }),
    /** Adopts the term in the received message and clears the vote of the previous term. */
    advanceTerm: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, [
        'detector.beat',
        'election.claim',
        'election.lean',
        'election.vote',
        'replica.appended',
        'replica.prepare',
      ]);
      if (event.term <= context.term) return;
      enqueue.assign({
        term: event.term,
        votedFor: null,
        pendingVote: null,
        isUndecided: false,
      });
      enqueue.emit({ type: 'election.advanced', term: event.term });
    }),
    recordVoters: assign(({ event }) => {
      assertEvent(event, 'replica.configured');
      return { voters: event.voters, formerVoters: event.former ?? [] };
    }),
    recordStaleLeaders: assign(({ event }) => {
      assertEvent(event, 'replica.diverged');
      return { staleLeaders: event.leaders };
    }),
    recordLogEnd: assign(({ event }) => {
      assertEvent(event, 'replica.appended');
      return { lastTerm: event.term, lastIndex: event.index };
    }),
    recordLeader: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['detector.beat', 'replica.prepare']);
      enqueue.assign({
        leader: event.from,
        lostLeader: null,
        ...noBackoff,
        rejectedPreVote: null,
        isUndecided: false,
      });
      enqueue.emit({ type: 'election.elected', leader: event.from, term: context.term });
    }),
    /**
     * The exit action of both states that have a leader, so no transition can end a leadership
     * without reporting it. A heartbeat re-enters its state only to reset the timeout.
     */
    loseLeader: enqueueActions(({ context, event, enqueue }) => {
      if (isFromCurrentLeader(context, event)) return;
      const { id, leader, term } = context;
      const loss = describeLeaderLoss(context, event);
      const isMissed = leader !== id && !isSuccession(loss.code);
      enqueue.assign({ leader: null, lostLeader: isMissed ? leader : null });
      enqueue.emit({ type: 'election.lost', term, ...loss });
    }),
    incrementAttempt: assign({ attempt: ({ context }) => context.attempt + 1 }),
    campaignLast: assign({ lostLeader: ({ context }) => context.id, attempt: BACKOFF_MAX }),
    resetBackoff: assign(noBackoff),
    markOverdue: assign({ isOverdue: true }),
    slowDown: assign(({ context }) => ({
      slowdown: Math.min(2 * context.slowdown, SLOWDOWN_MAX),
      isOverdue: false,
    })),
    markUndecided: assign({ isUndecided: true }),
    rejectPreVote: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.poll');
      if (event.from === context.id || isFromStaleSide(context, event)) return;
      const { from, term } = event;
      enqueue.assign({ rejectedPreVote: { from, term, ...logEndOf(event) } });
      enqueue.emit(
        buildVoteResponse(context, { type: 'election.lean', to: from, refusal: 'leaderAlive' }),
      );
    }),
    replyToPreVote: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.poll');
      if (event.from === context.id || isFromStaleSide(context, event)) return;
      const refusal = checkPreVote(context, event);
      const { term } = refusal ? context : event;
      enqueue.emit(
        buildVoteResponse(context, { type: 'election.lean', to: event.from, term, refusal }),
      );
    }),
    /** Grants the pre-vote that was rejected while the leader appeared to be alive. */
    grantRejectedPreVote: enqueueActions(({ context, enqueue }) => {
      const preVote = context.rejectedPreVote;
      if (!preVote) return;
      enqueue.assign({ rejectedPreVote: null });
      if (checkPreVote(context, preVote)) return;
      const { from: to, term } = preVote;
      enqueue.emit(buildVoteResponse(context, { type: 'election.lean', to, term }));
    }),
    requestPreVotes: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ granted: ownVote(context), isOverdue: false });
      enqueue.emit({
        type: 'wire.send',
        to: ALL,
        message: { type: 'election.poll', term: context.term + 1, ...logEndOf(context) },
      });
    }),
    becomeCandidate: enqueueActions(({ context, enqueue }) => {
      const term = context.term + 1;
      const ticket = context.ticket + 1;
      assertVote(context, { term, votedFor: context.id });
      enqueue.assign({
        term,
        votedFor: context.id,
        ticket,
        granted: [],
        isUndecided: false,
      });
      enqueue.emit({ type: 'election.advanced', term });
      enqueue.emit(buildVoteWrite(ticket, { term, votedFor: context.id }));
    }),
    requestVotes: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ granted: ownVote(context), isTransfer: false, isUndecided: false });
      enqueue.emit({
        type: 'wire.send',
        to: ALL,
        message: {
          type: 'election.claim',
          term: context.term,
          transfer: context.isTransfer,
          ...logEndOf(context),
        },
      });
    }),
    recordGrant: assign(({ context, event }) => {
      assertEvent(event, ['election.lean', 'election.vote']);
      const others = context.copies?.filter((node) => node !== event.from);
      const copies = event.isCopy ? [...(others ?? []), event.from].sort() : others;
      return { granted: [...context.granted, event.from].sort(), ...(copies && { copies }) };
    }),
    adoptCopy: enqueueActions(({ context, enqueue }) => {
      if (!context.isCopy) return;
      enqueue.assign({ isCopy: false });
      enqueue.emit({ type: 'election.caughtUp' });
    }),
    /** Starts persisting the vote. The vote is sent only after the write completes. */
    persistVote: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.claim');
      const { from, term } = event;
      const ticket = context.ticket + 1;
      assertVote(context, { term, votedFor: from });
      enqueue.assign({ votedFor: from, ticket, pendingVote: { from, term, ...logEndOf(event) } });
      enqueue.emit(buildVoteWrite(ticket, { term, votedFor: from }));
    }),
    sendVote: enqueueActions(({ context, enqueue }) => {
      if (!context.pendingVote) return;
      enqueue.assign({ pendingVote: null });
      const { from: to } = context.pendingVote;
      enqueue.emit(buildVoteResponse(context, { type: 'election.vote', to }));
    }),
    replyToVoteRequest: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.claim');
      if (event.from === context.id) return;
      const refusal = checkCastVote(context, event);
      enqueue.emit(buildVoteResponse(context, { type: 'election.vote', to: event.from, refusal }));
    }),
    becomeLeader: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ leader: context.id, rejectedPreVote: null });
      enqueue.emit({ type: 'election.elected', leader: context.id, term: context.term });
    }),
    recordFollowerHeartbeat: assign(({ context, event }) => {
      assertEvent(event, 'detector.beat');
      if (event.leader !== context.id) return {};
      if (event.term !== context.term) return {};
      const { from, at: receivedAt, store, index, cannotWrite } = event;
      const report = { at: receivedAt, store, index, ...(cannotWrite && { cannotWrite }) };
      return { followers: { ...context.followers, [from]: report } };
    }),
    scheduleQuorumCheck: enqueueActions(({ context, event, enqueue }) => {
      const { leaderSilenceMs, placeSpacingMs, beatMs } = context.timing;
      // After an election, the followers' first heartbeats take a round trip, as their votes did.
      const firstMs =
        event.type === 'clock.due' ? 0 : 2 * context.slowdown * placeSpacingMs + beatMs;
      const atMs = event.at + Math.max(leaderSilenceMs, firstMs);
      enqueue.emit({ type: 'clock.wake', id: 'election:quorum', atMs });
    }),
    /**
     * Transfers leadership (Raft's TimeoutNow) to a live voter, preferably one that has all
     * entries.
     */
    transferLeadership: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'replica.drained');
      const successors = context.resignedTerm === context.term ? context.successors : undefined;
      const voters = context.voters.filter(({ node }) => successors?.includes(node) ?? true);
      const to = chooseSuccessor({ ...context, voters }, event.holders, event.at);
      if (to === undefined) return;
      const message = { type: 'election.handover' as const, term: context.term };
      enqueue.emit({ type: 'wire.send', to, message });
    }),
  },
});
