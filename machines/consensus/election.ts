/**
 * Elects at most one leader a term. It follows Raft (Ongaro and Ousterhout, USENIX ATC 2014,
 * sections 5.2 and 5.4.1; Ongaro's thesis, sections 3.10, 4.2.3, 6.2 and 9.6).
 *
 * Safety: a voter gives one vote a term, and the vote is on disk before it is sent. The voter's log
 * may grow while the vote is being written, so the logs are compared again afterwards. Any two
 * majorities of one set of voters overlap, so no two candidates of one term both win.
 *
 * Departures from Raft:
 * - Candidates take turns instead of using random timeouts. The voters are sorted by name and
 *   rotated by the number of attempts; the voter in place k waits k × `placeSpacingMs` and then
 *   stands, whether or not the one before it did. Random timeouts cannot be searched exhaustively,
 *   and are slow when they are safe.
 * - A poll (pre-vote) changes no state, so a node that was cut off cannot disturb the cluster. A
 *   voter that still receives a leader refuses the poll, and grants it later if it loses that
 *   leader too. So the first node that notices the loss need not ask again.
 * - The followers' heartbeats serve as answers to the leader's. A leader that receives none from a
 *   majority steps down, and so does a leader whose clock jumped.
 * - A leader that stops names its successor: a voter that has acknowledged everything or, when the
 *   time for that is over, the one with the most entries. Choosing by the last heartbeats alone
 *   would, under load, pick a voter that lacks the last entries and cannot win.
 */
import { and, assertEvent, assign, enqueueActions, setup } from 'xstate';
import { ALL, type Emitted, type FactAs, type HeardAs } from '../../protocol/cluster/event.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import {
  type FollowerReport,
  isMajority,
  isUpToDate,
  isVoter,
  type LogEnd,
  logEnd,
  ownVote,
  placeInLine,
  recentReport,
  reply,
  successorOf,
  voteWrite,
} from './quorum.ts';

/** Failed attempts after which the delays stop growing. */
const BACKOFF_MAX = 6;

export interface ElectionInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  /** From the store: the term of the last vote, and who got it. */
  readonly stored: { readonly term: number; readonly votedFor: string | null };
}

export interface Context extends LogEnd {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly term: number;
  readonly votedFor: string | null;
  readonly voters: readonly Voter[];
  /** The voters before a change that may not be committed yet. */
  readonly former: readonly Voter[];
  readonly leader: string | null;
  /** The leader that was lost last. It gets no turn as a candidate. */
  readonly lost: string | null;
  /** Failed rounds since the last leader. */
  readonly attempt: number;
  /** Voters that granted this round. */
  readonly granted: readonly string[];
  readonly ticket: number;
  /** The claim (RequestVote) whose vote is being written. */
  readonly claim: (LogEnd & { readonly from: string; readonly term: number }) | null;
  /**
   * The last poll that was refused because there was a leader. It is granted when that leader is
   * lost.
   */
  readonly refusedPoll: (LogEnd & { readonly from: string; readonly term: number }) | null;
  /** As leader: the last heartbeat of each follower. */
  readonly followers: Readonly<Record<string, FollowerReport>>;
  readonly isTransfer: boolean;
}

export type Events =
  | HeardAs<'election.poll' | 'election.lean' | 'election.claim' | 'election.vote'>
  | HeardAs<'election.handover' | 'detector.beat' | 'replica.prepare'>
  | FactAs<'detector.suspected' | 'membership.left' | 'storage.written' | 'clock.due'>
  | FactAs<'clock.jumped' | 'contract.changed'>
  | FactAs<'replica.appended' | 'replica.configured' | 'replica.drained'>;

