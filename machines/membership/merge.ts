/**
 * Merges clusters of the same district that were bootstrapped or recovered separately. A node moves
 * to another cluster when that cluster's leader responds to it and one of two conditions holds: the
 * other cluster ranks higher than its own (`protocol/cluster/cluster-name.ts`), or the node has had
 * no leader for longer than an election can take.
 *
 * To move, a node erases its store, assigns the store a new id and writes the other cluster's name
 * to it, all in one durable step. From the moment it requests that reset, it sends no more messages
 * in the old cluster. A voter is identified by node *and* store, so the old cluster sees a voter
 * that has lost its disk, and the new cluster gains a learner that has made no promises. The node
 * then restarts and enrols.
 *
 * Termination: rank depends only on the cluster names, so two clusters never merge into each other
 * by rank. A cluster that stays leaderless has lost a majority of its voters or cannot reach them.
 * Each move leads to a cluster that had a leader at the time of the request, and the target of the
 * last move keeps the majority that it had then. The leader's response is required, because a node
 * that receives messages from the other cluster but cannot reach it would otherwise oscillate
 * between the two.
 *
 * Data loss: the replicated state of the abandoned cluster is discarded. Its nodes enrol again, and
 * the leader proposes one plan for all of them. Until then, the lamps continue with the sequences
 * that their drivers already have, and then fall back to fixed programs.
 *
 * Rejected alternatives:
 * - Ranking by size or by leader. Both can change, so two clusters could merge into each other.
 * - Merging the two logs, which has no meaningful result.
 * - Keeping the store id, because a voter of the old cluster would then return with an empty store.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import { ranksAbove } from '../../protocol/cluster/cluster-name.ts';
import {
  ALL,
  type Emitted,
  type FactOf,
  type InboundMessageOf,
} from '../../protocol/cluster/event.ts';
import type { Timing } from '../../protocol/district/timing.ts';

export interface MergeInput {
  readonly id: string;
  readonly district: string;
  readonly timing: Timing;
}

export interface Context extends MergeInput {
  /**
   * This node's reply address. It is sent with the merge request, because the other cluster's
   * leader may not know it.
   */
  readonly address: { readonly host: string; readonly port: number } | null;
  readonly group: string;
  readonly leader: string | null;
  /** Local time since which this node has had no leader. */
  readonly leaderlessSinceAt: number;
  /** The cluster to which this node has sent a merge request. */
  readonly targetCluster: string;
}

export type Events =
  | InboundMessageOf<'merge.ask' | 'merge.welcome'>
  | FactOf<'membership.sighted' | 'genesis.formed' | 'election.elected' | 'election.lost'>
  | FactOf<'wire.opened' | 'storage.written' | 'contract.changed'>;

const RESET_TICKET = 1;

/** True if this node may move to the cluster `other`, which is known to have a leader. */
const canMergeInto = (
  { group, leader, leaderlessSinceAt, timing }: Context,
  other: string,
  now: number,
) => {
  const leaderlessTimeoutMs = timing.electionTimeoutMs + timing.heartbeatTimeoutMs;
  return (
    ranksAbove(other, group) || (leader === null && now - leaderlessSinceAt >= leaderlessTimeoutMs)
  );
};

/**
 * Merges separate clusters of one district. Moves this node to another cluster if that cluster
 * ranks higher or if its own stays leaderless. Resets the store, then emits `merge.yielded`.
 */
export const mergeMachine = setup({
  types: {} as { input: MergeInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    isMergeTarget: ({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      return (
        context.address !== null &&
        event.group !== '' &&
        event.group !== context.group &&
        event.leader !== undefined &&
        canMergeInto(context, event.group, event.at)
      );
    },
    isMergeAccepted: ({ context, event }) => {
      assertEvent(event, 'merge.welcome');
      return event.group === context.targetCluster && canMergeInto(context, event.group, event.at);
    },
    isLeaderOfTarget: ({ context, event }) => {
      assertEvent(event, 'merge.ask');
      return event.wanted === context.group && context.leader === context.id;
    },
    isOwnWrite: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'merge' && event.ticket === RESET_TICKET;
    },
  },
  actions: {
    recordLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader };
    }),
    clearLeader: assign(({ event }) => {
      assertEvent(event, 'election.lost');
      return { leader: null, leaderlessSinceAt: event.at };
    }),
    requestMerge: enqueueActions(({ context: { district, address }, event, enqueue }) => {
      assertEvent(event, 'membership.sighted');
      if (!address) return;
      const targetCluster = event.group;
      const message = {
        type: 'merge.ask' as const,
        district,
        wanted: targetCluster,
        reply: address,
      };
      enqueue.assign({ targetCluster });
      enqueue.emit({ type: 'wire.send', to: ALL, message });
    }),
    acceptMerge: enqueueActions(({ context: { district }, event, enqueue }) => {
      assertEvent(event, 'merge.ask');
      const message = { type: 'merge.welcome' as const, district };
      enqueue.emit({ type: 'wire.send', to: event.reply, message });
    }),
    resetStore: emit(({ context }) => ({
      type: 'storage.reset' as const,
      owner: 'merge',
      ticket: RESET_TICKET,
      puts: [{ key: 'group', value: { group: context.targetCluster, voters: [] } }],
    })),
    reportMerged: emit(({ context }) => ({
      type: 'merge.yielded' as const,
      group: context.targetCluster,
    })),
  },
}).createMachine({
  id: 'merge',
  context: ({ input }) => ({
    ...input,
    address: null,
    group: '',
    leader: null,
    leaderlessSinceAt: 0,
    targetCluster: '',
  }),
  initial: 'alone',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'wire.opened': {
      actions: assign({ address: ({ event }) => ({ host: event.host, port: event.port }) }),
    },
    'election.elected': { actions: 'recordLeader' },
    'election.lost': { actions: 'clearLeader' },
  },
  states: {
    alone: {
      on: {
        'genesis.formed': {
          target: 'watching',
          actions: assign({
            group: ({ event }) => event.group,
            leaderlessSinceAt: ({ event }) => event.at,
          }),
        },
      },
    },
    watching: {
      on: {
        'membership.sighted': { guard: 'isMergeTarget', target: 'asking', actions: 'requestMerge' },
        'merge.ask': { guard: 'isLeaderOfTarget', actions: 'acceptMerge' },
      },
    },
    asking: {
      on: {
        'merge.ask': { guard: 'isLeaderOfTarget', actions: 'acceptMerge' },
        'merge.welcome': { guard: 'isMergeAccepted', target: 'yielding' },
      },
      after: { retry: 'watching' },
    },
    yielding: {
      entry: 'resetStore',
      on: { 'storage.written': { guard: 'isOwnWrite', target: 'yielded' } },
    },
    yielded: { entry: 'reportMerged' },
  },
});
