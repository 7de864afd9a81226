/**
 * Leader election: elects at most one leader per term. Follows Raft (Ongaro and Ousterhout, USENIX
 * ATC 2014, sections 5.2 and 5.4.1; Ongaro's dissertation, sections 3.10, 4.2.3, 6.2 and 9.6).
 *
 * Safety: a voter casts at most one vote per term, and persists the vote before sending it. The
 * voter's log may grow during that write, so the logs are compared again afterwards. Any two
 * majorities of the same voter set overlap, so two candidates cannot both win a term.
 *
 * Departures from Raft:
 * - Election timeouts are staggered instead of randomised. The voters are sorted by name and
 *   rotated by the number of failed attempts. The voter with rank k waits k × `placeSpacingMs` and
 *   then campaigns, whether or not the previous voter did. Random timeouts cannot be model-checked
 *   exhaustively, and they are slow when set to safe values.
 * - The spacing and the timeouts double when a response arrives after its round has timed out, until
 *   they exceed the round trip. Silence doubles nothing, so an election after a partition is fast.
 * - A pre-vote (`election.poll`) changes no state, so a node that was partitioned cannot disrupt
 *   the cluster. A voter that still has a live leader rejects the pre-vote, but grants it later if
 *   it also loses that leader. The first node to detect the failure therefore does not need to
 *   retry.
 * - A disk may be slower than any election timeout, so a write never times out. While a node
 *   persists a vote, it ignores pre-vote requests, so a new term can begin only when a majority is
 *   not writing. A candidate that receives a vote after its timeout resumes the same election. For
 *   safety, this is no different from a longer timeout: the node has not led that term before.
 * - Follower heartbeats serve as responses to the leader's heartbeats. A leader steps down if it
 *   does not receive them from a majority, if it cannot commit (`progress.ts`), or if its clock
 *   jumps. In the first two cases it campaigns last, because a half-broken host could win again.
 * - A node that is known to lack committed entries (`lost-entries.ts`) gets no vote and is not
 *   followed, and its terms are ignored. Raft rules that out, unless a store is rolled back.
 * - A stopping leader transfers leadership to a voter that has acknowledged all entries or, after a
 *   timeout, to the voter with the longest log. Under load, choosing by the latest heartbeats alone
 *   would pick a voter that lacks the last entries and cannot win.
 */
import { and, assertEvent, assign, enqueueActions, setup } from 'xstate';
import {
  ALL,
  type Emitted,
  type FactOf,
  type InboundMessageOf,
} from '../../protocol/cluster/event.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import {
  buildVoteResponse,
  buildVoteWrite,
  candidateRank,
  chooseSuccessor,
  type FollowerReport,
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
  /** The nodes that have led without entries that this node knows to be committed. */
  readonly staleLeaders?: readonly string[];
}

export type Events =
  | InboundMessageOf<'election.poll' | 'election.lean' | 'election.claim' | 'election.vote'>
  | InboundMessageOf<'election.handover' | 'detector.beat' | 'replica.prepare'>
  | FactOf<'detector.suspected' | 'membership.left' | 'storage.written' | 'clock.due'>
  | FactOf<'clock.jumped' | 'contract.changed' | 'progress.stalled'>
  | FactOf<'replica.appended' | 'replica.configured' | 'replica.drained' | 'replica.diverged'>;

/** True if the message comes from a stale leader, or is the heartbeat of one of its followers. */
const isFromStaleSide = ({ staleLeaders }: Context, event: Events): boolean =>
  staleLeaders?.some(
    (node) =>
      ('from' in event && event.from === node) ||
      (event.type === 'detector.beat' && event.leader === node),
  ) ?? false;

const describeLeaderLoss = ({ timing }: Context, event: Events): string => {
  switch (event.type) {
    case 'detector.suspected':
    case 'membership.left':
      return event.reason;
    case 'detector.beat':
      return 'the leader stepped down';
    case 'replica.diverged':
      return 'the leader lacks committed entries';
    default:
      return `no heartbeat for ${timing.leaderSilenceMs} ms`;
  }
};

const noBackoff = { attempt: 0, slowdown: 1, isOverdue: false };

