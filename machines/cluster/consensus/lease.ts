/**
 * Leader lease for reads. While the lease is valid, the leader serves reads from its local state
 * without a quorum round for each one (Ongaro's dissertation, sections 6.4 and 6.4.1). A renewal
 * round starts only when a read arrives and there is no valid lease, so an idle cluster sends
 * nothing.
 *
 * Guarantee: lease reads in one cluster are monotonic, whichever node serves them. Suppose that the
 * leader of term t holds a lease, and another leader is elected in a later term.
 *
 * - A round succeeds when a majority of the current voter set has granted it, each voter while in
 *   exactly term t. Because majorities overlap, some voter both granted the round and voted for the
 *   later leader or for an intermediate one. If the voter set has changed so much that the
 *   majorities need not overlap, the change was appended after the round was sent, and the later
 *   leader was elected after the change.
 * - That voter granted the round before it voted. Its lease machine receives `election.advanced`
 *   before the vote is persisted, and therefore before the vote is sent, and it grants nothing for
 *   term t after that. Votes are durable, so a restart does not return the voter to term t.
 * - Every round that renewed the old lease was therefore sent before the later leader was elected.
 *   The old lease expires `leaseMs` after the round was sent, on the old leader's clock. After its
 *   election, the later leader serves no lease read for `leaseMs` plus the maximum relative clock
 *   drift, measured on its own clock. By then the old lease has expired.
 * - After a change of the cluster configuration (`contract`), the later leader waits for the
 *   longest lease of any configuration in its log. That includes the old leader's lease, because
 *   the old leader had applied, and therefore committed, the configuration that defined it.
 * - The later leader has every committed entry, and serves reads only after an entry of its own
 *   term is committed. That entry follows everything that the old leader committed, so the later
 *   leader's read index is never lower.
 * - A read reflects the state at the time of the request, or at the arrival of the grant that
 *   completed its round. A delayed response may be older than one that the reader already has.
 *
 * Not guaranteed: reads of the latest commit. A new leader commits immediately, so until the old
 * lease expires, the old leader may serve reads that lack the new leader's entries. A reader that
 * needs a stronger guarantee must propose a command.
 *
 * All deadlines are computed from event timestamps. A lease is measured from the timestamp of the
 * event that started its round, which is never later than the actual send, so a late timer cannot
 * extend a lease.
 *
 * Rejected alternatives:
 * - Renewing the lease with every heartbeat, which would make safety depend on failure detector
 *   traffic.
 * - A lease that blocks voters from voting, which would delay every failover.
 */
import { and, assertEvent, assign, enqueueActions, setup } from 'xstate';
import type {
  Emitted,
  FactOf,
  InboundMessageOf,
  Stamped,
} from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { isKind } from '../../../protocol/cluster/log-commands.ts';
import { ALL, type LeaseReadRequest } from '../../../protocol/cluster/requests.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { type LeaseBound, maxLeaseBound } from '../../../protocol/cluster/timing-change.ts';
import { isMajority, isVoter } from './quorum.ts';

/**
 * Maximum number of reads that can wait for a lease renewal. Further reads get a retryable error.
 */
const READS_MAX = 64;
/**
 * Maximum number of lease renewal attempts before the pending read requests fail with a retryable
 * error.
 */
const ROUNDS_MAX = 3;
const TIMER_ID = 'lease:round';

export interface LeaseInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}

export interface Context extends LeaseInput {
  readonly term: number;
  readonly leader: string | null;
  readonly voters: readonly Voter[];
  /** Index and term of the last committed entry. */
  readonly commit: { readonly index: number; readonly term: number };
  /** The longest read lease duration that any leader of this cluster may have used. */
  readonly longestLease: LeaseBound;
  /**
   * Leader only: reads are blocked until this time, because a previous leader's lease may still be
   * valid.
   */
  readonly blockedUntilMs: number;
  /** Leader only: expiry time of this node's lease, or null if it has no lease. */
  readonly untilMs: number | null;
  readonly round: number;
  /** Timestamp of the event that started the current attempt to renew the read lease. */
  readonly sentAt: number;
  /** Number of lease renewal attempts made for the pending read requests. */
  readonly rounds: number;
  /**
   * Nodes that have approved the current request to renew the leader's read lease. Only voters
   * count towards the majority.
   */
  readonly granted: readonly Voter[];
  readonly waiting: readonly ReadRequest[];
}

