/**
 * Reduces a node's events to the few that an application needs: whether this member leads, and who
 * the members are. A new leader is in charge only once it has committed an entry of its own term
 * (Raft, section 8). Until then, a later term may still replace it without knowing of it.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { RoleEvent } from '../../protocol/cluster/application-events.ts';
import type { Fact } from '../../protocol/cluster/event.ts';

interface Context {
  readonly id: string;
  readonly cluster: string;
  readonly term: number;
  readonly peers: readonly string[];
}

export const memberRoleMachine = setup({
  types: {} as {
    input: { id: string };
    context: Context;
    events: Fact;
    emitted: RoleEvent;
  },
  guards: {
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isOwnTerm: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      return event.term === context.term;
    },
  },
  actions: {
    recordCluster: assign(({ event }) => {
      assertEvent(event, 'genesis.formed');
      return { cluster: event.group };
    }),
    recordTerm: assign(({ event }) => {
      assertEvent(event, 'election.elected');
      return { term: event.term };
    }),
    updatePeers: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      const others = context.peers.filter((peer) => peer !== event.peer);
      const peers = event.type === 'membership.joined' ? [...others, event.peer] : others;
      enqueue.assign({ peers });
    }),
    reportMembers: emit(({ context: { id, peers } }) => ({
      type: 'cluster.membersChanged' as const,
      members: [id, ...peers].sort(),
    })),
    reportLeading: emit(({ context: { cluster, term } }) => ({
      type: 'cluster.leading' as const,
      cluster,
      term,
    })),
    reportFollowing: emit(({ event }) => ({
      type: 'cluster.following' as const,
      leader: event.type === 'election.elected' ? event.leader : null,
    })),
  },
}).createMachine({
  id: 'memberRole',
  description: "Tells an application whether its member leads the application's cluster.",
  context: ({ input }) => ({ id: input.id, cluster: '', term: 0, peers: [] }),
  // A parent that is restored from a persisted snapshot may still be in its leader's state.
  entry: ['reportMembers', 'reportFollowing'],
  initial: 'leaderless',
  on: {
    'genesis.formed': { description: "Records the cluster's id.", actions: 'recordCluster' },
    'membership.joined': { description: 'Adds a peer.', actions: ['updatePeers', 'reportMembers'] },
    'membership.left': {
      description: 'Removes a peer.',
      actions: ['updatePeers', 'reportMembers'],
    },
    'election.elected': [
      {
        description: 'This member was elected.',
        guard: 'isSelfElected',
        target: '.elected',
        actions: 'recordTerm',
      },
      {
        description: 'Another member was elected.',
        target: '.following',
        actions: 'reportFollowing',
      },
    ],
    'election.lost': {
      description: 'No leader is known any more.',
      target: '.leaderless',
      actions: 'reportFollowing',
    },
  },
  states: {
    leaderless: { description: 'This member knows no leader.' },
    following: { description: 'Another member leads.' },
    elected: {
      description: 'The new leader waits for a commit in its own term.',
      on: {
        'replica.committed': {
          description: 'An entry of this term is committed.',
          guard: 'isOwnTerm',
          target: 'leading',
        },
      },
    },
    leading: {
      description: 'This member is in charge.',
      entry: 'reportLeading',
      on: {
        'node.stopping': {
          description: 'The member is leaving.',
          target: 'leaderless',
          actions: 'reportFollowing',
        },
      },
    },
  },
});
