/**
 * Keeps the leader's lease, which only serves reads: while it lasts, the leader answers from its
 * own state without a round for each read (Ongaro's thesis, sections 6.4 and 6.4.1). A round starts
 * only when a read is requested and no lease is running, so an idle cluster sends nothing.
 *
 * What it guarantees: leased reads of one cluster never go back, whichever node answers them.
 * Suppose a leader of term t holds a lease that it won by a round, and another leader is elected in
 * a later term.
 * - A round counts when a majority of the voters in force at the count has granted it, each of them
 *   while it was in exactly term t. Some voter both granted it and voted for the later leader, or
 *   for one between them, because majorities overlap. Where the voters have changed so much that
 *   they need not overlap, the change was appended after the round was sent, and the later leader
 *   was elected after the change.
 * - That voter granted before it voted: it receives `election.advanced` before its vote is written,
 *   so before the vote is sent, and in a later term it grants nothing. Votes are durable, so a
 *   restart does not take it back to term t.
 * - So every round that won the former lease was sent before the later leader was elected. The
 *   former lease ends `leaseMs` after the sending, on the former leader's clock. The later leader
 *   serves no leased read until `leaseMs`, stretched by what one clock may gain on the other, have
 *   passed on its own clock since its election. By then the former lease has ended.
 * - After a change of the contract, the later leader waits for the longest lease of all contracts
 *   in its log. The former leader's is among them, because that leader had applied, and so
 *   committed, the contract that set its lease.
 * - The later leader has every committed entry, and answers only once an entry of its own term is
 *   committed. That entry comes after everything that the former leader committed, so the later
 *   leader's index is no lower.
 * - A read reflects the instant at which it was requested, or at which the grant that won its round
 *   arrived. An answer that arrives late may be older than one that its reader already has.
 *
 * What it does not guarantee: a new leader commits at once. So until the former lease ends, the
 * former leader may answer without the entries that the new one has committed. A reader that needs
 * more proposes a command.
 *
 * All deadlines are time stamps of events. A round counts from the stamp of the event that started
 * it, which is never later than the sending, so a late timer cannot lengthen a lease.
 *
 * Rejected: a lease renewed by every heartbeat, which would make safety depend on the failure
 * detector's traffic; a lease that keeps voters from voting, which would delay every failover.
 */
import { and, assertEvent, assign, enqueueActions, setup } from 'xstate';
import {
  ALL,
  type AskRead,
  type Emitted,
  type FactAs,
  type HeardAs,
  type Stamped,
} from '../../protocol/cluster/event.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import { type Longest, longer } from '../../protocol/cluster/timing-change.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { isMajority, isVoter } from './quorum.ts';

/** Reads that may wait for one round. Further ones are asked to retry. */
const READS_MAX = 64;
/** Rounds for the same reads before they are asked to retry. */
const ROUNDS_MAX = 3;
const WAKE = 'lease:round';

export interface LeaseInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}

export interface Context extends LeaseInput {
  readonly term: number;
  readonly leader: string | null;
  readonly voters: readonly Voter[];
  /** The last committed entry. */
  readonly commit: { readonly index: number; readonly term: number };
  /** The longest lease that any leader of this cluster may have had. */
  readonly longest: Longest;
  /** As leader: until this instant a former lease may still be running. */
  readonly barredUntilMs: number;
  /** As leader: our lease ends at this instant; null if there is none. */
  readonly untilMs: number | null;
  readonly round: number;
  /** When the event arrived that started the round. */
  readonly sentAt: number;
  /** Rounds started for the waiting reads. */
  readonly rounds: number;
  /** Nodes that granted this round. Only voters are counted. */
  readonly granted: readonly Voter[];
  readonly waiting: readonly Read[];
}

/** A requested read, by its owner and the owner's ticket. */
interface Read {
  readonly owner: string;
  readonly ticket: number;
}

export type Events =
  | Stamped<AskRead>
  | HeardAs<'lease.renew' | 'lease.grant'>
  | FactAs<'election.advanced' | 'election.elected' | 'election.lost' | 'node.stopping'>
  | FactAs<'replica.committed' | 'replica.restored' | 'replica.configured' | 'clock.due'>
  | FactAs<'contract.changed'>;

/** How long a new leader waits: a former lease on the slowest clock, measured on the fastest. */
export const formerLeaseMs = ({ leaseMs, clockDriftPpmMax }: Longest): number =>
  (leaseMs * (1e6 + clockDriftPpmMax)) / (1e6 - clockDriftPpmMax);