/** A read request, identified by the requester (`owner`) and its request id (`ticket`). */
interface ReadRequest {
  readonly owner: string;
  readonly ticket: number;
}

export type Events =
  | Stamped<LeaseReadRequest>
  | InboundMessageOf<'lease.renew' | 'lease.grant'>
  | FactOf<'election.advanced' | 'election.elected' | 'election.lost' | 'node.stopping'>
  | FactOf<'replica.committed' | 'replica.restored' | 'replica.configured' | 'clock.due'>
  | FactOf<'contract.changed'>;

/**
 * Returns how long a new leader must wait before serving reads: the previous leader's lease
 * duration plus the worst-case drift between the two clocks.
 */
export const formerLeaseMs = ({ leaseMs, clockDriftPpmMax }: LeaseBound): number =>
  (leaseMs * (1e6 + clockDriftPpmMax)) / (1e6 - clockDriftPpmMax);

/**
 * Updates the longest known lease duration from a committed entry or snapshot. The duration in a
 * new cluster configuration counts from the prepare phase of the change, before any leader can use
 * it.
 */
const updateLongestLease = (current: LeaseBound, event: CommitEvent): LeaseBound => {
  if (event.type === 'replica.restored') {
    const { contract } = event.state;
    return contract ? maxLeaseBound(current, contract.longest) : current;
  }
  const { command } = event;
  return isKind(command, 'contract.prepare')
    ? maxLeaseBound(maxLeaseBound(current, command.from), command.to)
    : current;
};
type CommitEvent = FactOf<'replica.committed' | 'replica.restored'>;

/** Returns the reason why this leader cannot serve reads yet, or undefined if it can. */
const findBlockingReason = (
  { term, commit, blockedUntilMs }: Context,
  now: number,
): string | undefined => {
  if (now < blockedUntilMs) return 'the lease of a previous leader may not have expired yet';
  return commit.term === term ? undefined : 'no entry of the current term is committed yet';
};

const includesVoter = (voters: readonly Voter[], { node, store }: Voter): boolean =>
  voters.some((voter) => voter.node === node && voter.store === store);

/**
 * Sorts lease grants by node id and store id, so that the context does not depend on their arrival
 * order.
 */
const compareVoters = (a: Voter, b: Voter) =>
  a.node < b.node || (a.node === b.node && a.store < b.store) ? -1 : 1;

const buildReadRejection = ({ owner, ticket }: ReadRequest, problem: string): Emitted => ({
  type: 'lease.answered',
  owner,
  ticket,
  problems: [problem],
  transient: true,
});

const buildReadResult = ({ owner, ticket }: ReadRequest, { commit }: Context): Emitted => ({
  type: 'lease.answered',
  owner,
  ticket,
  index: commit.index,
  problems: [],
  transient: false,
});

const noWaitingReads = { waiting: [], granted: [], rounds: 0 };

/**
 * Leader lease for monotonic reads. Responds to each `lease.ask` with `lease.answered`, which
 * carries the commit index to read at, or a retryable error if this node cannot serve the read.
 */
