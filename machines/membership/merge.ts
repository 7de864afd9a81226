/**
 * Merges clusters of the same district that were bootstrapped or recovered separately. A node moves
 * to another cluster when that cluster's leader responds to it and one of two conditions holds: the
 * other cluster ranks higher than its own (`protocol/cluster/group-name.ts`), or the node has had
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
import { ALL, type Emitted, type FactAs, type HeardAs } from '../../protocol/cluster/event.ts';
import { isAbove } from '../../protocol/cluster/group-name.ts';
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
  readonly sinceAt: number;
  /** The cluster to which this node has sent a merge request. */
  readonly wanted: string;
}

export type Events =
  | HeardAs<'merge.ask' | 'merge.welcome'>
  | FactAs<'membership.sighted' | 'genesis.formed' | 'election.elected' | 'election.lost'>
  | FactAs<'wire.opened' | 'storage.written' | 'contract.changed'>;

const RESET = 1;

/** True if this node may move to the cluster `other`, which is known to have a leader. */
const mayYield = ({ group, leader, sinceAt, timing }: Context, other: string, now: number) => {
  const patienceMs = timing.electionTimeoutMs + timing.heartbeatTimeoutMs;
  return isAbove(other, group) || (leader === null && now - sinceAt >= patienceMs);
};

/**
 * Merges separate clusters of one district. Moves this node to another cluster if that cluster
 * ranks higher or if its own stays leaderless. Resets the store, then emits `merge.yielded`.
 */
export const mergeMachine = setup({
  types: {} as { input: MergeInput; context: Context; events: Events; emitted: Emitted },
  delays: { retry: ({ context }) => context.timing.retryMs },
  guards: {
    isBetter: ({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      return (
        context.address !== null &&
        event.group !== '' &&
        event.group !== context.group &&
        event.leader !== undefined &&
        mayYield(context, event.group, event.at)
      );
    },
    isWelcome: ({ context, event }) => {
      assertEvent(event, 'merge.welcome');
      return event.group === context.wanted && mayYield(context, event.group, event.at);
    },
    isForUs: ({ context, event }) => {
      assertEvent(event, 'merge.ask');
      return event.wanted === context.group && context.leader === context.id;
    },
    isWritten: ({ event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'merge' && event.ticket === RESET;
    },
  },
  actions: {
    noteLeader: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { leader: event.leader };
    }),
    loseLeader: assign(({ event }) => {
      assertEvent(event, 'election.lost');
      return { leader: null, sinceAt: event.at };
    }),
    askLeader: enqueueActions(({ context: { district, address }, event, enqueue }) => {
      assertEvent(event, 'membership.sighted');
      if (!address) return;
      const wanted = event.group;
      const message = { type: 'merge.ask' as const, district, wanted, reply: address };
      enqueue.assign({ wanted });
      enqueue.emit({ type: 'wire.send', to: ALL, message });
    }),
    sendWelcome: enqueueActions(({ context: { district }, event, enqueue }) => {
      assertEvent(event, 'merge.ask');
      const message = { type: 'merge.welcome' as const, district };
      enqueue.emit({ type: 'wire.send', to: event.reply, message });
    }),
    resetStore: emit(({ context }) => ({
      type: 'storage.reset' as const,
      owner: 'merge',
      ticket: RESET,
      puts: [{ key: 'group', value: { group: context.wanted, voters: [] } }],
    })),
    reportYielded: emit(({ context }) => ({
      type: 'merge.yielded' as const,
      group: context.wanted,
    })),
  },
}).createMachine({
  id: 'merge',
  context: ({ input }) => ({
    ...input,
    address: null,
    group: '',
    leader: null,
    sinceAt: 0,
    wanted: '',
  }),
  initial: 'alone',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'wire.opened': {
      actions: assign({ address: ({ event }) => ({ host: event.host, port: event.port }) }),
    },
    'election.elected': { actions: 'noteLeader' },
    'election.lost': { actions: 'loseLeader' },
  },
  states: {
    alone: {
      on: {
        'genesis.formed': {
          target: 'watching',
          actions: assign({
            group: ({ event }) => event.group,
            sinceAt: ({ event }) => event.at,
          }),
        },
      },
    },
    watching: {
      on: {
        'membership.sighted': { guard: 'isBetter', target: 'asking', actions: 'askLeader' },
        'merge.ask': { guard: 'isForUs', actions: 'sendWelcome' },
      },
    },
    asking: {
      on: {
        'merge.ask': { guard: 'isForUs', actions: 'sendWelcome' },
        'merge.welcome': { guard: 'isWelcome', target: 'yielding' },
      },
      after: { retry: 'watching' },
    },
    yielding: {
      entry: 'resetStore',
      on: { 'storage.written': { guard: 'isWritten', target: 'yielded' } },
    },
    yielded: { entry: 'reportYielded' },
  },
});