/**
 * The longest lease after this entry. A contract counts from its first step on, before any leader
 * has a lease of that length.
 */
const longestBy = (known: Longest, event: Learned): Longest => {
  if (event.type === 'replica.restored') {
    const { contract } = event.state;
    return contract ? longer(known, contract.longest) : known;
  }
  const { command } = event;
  return command.kind === 'contract.prepare'
    ? longer(longer(known, command.from), command.to)
    : known;
};
type Learned = FactAs<'replica.committed' | 'replica.restored'>;

/** Why this leader may not serve a read yet; undefined if it may. */
const reasonToWait = (
  { term, commit, barredUntilMs }: Context,
  now: number,
): string | undefined => {
  if (now < barredUntilMs) return 'the lease of a former leader may not have run out';
  return commit.term === term ? undefined : 'nothing of this term is committed yet';
};

const includesVoter = (voters: readonly Voter[], { node, store }: Voter): boolean =>
  voters.some((voter) => voter.node === node && voter.store === store);

/** A fixed order, whichever grant came first. */
const byNode = (a: Voter, b: Voter) =>
  a.node < b.node || (a.node === b.node && a.store < b.store) ? -1 : 1;

const rejectRead = ({ owner, ticket }: Read, problem: string): Emitted => ({
  type: 'lease.answered',
  owner,
  ticket,
  problems: [problem],
  transient: true,
});

const answerRead = ({ owner, ticket }: Read, { commit }: Context): Emitted => ({
  type: 'lease.answered',
  owner,
  ticket,
  index: commit.index,
  problems: [],
  transient: false,
});

const noWaitingReads = { waiting: [], granted: [], rounds: 0 };