export const leaseMachine = setup({
  types: {} as { input: LeaseInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isBlocked: ({ context, event }) => findBlockingReason(context, event.at) !== undefined,
    hasValidLease: ({ context, event }) => context.untilMs !== null && event.at < context.untilMs,
    isQueueFull: ({ context }) => context.waiting.length >= READS_MAX,
    /**
     * A voter grants a lease only if the request's term equals its current term. In a later term it
     * may already have voted for another leader.
     */
    canGrant: ({ context, event }) => {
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
     * True if a majority of voters has approved the lease renewal and the renewed lease has not
     * already expired.
     */
    hasTimelyMajority: ({ context, event }) => {
      const { voters, granted, sentAt, timing } = context;
      const count = voters.filter((voter) => includesVoter(granted, voter)).length;
      return isMajority(count, context) && event.at < sentAt + timing.leaseMs;
    },
    isRoundTimeout: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === TIMER_ID;
    },
    canRetry: ({ context }) => context.rounds < ROUNDS_MAX,
    isRetryDue: and(['isRoundTimeout', 'canRetry']),
  },
  actions: {
    recordTerm: assign(({ context, event }) => {
      assertEvent(event, 'election.advanced');
      return event.term > context.term ? { term: event.term, leader: null } : {};
    }),
    recordLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader, term: event.term };
    }),
    recordCommit: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const longest = updateLongestLease(context.longestLease, event);
      const extensionMs = formerLeaseMs(longest) - formerLeaseMs(context.longestLease);
      const blockedUntilMs = context.blockedUntilMs + extensionMs;
      return {
        commit: { index: event.index, term: event.term },
        longestLease: longest,
        blockedUntilMs,
      };
    }),
    recordVoters: assign(({ event }) => {
      assertEvent(event, 'replica.configured');
      return { voters: event.voters };
    }),
    blockReadsForOldLease: assign(({ context, event }) => ({
      blockedUntilMs: event.at + formerLeaseMs(context.longestLease),
    })),
    /**
     * Rejects the waiting reads with a retryable error, because this node serves no more reads in
     * this term.
     */
    rejectWaiting: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ untilMs: null, ...noWaitingReads });
      for (const read of context.waiting)
        enqueue.emit(buildReadRejection(read, 'this node is no longer the leader'));
    }),
    rejectAsFollower: enqueueActions(({ context: { leader, id }, event, enqueue }) => {
      assertEvent(event, 'lease.ask');
      const isLeaderKnown = leader !== null && leader !== id;
      enqueue.emit(
        buildReadRejection(event, isLeaderKnown ? `the leader is ${leader}` : 'no leader is known'),
      );
    }),
    rejectBlocked: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lease.ask');
      enqueue.emit(buildReadRejection(event, findBlockingReason(context, event.at) ?? ''));
    }),
    rejectQueueFull: enqueueActions(({ event, enqueue }) => {
      assertEvent(event, 'lease.ask');
      enqueue.emit(buildReadRejection(event, 'too many reads are waiting'));
    }),
    serveRead: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lease.ask');
      enqueue.emit(buildReadResult(event, context));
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
      enqueue.emit({ type: 'clock.wake', id: TIMER_ID, atMs });
      const message = { type: 'lease.renew' as const, term: context.term, round };
      enqueue.emit({ type: 'wire.send', to: ALL, message });
    }),
    sendGrant: enqueueActions(({ context: { store }, event, enqueue }) => {
      assertEvent(event, 'lease.renew');
      const { from: to, term, round } = event;
      const message = { type: 'lease.grant' as const, term, round, store };
      enqueue.emit({ type: 'wire.send', to, message });
    }),
    recordGrant: assign(({ context, event }) => {
      assertEvent(event, 'lease.grant');
      const { from: node, store } = event;
      return { granted: [...context.granted, { node, store }].sort(compareVoters) };
    }),
    acquireLease: enqueueActions(({ context, enqueue }) => {
      enqueue.assign({ untilMs: context.sentAt + context.timing.leaseMs, ...noWaitingReads });
      for (const read of context.waiting) enqueue.emit(buildReadResult(read, context));
    }),
    rejectOnTimeout: enqueueActions(({ context, enqueue }) => {
      enqueue.assign(noWaitingReads);
      for (const read of context.waiting) {
        enqueue.emit(buildReadRejection(read, 'no response from a majority of voters'));
      }
    }),
  },
}).createMachine({
  id: 'lease',
  description: 'Leader lease: serves monotonic reads without a quorum round for each one.',
  context: ({ input }) => ({
    ...input,
    longestLease: maxLeaseBound(input.timing, input.timing),
    term: 0,
    leader: null,
    voters: [],
    commit: { index: 0, term: 0 },
    blockedUntilMs: 0,
    untilMs: null,
    round: 0,
    sentAt: 0,
    ...noWaitingReads,
  }),
  initial: 'following',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'election.advanced': {
      description: 'A new term ends any lease.',
      target: '.following',
      actions: 'recordTerm',
    },
    'election.elected': [
      {
        description: 'This node was elected leader.',
        guard: 'isSelfElected',
        target: '.leading',
        reenter: true,
        actions: 'recordLeader',
      },
      {
        description: 'Another node was elected leader.',
        target: '.following',
        actions: 'recordLeader',
      },
    ],
    'election.lost': {
      description: 'No leader is known any more.',
      target: '.following',
      actions: assign({ leader: null }),
    },
    'replica.committed': {
      description: 'Records the commit index and the longest lease duration.',
      actions: 'recordCommit',
    },
    'replica.restored': {
      description: 'Records the commit index and the longest lease duration.',
      actions: 'recordCommit',
    },
    'replica.configured': { description: 'Records the voter set.', actions: 'recordVoters' },
    'lease.ask': {
      description: 'Read request: rejected, because only a running leader serves reads.',
      actions: 'rejectAsFollower',
    },
    'lease.renew': {
      description: 'Renewal request: a voter in the same term grants it.',
      guard: 'canGrant',
      actions: 'sendGrant',
    },
    // The read lease must end before leadership is transferred. It always does, because the lease
    // machine and the replica machine both handle `node.stopping` before the node sends any message
    // in response to that event.
    'node.stopping': { description: 'The node is stopping.', target: '.stopping' },
  },
  states: {
    following: { description: 'This node is not the leader.' },
    leading: {
      description: 'This node is the leader, and serves reads under its lease.',
      entry: 'blockReadsForOldLease',
      exit: 'rejectWaiting',
      initial: 'quiet',
      on: {
        'lease.ask': [
          {
            description: 'Rejects reads until old leases expire and this term commits.',
            guard: 'isBlocked',
            actions: 'rejectBlocked',
          },
          {
            description: 'Read request: served locally under the valid lease.',
            guard: 'hasValidLease',
            actions: 'serveRead',
          },
          {
            description: 'Read request without a valid lease: queues it.',
            target: '.renewing',
            actions: 'queueRead',
          },
        ],
      },
      states: {
        quiet: { description: 'No reads are waiting. The lease may or may not be valid.' },
        renewing: {
          description: 'A lease renewal round is in progress.',
          entry: 'beginRound',
          always: {
            description: 'A majority granted the lease: serves the queued reads.',
            guard: 'hasTimelyMajority',
            target: 'quiet',
            actions: 'acquireLease',
          },
          on: {
            'lease.ask': [
              {
                description: 'Read request: rejected, because the queue is full.',
                guard: 'isQueueFull',
                actions: 'rejectQueueFull',
              },
              { description: 'Read request: queued until the round ends.', actions: 'queueRead' },
            ],
            'lease.grant': {
              description: 'Renewal response: counts the grant.',
              guard: 'isGrant',
              actions: 'recordGrant',
            },
            'clock.due': [
              {
                description: 'Renewal timeout: starts another round.',
                guard: 'isRetryDue',
                target: 'renewing',
                reenter: true,
              },
              {
                description: 'Last renewal timeout: rejects the queued reads.',
                guard: 'isRoundTimeout',
                target: 'quiet',
                actions: 'rejectOnTimeout',
              },
            ],
          },
        },
      },
    },
    stopping: {
      description: 'A stopping node serves no reads, even if it is still the leader.',
      on: {
        'election.advanced': { description: 'Records the new term.', actions: 'recordTerm' },
        'election.elected': { description: 'Records the new leader.', actions: 'recordLeader' },
        'election.lost': {
          description: 'No leader is known any more.',
          actions: assign({ leader: null }),
        },
        'node.stopping': { description: 'The node is already stopping.' },
      },
    },
  },
});
