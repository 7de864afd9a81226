/**
 * Decides when an ad hoc node may stop. The node keeps voting until the cluster has committed the
 * removal of its vote, so any number of nodes can leave at once without costing the others their
 * majority. The machine belongs to the process, because it outlives the node's incarnations.
 */
import { createActor, emit, setup } from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import { type ClusterView, readClusterView } from './cluster-view.ts';
import { type Proposer, requestRetirement } from './retirement-requests.ts';

const POLL_INTERVAL_MS = 200;

/** `last`: no other node runs. `unconfirmed`: the others may still count on this node's vote. */
export type Departure = 'retired' | 'last' | 'unconfirmed';

const departureMachine = setup({
  types: {} as {
    events: { type: 'cluster.polled'; id: string; view: ClusterView };
    emitted: { type: 'retirement.due' } | { type: 'departed'; how: Departure };
  },
  delays: { retry: 1_000, election: 4_000, timeout: 15_000 },
  guards: {
    isRemoved: ({ event }) => event.view.isRemoved,
    isAlone: ({ event }) => event.view.peers.length === 0,
    hasLeader: ({ event }) => event.view.leader !== null,
    isLeaderless: ({ event }) => event.view.leader === null,
    canRequest: ({ event: { id, view } }) =>
      view.leader !== null &&
      !view.isRemoved &&
      view.members.some(({ node, isLive }) => isLive && node !== id),
  },
  actions: {
    requestRetirement: emit({ type: 'retirement.due' }),
    report: emit((_, how: Departure) => ({ type: 'departed' as const, how })),
  },
}).createMachine({
  id: 'departure',
  initial: 'requesting',
  after: { timeout: '.unconfirmed' },
  states: {
    requesting: {
      description: 'The node asks to be retired. The last member waits until the others have left.',
      on: {
        'cluster.polled': [
          { guard: 'isRemoved', target: 'retired' },
          { guard: 'isAlone', target: 'last' },
          { guard: 'isLeaderless', target: 'leaderless' },
        ],
      },
      initial: 'ready',
      states: {
        ready: { on: { 'cluster.polled': { guard: 'canRequest', target: 'sent' } } },
        sent: { entry: 'requestRetirement', after: { retry: 'ready' } },
      },
    },
    leaderless: {
      description: 'Nothing can be committed, so the node waits for one election.',
      after: { election: 'unconfirmed' },
      on: {
        'cluster.polled': [
          { guard: 'hasLeader', target: 'requesting' },
          { guard: 'isAlone', target: 'requesting' },
        ],
      },
    },
    retired: { type: 'final', entry: { type: 'report', params: 'retired' } },
    last: { type: 'final', entry: { type: 'report', params: 'last' } },
    unconfirmed: { type: 'final', entry: { type: 'report', params: 'unconfirmed' } },
  },
});

/** Retires the node that `current` returns, and calls `onDeparted` when it may stop. */
export const depart = (
  current: () => Proposer & { readonly id: string },
  clock: Clock,
  onDeparted: (how: Departure) => void,
): void => {
  const actor = createActor(departureMachine, { clock });
  actor.on('retirement.due', () => requestRetirement(current()));
  actor.on('departed', ({ how }) => onDeparted(how));
  const poll = () => {
    if (actor.getSnapshot().status !== 'active') return;
    const { id, stateOf } = current();
    actor.send({ type: 'cluster.polled', id, view: readClusterView(stateOf) });
    clock.setTimeout(poll, POLL_INTERVAL_MS);
  };
  actor.start();
  poll();
};
