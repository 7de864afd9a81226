/**
 * Brings together groups of one district that were founded or recovered separately. A node yields
 * to another group when that group's leader answers it and one of two conditions holds: the group
 * ranks above its own (`protocol/cluster/group-name.ts`), or the node itself has known no leader
 * for longer than an election may take.
 *
 * To yield, a node empties its store, gives it a new id and writes the other group's name there,
 * all in one durable step. From the request on it sends nothing more in the old group. A voter is a
 * node *and* its store, so for the old group this is a voter with a lost disk, and the new group
 * gets a learner that never promised anything. The node then restarts and enrols.
 *
 * Why merging ends: the rank depends on the names alone, so two groups never yield to each other by
 * rank. A group that stays without a leader has lost a majority of its voters or cannot reach them.
 * Each step leads to a group that had a leader when it was asked, and the target of the last step
 * keeps the majority that it had then. The leader's answer is required, because a node that only
 * receives messages from the other group, and cannot reach it, would otherwise move to and fro.
 *
 * What is lost: the state of the yielding group. Its nodes enrol again, and the leader proposes one
 * plan for all. Until then the lamps continue with the sequences that their drivers have, and then
 * with fixed programs.
 *
 * Rejected: ranking by size or by leader, which change, so that two groups could yield to each
 * other; merging two logs, which has no meaning; and keeping the store's id, because then a voter
 * of the old group would come back with an empty store.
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
  /** Where an answer reaches this node. The leader of the other group may not know it. */
  readonly address: { readonly host: string; readonly port: number } | null;
  readonly group: string;
  readonly leader: string | null;
  /** Since when no leader is known, on this node's clock. */
  readonly sinceAt: number;
  /** The group whose leader was asked. */
  readonly wanted: string;
}

export type Events =
  | HeardAs<'merge.ask' | 'merge.welcome'>
  | FactAs<'membership.sighted' | 'genesis.formed' | 'election.elected' | 'election.lost'>
  | FactAs<'wire.opened' | 'storage.written' | 'contract.changed'>;

const RESET = 1;

/** Whether this node may leave its group for `other`, whose leader is known to be there. */
const mayYield = ({ group, leader, sinceAt, timing }: Context, other: string, now: number) => {
  const patienceMs = timing.electionTimeoutMs + timing.heartbeatTimeoutMs;
  return isAbove(other, group) || (leader === null && now - sinceAt >= patienceMs);
};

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
