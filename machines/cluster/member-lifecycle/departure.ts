/**
 * Decides when an ad hoc node, or an application's member without `data`, may stop. The node keeps
 * voting until the cluster has committed the removal of its vote, so any number of nodes can leave
 * at once without costing the others their majority. The machine belongs to the process, because it
 * outlives the node's incarnations. `runtime/departure/depart.ts` runs it.
 */
import { emit, setup } from 'xstate';
import type { VoterStatus } from '../../../protocol/quorum-status.ts';

export interface ClusterView {
  readonly leader: string | null;
  /** The roster. It is empty until the node has received the log. */
  readonly members: readonly VoterStatus[];
  readonly voters: readonly VoterStatus[];
  /** The other running nodes, including those that are still joining or already retired. */
  readonly peers: readonly string[];
  /** True if the node's retirement and the removal of its vote, also under an earlier store, are committed. */
  readonly isRemoved: boolean;
}

/** `last`: no other node runs. `unconfirmed`: the others may still count on this node's vote. */
export type Departure = 'retired' | 'last' | 'unconfirmed';

/** Requests a node's retirement, and emits `departed` when its process may stop. */
export const departureMachine = setup({
  types: {} as {
    events: { type: 'cluster.polled'; id: string; view: ClusterView };
    emitted: { type: 'retirement.due' } | { type: 'departed'; how: Departure };
  },
  delays: { retry: 1_000, discovery: 2_000, election: 4_000, timeout: 15_000 },
  guards: {
    isRemoved: ({ event }) => event.view.isRemoved,
    isAlone: ({ event }) => event.view.peers.length === 0,
    hasPeers: ({ event }) => event.view.peers.length > 0,
    hasUnseenVoters: ({ event: { id, view } }) =>
      view.peers.length === 0 && view.voters.some(({ node }) => node !== id),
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
  description: "Retires an ad hoc node or an application's member before it stops.",
  initial: 'requesting',
  after: {
    timeout: {
      description: 'Overall timeout: stops without confirmation.',
      target: '.unconfirmed',
    },
  },
  states: {
    requesting: {
      description: 'The node asks to be retired. The last member waits until the others have left.',
      on: {
        'cluster.polled': [
          { description: 'The removal is committed.', guard: 'isRemoved', target: 'retired' },
          {
            description: 'There are other voters, but no peer is known.',
            guard: 'hasUnseenVoters',
            target: 'discovering',
          },
          { description: 'No other node is running.', guard: 'isAlone', target: 'last' },
          { description: 'No leader is known.', guard: 'isLeaderless', target: 'leaderless' },
        ],
      },
      initial: 'ready',
      states: {
        ready: {
          description: 'Waits until a request can be committed.',
          on: {
            'cluster.polled': {
              description: 'There is a leader, and another live member.',
              guard: 'canRequest',
              target: 'sent',
            },
          },
        },
        sent: {
          description: 'Has proposed the retirement.',
          entry: 'requestRetirement',
          after: {
            retry: { description: 'Retry interval: allows another request.', target: 'ready' },
          },
        },
      },
    },
    discovering: {
      description: 'The voters of a new cluster announce themselves only after it has formed.',
      after: {
        discovery: { description: 'Timeout: the other voters have failed.', target: 'last' },
      },
      on: {
        'cluster.polled': {
          description: 'A peer has announced itself.',
          guard: 'hasPeers',
          target: 'requesting',
        },
      },
    },
    leaderless: {
      description: 'Nothing can be committed, so the node waits for one election.',
      after: {
        election: { description: 'Timeout: no leader was elected.', target: 'unconfirmed' },
      },
      on: {
        'cluster.polled': [
          { description: 'A leader was elected.', guard: 'hasLeader', target: 'requesting' },
          { description: 'All other nodes have left.', guard: 'isAlone', target: 'requesting' },
        ],
      },
    },
    retired: {
      description: 'The cluster no longer needs this node.',
      type: 'final',
      entry: { type: 'report', params: 'retired' },
    },
    last: {
      description: 'The last node stops without retiring.',
      type: 'final',
      entry: { type: 'report', params: 'last' },
    },
    unconfirmed: {
      description: 'The other nodes may still count this node as a voter.',
      type: 'final',
      entry: { type: 'report', params: 'unconfirmed' },
    },
  },
});