/**
 * Raft leader election with pre-vote and leadership transfer. Elects at most one leader per term.
 * Emits `election.advanced` on a new term, `election.elected` when a leader is known, and
 * `election.lost` when the leader fails or steps down.
 *
 * @example
 * ```ts
 * const stored = { term: 0, votedFor: null };
 * const [start] = initialTransition(electionMachine, { id: 'a', store: 's1', timing, stored });
 * const voters = [{ node: 'a', store: 's1' }];
 * const event = { type: 'replica.configured', voters, index: 0, at: 0 } as const;
 * const [next, actions] = transition(electionMachine, start, event);
 * ```
 */
export const electionMachine = setup({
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
    hasMajority: ({ context }) => isMajority(context.granted.length, context),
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
      return (
        event.from === context.leader &&
        event.term === context.term &&
        (event.type !== 'detector.beat' || event.leader === event.from)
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
        leader: null,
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
      if (context.leader === event.from) return;
      enqueue.assign({
        leader: event.from,
        lostLeader: null,
        ...noBackoff,
        rejectedPreVote: null,
        isUndecided: false,
      });
      enqueue.emit({ type: 'election.elected', leader: event.from, term: context.term });
    }),
    clearLeader: enqueueActions(({ context, event, enqueue }) => {
      if (context.leader === null) return;
      const reason = describeLeaderLoss(context, event);
      enqueue.assign({ leader: null, lostLeader: context.leader });
      enqueue.emit({ type: 'election.lost', term: context.term, reason });
    }),
    stepDown: enqueueActions(({ context, event, enqueue }) => {
      enqueue.assign({ leader: null, lostLeader: null, followers: {} });
      const reason =
        event.type === 'clock.jumped'
          ? 'stepped down: the local clock, which defines cluster time in this term, paused or jumped'
          : event.type === 'progress.stalled'
            ? `stepped down: ${event.reason}`
            : 'stepped down: lost contact with a majority of voters, or saw a higher term';
      enqueue.emit({ type: 'election.lost', term: context.term, reason });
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
      enqueue.emit(buildVoteResponse(context, { type: 'election.lean', to: from, granted: false }));
    }),
    replyToPreVote: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.poll');
      if (event.from === context.id || isFromStaleSide(context, event)) return;
      const granted = event.term > context.term && isUpToDate(event, context);
      const { term } = granted ? event : context;
      enqueue.emit(
        buildVoteResponse(context, { type: 'election.lean', to: event.from, term, granted }),
      );
    }),
    /** Grants the pre-vote that was rejected while the leader appeared to be alive. */
    grantRejectedPreVote: enqueueActions(({ context, enqueue }) => {
      const preVote = context.rejectedPreVote;
      if (!preVote) return;
      enqueue.assign({ rejectedPreVote: null });
      if (preVote.term <= context.term || !isUpToDate(preVote, context)) return;
      const { from: to, term } = preVote;
      enqueue.emit(buildVoteResponse(context, { type: 'election.lean', to, term, granted: true }));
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
      enqueue.assign({
        term,
        votedFor: context.id,
        ticket,
        granted: [],
        leader: null,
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
      return { granted: [...context.granted, event.from].sort() };
    }),
    /** Starts persisting the vote. The vote is sent only after the write completes. */
    persistVote: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.claim');
      const { from, term } = event;
      const ticket = context.ticket + 1;
      enqueue.assign({ votedFor: from, ticket, pendingVote: { from, term, ...logEndOf(event) } });
      enqueue.emit(buildVoteWrite(ticket, { term, votedFor: from }));
    }),
    sendVote: enqueueActions(({ context, enqueue }) => {
      if (!context.pendingVote) return;
      enqueue.assign({ pendingVote: null });
      const { from: to } = context.pendingVote;
      enqueue.emit(buildVoteResponse(context, { type: 'election.vote', to, granted: true }));
    }),
    replyToVoteRequest: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.claim');
      if (event.from === context.id) return;
      // The vote must not be sent to the candidate while it is still being written to disk.
      const isCast = context.votedFor === event.from && context.pendingVote === null;
      const granted = event.term === context.term && isCast;
      enqueue.emit(buildVoteResponse(context, { type: 'election.vote', to: event.from, granted }));
    }),
    becomeLeader: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ leader: context.id, followers: {}, rejectedPreVote: null });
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
      const to = chooseSuccessor(context, event.holders, event.at);
      if (to === undefined) return;
      const message = { type: 'election.handover' as const, term: context.term };
      enqueue.emit({ type: 'wire.send', to, message });
    }),
  },
}).createMachine({
  id: 'election',
  description: 'Raft leader election with PreVote, CheckQuorum and leadership transfer.',
  context: ({ input: { id, store, timing, stored } }) => ({
    id,
    store,
    timing,
    ...stored,
    voters: [],
    formerVoters: [],
    leader: null,
    lostLeader: null,
    lastTerm: 0,
    lastIndex: 0,
    ...noBackoff,
    granted: [],
    isUndecided: false,
    ticket: 0,
    pendingVote: null,
    rejectedPreVote: null,
    followers: {},
    isTransfer: false,
  }),
  initial: 'follower',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    // After a restart, the last log entry may have a higher term than the last vote, because
    // entries are persisted but the leader's term is not. Raft (section 5.1) requires the current
    // term to be at least the term of the last entry.
    'replica.appended': [
      {
        description: 'The last log entry has a higher term: adopts that term.',
        guard: 'hasHigherTerm',
        target: '.follower.leaderless',
        actions: ['advanceTerm', 'recordLogEnd'],
      },
      { description: 'Records the last log index and term.', actions: 'recordLogEnd' },
    ],
    'replica.configured': { description: 'Records the voter set.', actions: 'recordVoters' },
    'replica.diverged': [
      {
        description: 'The leader lacks committed entries: stops following it.',
        guard: 'isLeaderStale',
        target: '.follower.leaderless',
        actions: ['recordStaleLeaders', 'clearLeader'],
      },
      { description: 'Records which nodes are not followed.', actions: 'recordStaleLeaders' },
    ],
    'election.poll': {
      description: 'PreVote request: granted for a higher term and an up-to-date log.',
      actions: 'replyToPreVote',
    },
    'election.claim': [
      {
        description: 'RequestVote: votes for the candidate.',
        guard: 'canVoteForPeer',
        target: '.follower.voting',
        actions: ['advanceTerm', 'persistVote'],
      },
      {
        description: 'RequestVote with an outdated log: adopts the term, but rejects it.',
        guard: 'isPeerWithHigherTerm',
        target: '.follower.leaderless',
        actions: ['advanceTerm', 'replyToVoteRequest'],
      },
      {
        description: 'RequestVote: repeats a vote already cast, or rejects the request.',
        actions: 'replyToVoteRequest',
      },
    ],
    'election.lean': [
      {
        description: 'PreVote rejection with a higher term: adopts the term.',
        guard: 'hasHigherTerm',
        target: '.follower.leaderless',
        actions: 'advanceTerm',
      },
      {
        description: 'Late PreVote response: doubles the election timeouts.',
        guard: 'isOverdue',
        actions: 'slowDown',
      },
    ],
    'election.vote': [
      {
        description: 'RequestVote response with a higher term: adopts the term.',
        guard: 'hasHigherTerm',
        target: '.follower.leaderless',
        actions: 'advanceTerm',
      },
      {
        description: 'A vote arrived after the timeout: resumes the same election.',
        guard: 'isLateVote',
        target: '.candidate.asking',
        actions: 'slowDown',
      },
      {
        description: 'Late RequestVote response: doubles the election timeouts.',
        guard: 'isOverdue',
        actions: 'slowDown',
      },
    ],
    'detector.beat': {
      description: 'Heartbeat from a new leader: follows it.',
      guard: 'isFromLeader',
      target: '.follower.following',
      actions: ['advanceTerm', 'recordLeader'],
    },
    'replica.prepare': {
      description: 'AppendEntries from a new leader: follows it.',
      guard: 'isFromLeader',
      target: '.follower.following',
      actions: ['advanceTerm', 'recordLeader'],
    },
  },
  states: {
    follower: {
      description: 'Raft follower: responds to leaders and candidates.',
      initial: 'waiting',
      states: {
        waiting: {
          description: 'No election starts until the voter set is known.',
          entry: 'emitStoredTerm',
          on: {
            'replica.appended': {
              description: 'Records the last index and term of the stored log.',
              actions: ['advanceTerm', 'recordLogEnd'],
            },
            'replica.configured': {
              description: 'The voter set is known.',
              target: 'leaderless',
              actions: 'recordVoters',
            },
          },
        },
        following: {
          description: 'Follows a live leader.',
          after: {
            leaderSilence: {
              description: 'Heartbeat timeout: the leader is presumed lost.',
              target: 'leaderless',
              actions: 'clearLeader',
            },
          },
          on: {
            'detector.suspected': {
              description: 'The failure detector suspects the leader.',
              guard: 'isAboutLeader',
              target: 'leaderless',
              actions: 'clearLeader',
            },
            'membership.left': {
              description: 'The leader has left the membership view.',
              guard: 'isAboutLeader',
              target: 'leaderless',
              actions: 'clearLeader',
            },
            'detector.beat': [
              {
                description: "The leader's heartbeat shows that it stepped down.",
                guard: 'hasLeaderSteppedDown',
                target: 'leaderless',
                actions: 'clearLeader',
              },
              {
                description: 'Leader heartbeat: resets the heartbeat timeout.',
                guard: 'isFromCurrentLeader',
                target: 'following',
                reenter: true,
              },
              {
                description: 'Heartbeat from a new leader: follows it.',
                guard: 'isFromLeader',
                target: 'following',
                reenter: true,
                actions: ['advanceTerm', 'recordLeader'],
              },
            ],
            'replica.prepare': [
              {
                description: 'AppendEntries: resets the heartbeat timeout.',
                guard: 'isFromCurrentLeader',
                target: 'following',
                reenter: true,
              },
              {
                description: 'AppendEntries from a new leader: follows it.',
                guard: 'isFromLeader',
                target: 'following',
                reenter: true,
                actions: ['advanceTerm', 'recordLeader'],
              },
            ],
            'election.poll': {
              description: 'PreVote request: rejected while the leader is alive.',
              actions: 'rejectPreVote',
            },
            // A node with a live leader ignores vote requests, except during a leadership transfer
            // (Raft dissertation, section 4.2.3).
            'election.claim': [
              {
                description: 'RequestVote in a leadership transfer: votes.',
                guard: 'canVoteInTransfer',
                target: 'voting',
                actions: ['advanceTerm', 'persistVote'],
              },
              {
                description: 'Duplicate RequestVote: responds again.',
                guard: 'isRepeatedVoteRequest',
                actions: 'replyToVoteRequest',
              },
              { description: 'Ignores RequestVote while the leader is alive.' },
            ],
            'election.handover': {
              description: 'TimeoutNow: starts an election without PreVote.',
              guard: 'canAcceptTransfer',
              target: '#election.candidate',
              actions: assign({ isTransfer: true }),
            },
          },
        },
        leaderless: {
          description: 'No leader is known, and the election timeout is running.',
          entry: ['grantRejectedPreVote', assign({ granted: [], isTransfer: false })],
          after: {
            place: [
              {
                description: 'Election timeout, staggered by rank: starts PreVote.',
                guard: 'canCampaign',
                target: '#election.prospective',
              },
              {
                description: 'Election timeout: a learner keeps waiting.',
                target: 'leaderless',
                reenter: true,
              },
            ],
          },
        },
        voting: {
          description: 'Persists a vote before sending it.',
          on: {
            'election.poll': { description: 'Ignores PreVote requests during the write.' },
            'election.claim': {
              description: 'Ignores a duplicate RequestVote during the write.',
              guard: 'isRepeatedVoteRequest',
            },
            'storage.written': [
              {
                description: 'The vote is on disk: sends the RequestVote response.',
                guard: 'isValidVotePersisted',
                target: 'leaderless',
                actions: ['sendVote', 'incrementAttempt'],
              },
              {
                description: "Withholds the vote: the candidate's log is now behind.",
                guard: 'isOwnWrite',
                target: 'leaderless',
              },
            ],
          },
        },
      },
    },
    prospective: {
      description: 'Pre-candidate: sends PreVote requests without raising its term.',
      entry: 'requestPreVotes',
      always: {
        description: 'A majority has granted the PreVote.',
        guard: 'hasMajority',
        target: 'candidate',
      },
      on: {
        'election.lean': [
          {
            description: 'PreVote response: counts the grant.',
            guard: 'isGrant',
            actions: 'recordGrant',
          },
          {
            description: 'PreVote rejection with a higher term: adopts the term.',
            guard: 'hasHigherTerm',
            target: 'follower.leaderless',
            actions: 'advanceTerm',
          },
          {
            description: 'PreVote rejection by a voter with a newer log: backs off.',
            guard: 'isVoterLogAhead',
            target: 'follower.leaderless',
            actions: 'incrementAttempt',
          },
        ],
      },
      after: {
        round: {
          description: 'PreVote timeout: no majority, so the node backs off.',
          target: 'follower.leaderless',
          actions: ['incrementAttempt', 'markOverdue'],
        },
      },
    },
    candidate: {
      description: 'Raft candidate: campaigns in a new term.',
      initial: 'writing',
      states: {
        writing: {
          description: 'Increments the term and persists its own vote.',
          entry: 'becomeCandidate',
          on: {
            'election.poll': { description: 'Ignores PreVote requests during the write.' },
            'storage.written': {
              description: 'The term and the vote are on disk.',
              guard: 'isOwnWrite',
              target: 'asking',
            },
          },
        },
        asking: {
          description: 'Sends RequestVote and counts the votes.',
          entry: 'requestVotes',
          always: {
            description: 'A majority has voted for this node.',
            guard: 'hasMajority',
            target: '#election.leader',
          },
          on: {
            'election.vote': [
              {
                description: 'RequestVote response: counts the vote.',
                guard: 'isGrant',
                actions: 'recordGrant',
              },
              {
                description: 'RequestVote response with a higher term: adopts the term.',
                guard: 'hasHigherTerm',
                target: '#election.follower.leaderless',
                actions: 'advanceTerm',
              },
            ],
          },
          after: {
            voteRound: {
              description: 'RequestVote timeout: no majority, so the node backs off.',
              target: '#election.follower.leaderless',
              actions: ['incrementAttempt', 'markOverdue', 'markUndecided'],
            },
          },
        },
      },
    },
    leader: {
      description: 'Raft leader of the current term.',
      entry: ['becomeLeader', 'scheduleQuorumCheck', 'resetBackoff'],
      on: {
        'detector.beat': [
          {
            description: 'Heartbeat with a higher term: steps down.',
            guard: 'hasHigherTerm',
            target: 'follower.leaderless',
            actions: ['stepDown', 'advanceTerm'],
          },
          {
            description: "Records a follower's heartbeat for CheckQuorum.",
            actions: 'recordFollowerHeartbeat',
          },
        ],
        'replica.prepare': {
          description: 'AppendEntries with a higher term: follows the new leader.',
          guard: 'hasHigherTerm',
          target: 'follower.following',
          actions: ['stepDown', 'advanceTerm', 'recordLeader'],
        },
        'election.poll': {
          description: 'PreVote request: a leader rejects it.',
          actions: 'rejectPreVote',
        },
        'election.claim': [
          {
            description: 'RequestVote with a higher term: steps down and votes.',
            guard: 'canVoteForPeer',
            target: 'follower.voting',
            actions: ['stepDown', 'advanceTerm', 'persistVote'],
          },
          {
            description: 'RequestVote with a higher term but an old log: steps down.',
            guard: 'hasHigherTerm',
            target: 'follower.leaderless',
            actions: ['stepDown', 'advanceTerm', 'replyToVoteRequest'],
          },
          {
            description: 'RequestVote without a higher term: rejects it.',
            actions: 'replyToVoteRequest',
          },
        ],
        'election.lean': { description: 'Ignores a late PreVote response.' },
        'election.vote': {
          description: 'RequestVote response with a higher term: steps down.',
          guard: 'hasHigherTerm',
          target: 'follower.leaderless',
          actions: ['stepDown', 'advanceTerm'],
        },
        'clock.due': [
          {
            description: 'CheckQuorum: a majority has sent heartbeats.',
            guard: 'passesQuorumCheck',
            actions: 'scheduleQuorumCheck',
          },
          {
            description: 'CheckQuorum failed: steps down.',
            guard: 'isQuorumCheck',
            target: 'follower.leaderless',
            actions: ['stepDown', 'campaignLast'],
          },
        ],
        'progress.stalled': {
          description: 'The leader cannot commit: steps down.',
          target: 'follower.leaderless',
          actions: ['stepDown', 'campaignLast'],
        },
        'replica.drained': {
          description: 'Leadership transfer: sends TimeoutNow to a successor.',
          actions: 'transferLeadership',
        },
        // The leader must step down if its clock jumps, because that clock determines when
        // scheduled greens and the read lease end.
        'clock.jumped': {
          description: 'The local clock jumped: steps down.',
          target: 'follower.leaderless',
          actions: 'stepDown',
        },
      },
    },
  },
});