export const leaseMachine = setup({
  types: {} as { input: LeaseInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isSelf: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isBarred: ({ context, event }) => reasonToWait(context, event.at) !== undefined,
    isHeld: ({ context, event }) => context.untilMs !== null && event.at < context.untilMs,
    isFull: ({ context }) => context.waiting.length >= READS_MAX,
    /**
     * Only in exactly this term: in a later one, this node may already have voted for another
     * leader.
     */
    mayGrant: ({ context, event }) => {
      assertEvent(event, 'lease.renew');
      return event.term === context.term && isVoter(context);
    },
    isGrant: ({ context, event }) => {
      assertEvent(event, 'lease.grant');
      return (
        event.term === context.term &&
        event.round === context.round &&
        !includesVoter(context.granted, { node: event.from, store: event.store })
      );
    },
    /**
     * A majority must have granted in time: one that is complete only after the end of the lease
     * has won nothing.
     */
    isWon: ({ context, event }) => {
      const { voters, granted, sentAt, timing } = context;
      const count = voters.filter((voter) => includesVoter(granted, voter)).length;
      return isMajority(count, context) && event.at < sentAt + timing.leaseMs;
    },
    isRoundOver: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE;
    },
    mayTryAgain: ({ context }) => context.rounds < ROUNDS_MAX,
  },
  actions: {
    noteTerm: assign(({ context, event }) => {
      assertEvent(event, 'election.advanced');
      return event.term > context.term ? { term: event.term, leader: null } : {};
    }),
    noteLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader, term: event.term };
    }),
    noteCommit: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const longest = longestBy(context.longest, event);
      const moreMs = formerLeaseMs(longest) - formerLeaseMs(context.longest);
      const barredUntilMs = context.barredUntilMs + moreMs;
      return { commit: { index: event.index, term: event.term }, longest, barredUntilMs };
    }),
    noteVoters: assign(({ event }) => {
      assertEvent(event, 'replica.configured');
      return { voters: event.voters };
    }),
    takeOffice: assign(({ context, event }) => ({
      barredUntilMs: event.at + formerLeaseMs(context.longest),
    })),
    /** Asks waiting readers to retry, because this node serves no more reads in this term. */
    rejectWaiting: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ untilMs: null, ...noWaitingReads });
      for (const read of context.waiting)
        enqueue.emit(rejectRead(read, 'this node leads no longer'));
    }),
    rejectAsFollower: enqueueActions(({ context: { leader, id }, event, enqueue }) => {
      assertEvent(event, 'lease.ask');
      const isKnown = leader !== null && leader !== id;
      enqueue.emit(rejectRead(event, isKnown ? `${leader} leads` : 'no leader is known'));
    }),
    rejectBarred: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lease.ask');
      enqueue.emit(rejectRead(event, reasonToWait(context, event.at) ?? ''));
    }),
    rejectFull: enqueueActions(({ event, enqueue }) => {
      assertEvent(event, 'lease.ask');
      enqueue.emit(rejectRead(event, 'too many reads are waiting'));
    }),
    answerRead: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lease.ask');
      enqueue.emit(answerRead(event, context));
    }),
    queueRead: assign(({ context, event }) => {
      assertEvent(event, 'lease.ask');
      const { owner, ticket } = event;
      return { waiting: [...context.waiting, { owner, ticket }] };
    }),
    beginRound: enqueueActions(({ context, event, enqueue }) => {
      const round = context.round + 1;
      enqueue.assign({
        round,
        sentAt: event.at,
        rounds: context.rounds + 1,
        granted: [{ node: context.id, store: context.store }],
      });
      const atMs = event.at + context.timing.retryMs;
      enqueue.emit({ type: 'clock.wake', id: WAKE, atMs });
      const message = { type: 'lease.renew' as const, term: context.term, round };
      enqueue.emit({ type: 'wire.send', to: ALL, message });
    }),
    grant: enqueueActions(({ context: { store }, event, enqueue }) => {
      assertEvent(event, 'lease.renew');
      const { from: to, term, round } = event;
      const message = { type: 'lease.grant' as const, term, round, store };
      enqueue.emit({ type: 'wire.send', to, message });
    }),
    count: assign(({ context, event }) => {
      assertEvent(event, 'lease.grant');
      const { from: node, store } = event;
      return { granted: [...context.granted, { node, store }].sort(byNode) };
    }),
    win: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ untilMs: context.sentAt + context.timing.leaseMs, ...noWaitingReads });
      for (const read of context.waiting) enqueue.emit(answerRead(read, context));
    }),
    rejectUnanswered: enqueueActions(({ context, enqueue }) => {
      enqueue.assign(noWaitingReads);
      for (const read of context.waiting) {
        enqueue.emit(rejectRead(read, 'no majority of the voters answers'));
      }
    }),
  },
}).createMachine({
  id: 'lease',
  context: ({ input }) => ({
    ...input,
    longest: longer(input.timing, input.timing),
    term: 0,
    leader: null,
    voters: [],
    commit: { index: 0, term: 0 },
    barredUntilMs: 0,
    untilMs: null,
    round: 0,
    sentAt: 0,
    ...noWaitingReads,
  }),
  initial: 'following',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'election.advanced': { target: '.following', actions: 'noteTerm' },
    'election.elected': [
      { guard: 'isSelf', target: '.leading', reenter: true, actions: 'noteLeader' },
      { target: '.following', actions: 'noteLeader' },
    ],
    'election.lost': { target: '.following', actions: assign({ leader: null }) },
    'replica.committed': { actions: 'noteCommit' },
    'replica.restored': { actions: 'noteCommit' },
    'replica.configured': { actions: 'noteVoters' },
    'lease.ask': { actions: 'rejectAsFollower' },
    'lease.renew': { guard: 'mayGrant', actions: 'grant' },
    // The lease must end before the handover is sent. Both machines receive this event before any
    // answer to it goes out.
    'node.stopping': '.stopping',
  },
  states: {
    following: {},
    leading: {
      entry: 'takeOffice',
      exit: 'rejectWaiting',
      initial: 'quiet',
      on: {
        'lease.ask': [
          { guard: 'isBarred', actions: 'rejectBarred' },
          { guard: 'isHeld', actions: 'answerRead' },
          { target: '.renewing', actions: 'queueRead' },
        ],
      },
      states: {
        /** No read is waiting. A lease may be running. */
        quiet: {},
        /** A round is under way. */
        renewing: {
          entry: 'beginRound',
          always: { guard: 'isWon', target: 'quiet', actions: 'win' },
          on: {
            'lease.ask': [{ guard: 'isFull', actions: 'rejectFull' }, { actions: 'queueRead' }],
            'lease.grant': { guard: 'isGrant', actions: 'count' },
            'clock.due': [
              { guard: and(['isRoundOver', 'mayTryAgain']), target: 'renewing', reenter: true },
              { guard: 'isRoundOver', target: 'quiet', actions: 'rejectUnanswered' },
            ],
          },
        },
      },
    },
    /** A stopping node serves no reads, whether or not it still leads. */
    stopping: {
      on: {
        'election.advanced': { actions: 'noteTerm' },
        'election.elected': { actions: 'noteLeader' },
        'election.lost': { actions: assign({ leader: null }) },
        'node.stopping': {},
      },
    },
  },
});