export const electionMachine = setup({
  types: {} as { input: ElectionInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    leaderSilence: ({ context }) => context.timing.leaderSilenceMs,
    place: ({ context }) => {
      const waits = placeInLine(context) + Math.min(context.attempt, BACKOFF_MAX);
      return waits * context.timing.placeSpacingMs;
    },
    round: ({ context }) => context.timing.placeSpacingMs,
    /** Grows with every attempt, so that a slow disk delays an election but does not prevent it. */
    voteRound: ({ context }) =>
      (2 + Math.min(context.attempt, BACKOFF_MAX)) * context.timing.placeSpacingMs,
  },
  guards: {
    isVoter: ({ context }) => isVoter(context),
    /**
     * Thesis section 4.2.2: a node that holds the entry which removes it from the voters may be the
     * only one that can win.
     */
    mayStand: ({ context }) => isVoter(context) || isVoter({ ...context, voters: context.former }),
    hasMajority: ({ context }) => isMajority(context.granted.length, context),
    isFromLeader: ({ context, event }) => {
      assertEvent(event, ['detector.beat', 'replica.prepare']);
      return (
        (event.type !== 'detector.beat' || event.leader === event.from) &&
        event.from !== context.id &&
        (event.term > context.term ||
          // A term has one leader, so another node that claims to lead it is wrong or lying.
          (event.term === context.term && [event.from, null].includes(context.leader)))
      );
    },
    isFromMyLeader: ({ context, event }) => {
      assertEvent(event, ['detector.beat', 'replica.prepare']);
      return (
        event.from === context.leader &&
        event.term === context.term &&
        (event.type !== 'detector.beat' || event.leader === event.from)
      );
    },
    /** The leader of this term reports, in its heartbeat, that it no longer leads. */
    hasResigned: ({ context, event }) => {
      assertEvent(event, 'detector.beat');
      return (
        event.from === context.leader && event.term === context.term && event.leader !== event.from
      );
    },
    /**
     * Whether the event shows that a newer term exists. A granted poll only names a term that may
     * come.
     */
    isNewer: ({ context, event }) => {
      assertEvent(event, [
        'detector.beat',
        'election.claim',
        'election.lean',
        'election.vote',
        'replica.appended',
        'replica.prepare',
      ]);
      return event.term > context.term && !(event.type === 'election.lean' && event.granted);
    },
    isAboutLeader: ({ context, event }) => {
      assertEvent(event, ['detector.suspected', 'membership.left']);
      return event.peer === context.leader;
    },
    isWritten: ({ context, event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'election' && event.ticket === context.ticket;
    },
    /** Whether term and log allow a vote for this claim. */
    isEligible: ({ context, event }) => {
      assertEvent(event, 'election.claim');
      return (
        event.from !== context.id &&
        isUpToDate(event, context) &&
        (event.term > context.term || (event.term === context.term && context.votedFor === null))
      );
    },
    isRepeated: ({ context, event }) => {
      assertEvent(event, 'election.claim');
      return event.term === context.term && event.from === context.votedFor;
    },
    isTransfer: ({ event }) => {
      assertEvent(event, 'election.claim');
      return event.transfer;
    },
    isOther: ({ context, event }) => {
      assertEvent(event, 'election.claim');
      return event.from !== context.id;
    },
    isClaimStillGood: ({ context }) =>
      context.claim !== null &&
      context.claim.term === context.term &&
      isUpToDate(context.claim, context),
    /** The log of the refusing voter is ahead, so that voter has to stand. */
    isAhead: ({ context, event }) => {
      assertEvent(event, 'election.lean');
      return !event.granted && !isUpToDate(context, event);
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
    hasQuorum: ({ context, event }) => {
      const { voters, id, store } = context;
      const heard = voters.filter(
        (voter) =>
          (voter.node === id && voter.store === store) ||
          recentReport(context, voter, event.at) !== undefined,
      );
      return isMajority(heard.length, context);
    },
    isQuorumCheck: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'election:quorum';
    },
    isForMyTerm: ({ context, event }) => {
      assertEvent(event, 'election.handover');
      return event.term === context.term;
    },
  },
  actions: {
    /** Announces the stored term, so that the replica acknowledges nothing older. */
    announceStoredTerm: enqueueActions(({ context: { term }, enqueue }) => {
      if (term > 0) enqueue.emit({ type: 'election.advanced', term });
    }),
    /** Enters the term of the event. The vote of the former term no longer counts. */
    advance: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, [
        'detector.beat',
        'election.claim',
        'election.lean',
        'election.vote',
        'replica.appended',
        'replica.prepare',
      ]);
      if (event.term <= context.term) return;
      enqueue.assign({ term: event.term, votedFor: null, leader: null, claim: null });
      enqueue.emit({ type: 'election.advanced', term: event.term });
    }),
    noteVoters: assign(({ event }) => {
      assertEvent(event, 'replica.configured');
      return { voters: event.voters, former: event.former ?? [] };
    }),
    noteLogEnd: assign(({ event }) => {
      assertEvent(event, 'replica.appended');
      return { lastTerm: event.term, lastIndex: event.index };
    }),
    noteLeader: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['detector.beat', 'replica.prepare']);
      if (context.leader === event.from) return;
      enqueue.assign({ leader: event.from, lost: null, attempt: 0, refusedPoll: null });
      enqueue.emit({ type: 'election.elected', leader: event.from, term: context.term });
    }),
    loseLeader: enqueueActions(({ context, event, enqueue }) => {
      if (context.leader === null) return;
      const reason =
        event.type === 'detector.suspected' || event.type === 'membership.left'
          ? event.reason
          : event.type === 'detector.beat'
            ? 'it says that it leads no longer'
            : `silent for ${context.timing.leaderSilenceMs} ms`;
      enqueue.assign({ leader: null, lost: context.leader });
      enqueue.emit({ type: 'election.lost', term: context.term, reason });
    }),
    stepDown: enqueueActions(({ context, event, enqueue }) => {
      enqueue.assign({ leader: null, lost: null, followers: {} });
      const reason =
        event.type === 'clock.jumped'
          ? 'stepped down: its clock, which is the time of its term, stood still or jumped'
          : 'stepped down: no majority was heard, or a newer term is there';
      enqueue.emit({ type: 'election.lost', term: context.term, reason });
    }),
    countAttempt: assign({ attempt: ({ context }) => context.attempt + 1 }),
    refusePoll: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.poll');
      if (event.from === context.id) return;
      const { from, term } = event;
      enqueue.assign({ refusedPoll: { from, term, ...logEnd(event) } });
      enqueue.emit(reply(context, { type: 'election.lean', to: from, granted: false }));
    }),
    answerPoll: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.poll');
      if (event.from === context.id) return;
      const granted = event.term > context.term && isUpToDate(event, context);
      const { term } = granted ? event : context;
      enqueue.emit(reply(context, { type: 'election.lean', to: event.from, term, granted }));
    }),
    /** Grants the poll that was refused while the leader seemed to be alive. */
    grantRefusedPoll: enqueueActions(({ context, enqueue }) => {
      const poll = context.refusedPoll;
      if (!poll) return;
      enqueue.assign({ refusedPoll: null });
      if (poll.term <= context.term || !isUpToDate(poll, context)) return;
      const { from: to, term } = poll;
      enqueue.emit(reply(context, { type: 'election.lean', to, term, granted: true }));
    }),
    poll: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ granted: ownVote(context) });
      enqueue.emit({
        type: 'wire.send',
        to: ALL,
        message: { type: 'election.poll', term: context.term + 1, ...logEnd(context) },
      });
    }),
    stand: enqueueActions(({ context, enqueue }) => {
      const term = context.term + 1;
      const ticket = context.ticket + 1;
      enqueue.assign({ term, votedFor: context.id, ticket, granted: [], leader: null });
      enqueue.emit({ type: 'election.advanced', term });
      enqueue.emit(voteWrite(ticket, { term, votedFor: context.id }));
    }),
    claim: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ granted: ownVote(context), isTransfer: false });
      enqueue.emit({
        type: 'wire.send',
        to: ALL,
        message: {
          type: 'election.claim',
          term: context.term,
          transfer: context.isTransfer,
          ...logEnd(context),
        },
      });
    }),
    count: assign(({ context, event }) => {
      assertEvent(event, ['election.lean', 'election.vote']);
      return { granted: [...context.granted, event.from].sort() };
    }),
    /** Requests the write of the vote. The vote is sent only when the write is done. */
    promiseVote: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.claim');
      const { from, term } = event;
      const ticket = context.ticket + 1;
      enqueue.assign({ votedFor: from, ticket, claim: { from, term, ...logEnd(event) } });
      enqueue.emit(voteWrite(ticket, { term, votedFor: from }));
    }),
    castVote: enqueueActions(({ context, enqueue }) => {
      if (!context.claim) return;
      enqueue.assign({ claim: null });
      const { from: to } = context.claim;
      enqueue.emit(reply(context, { type: 'election.vote', to, granted: true }));
    }),
    answerClaim: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'election.claim');
      if (event.from === context.id) return;
      // While the vote is being written, `claim` is set and nothing is granted yet.
      const isCast = context.votedFor === event.from && context.claim === null;
      const granted = event.term === context.term && isCast;
      enqueue.emit(reply(context, { type: 'election.vote', to: event.from, granted }));
    }),
    lead: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ leader: context.id, followers: {}, attempt: 0, refusedPoll: null });
      enqueue.emit({ type: 'election.elected', leader: context.id, term: context.term });
    }),
    noteFollower: assign(({ context, event }) => {
      assertEvent(event, 'detector.beat');
      if (event.leader !== context.id) return {};
      if (event.term !== context.term) return {};
      const { from, at: heardAt, store, index } = event;
      return { followers: { ...context.followers, [from]: { at: heardAt, store, index } } };
    }),
    scheduleQuorumCheck: enqueueActions(({ context, event, enqueue }) => {
      const atMs = event.at + context.timing.leaderSilenceMs;
      enqueue.emit({ type: 'clock.wake', id: 'election:quorum', atMs });
    }),
    /**
     * Asks one voter to stand at once: one that still follows and has all entries, if there is one.
     */
    handOver: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'replica.drained');
      const to = successorOf(context, event.holders, event.at);
      if (to === undefined) return;
      const message = { type: 'election.handover' as const, term: context.term };
      enqueue.emit({ type: 'wire.send', to, message });
    }),
  },
}).createMachine({
  id: 'election',
  context: ({ input: { id, store, timing, stored } }) => ({
    id,
    store,
    timing,
    ...stored,
    voters: [],
    former: [],
    leader: null,
    lost: null,
    lastTerm: 0,
    lastIndex: 0,
    attempt: 0,
    granted: [],
    ticket: 0,
    claim: null,
    refusedPoll: null,
    followers: {},
    isTransfer: false,
  }),
  initial: 'follower',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    // After a restart the log may end in a newer term than that of the last vote, because entries
    // are stored and the leader's term is not. Section 5.1 wants a term at least as new as the
    // log's.
    'replica.appended': [
      { guard: 'isNewer', target: '.follower.leaderless', actions: ['advance', 'noteLogEnd'] },
      { actions: 'noteLogEnd' },
    ],
    'replica.configured': { actions: 'noteVoters' },
    'election.poll': { actions: 'answerPoll' },
    'election.claim': [
      {
        guard: and(['isOther', 'isEligible']),
        target: '.follower.voting',
        actions: ['advance', 'promiseVote'],
      },
      {
        guard: and(['isOther', 'isNewer']),
        target: '.follower.leaderless',
        actions: ['advance', 'answerClaim'],
      },
      { actions: 'answerClaim' },
    ],
    'election.lean': { guard: 'isNewer', target: '.follower.leaderless', actions: 'advance' },
    'election.vote': { guard: 'isNewer', target: '.follower.leaderless', actions: 'advance' },
    'detector.beat': {
      guard: 'isFromLeader',
      target: '.follower.following',
      actions: ['advance', 'noteLeader'],
    },
    'replica.prepare': {
      guard: 'isFromLeader',
      target: '.follower.following',
      actions: ['advance', 'noteLeader'],
    },
  },
  states: {
    follower: {
      initial: 'waiting',
      states: {
        /** There is no election until the voters are known. */
        waiting: {
          entry: 'announceStoredTerm',
          on: {
            'replica.appended': { actions: ['advance', 'noteLogEnd'] },
            'replica.configured': {
              target: 'leaderless',
              actions: 'noteVoters',
            },
          },
        },
        following: {
          after: { leaderSilence: { target: 'leaderless', actions: 'loseLeader' } },
          on: {
            'detector.suspected': {
              guard: 'isAboutLeader',
              target: 'leaderless',
              actions: 'loseLeader',
            },
            'membership.left': {
              guard: 'isAboutLeader',
              target: 'leaderless',
              actions: 'loseLeader',
            },
            'detector.beat': [
              { guard: 'hasResigned', target: 'leaderless', actions: 'loseLeader' },
              { guard: 'isFromMyLeader', target: 'following', reenter: true },
              {
                guard: 'isFromLeader',
                target: 'following',
                reenter: true,
                actions: ['advance', 'noteLeader'],
              },
            ],
            'replica.prepare': [
              { guard: 'isFromMyLeader', target: 'following', reenter: true },
              {
                guard: 'isFromLeader',
                target: 'following',
                reenter: true,
                actions: ['advance', 'noteLeader'],
              },
            ],
            'election.poll': { actions: 'refusePoll' },
            // Thesis section 4.2.3: a node that receives a leader ignores candidates, except one
            // that the leader sent.
            'election.claim': [
              {
                guard: and(['isTransfer', 'isOther', 'isEligible']),
                target: 'voting',
                actions: ['advance', 'promiseVote'],
              },
              { guard: 'isRepeated', actions: 'answerClaim' },
              {},
            ],
            'election.handover': {
              guard: and(['isForMyTerm', 'isVoter']),
              target: '#election.candidate',
              actions: assign({ isTransfer: true }),
            },
          },
        },
        leaderless: {
          entry: ['grantRefusedPoll', assign({ granted: [], isTransfer: false })],
          after: {
            place: [
              { guard: 'mayStand', target: '#election.prospective' },
              { target: 'leaderless', reenter: true },
            ],
          },
        },
        voting: {
          on: {
            'election.claim': { guard: 'isRepeated' },
            'storage.written': [
              {
                guard: and(['isWritten', 'isClaimStillGood']),
                target: 'leaderless',
                actions: ['castVote', 'countAttempt'],
              },
              { guard: 'isWritten', target: 'leaderless' },
            ],
          },
        },
      },
    },
    prospective: {
      entry: 'poll',
      always: { guard: 'hasMajority', target: 'candidate' },
      on: {
        'election.lean': [
          { guard: 'isGrant', actions: 'count' },
          { guard: 'isNewer', target: 'follower.leaderless', actions: 'advance' },
          { guard: 'isAhead', target: 'follower.leaderless', actions: 'countAttempt' },
        ],
      },
      after: { round: { target: 'follower.leaderless', actions: 'countAttempt' } },
    },
    candidate: {
      initial: 'writing',
      entry: 'stand',
      states: {
        writing: { on: { 'storage.written': { guard: 'isWritten', target: 'asking' } } },
        asking: {
          entry: 'claim',
          always: { guard: 'hasMajority', target: '#election.leader' },
          on: {
            'election.vote': [
              { guard: 'isGrant', actions: 'count' },
              { guard: 'isNewer', target: '#election.follower.leaderless', actions: 'advance' },
            ],
          },
        },
      },
      after: { voteRound: { target: 'follower.leaderless', actions: 'countAttempt' } },
    },
    leader: {
      entry: ['lead', 'scheduleQuorumCheck'],
      on: {
        'detector.beat': [
          { guard: 'isNewer', target: 'follower.leaderless', actions: ['stepDown', 'advance'] },
          { actions: 'noteFollower' },
        ],
        'replica.prepare': {
          guard: 'isNewer',
          target: 'follower.following',
          actions: ['stepDown', 'advance', 'noteLeader'],
        },
        'election.poll': { actions: 'refusePoll' },
        'election.claim': [
          {
            guard: and(['isOther', 'isEligible']),
            target: 'follower.voting',
            actions: ['stepDown', 'advance', 'promiseVote'],
          },
          {
            guard: 'isNewer',
            target: 'follower.leaderless',
            actions: ['stepDown', 'advance', 'answerClaim'],
          },
          { actions: 'answerClaim' },
        ],
        'election.lean': {},
        'election.vote': {
          guard: 'isNewer',
          target: 'follower.leaderless',
          actions: ['stepDown', 'advance'],
        },
        'clock.due': [
          { guard: and(['isQuorumCheck', 'hasQuorum']), actions: 'scheduleQuorumCheck' },
          { guard: 'isQuorumCheck', target: 'follower.leaderless', actions: 'stepDown' },
        ],
        'replica.drained': { actions: 'handOver' },
        // Its clock times rights of way and its lease, so another node must lead now.
        'clock.jumped': { target: 'follower.leaderless', actions: 'stepDown' },
      },
    },
  },
});
