/**
 * Decides, on the leader, who votes: makes learners voters once they have been present for long
 * enough, and removes voters that are dead and members that have said goodbye. It changes one voter
 * at a time, through the log; the replica checks again whether the change is allowed.
 *
 * The number of voters is odd and at most seven: with an even number the cluster survives no more
 * losses than with one voter less. Three voters stay three when one is dead, so that a cluster
 * never comes to depend on a single disk. The decision is `nextChange`, a pure function.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactAs } from '../../protocol/cluster/event.ts';
import {
  type Command,
  type State,
  VOTERS_MAX,
  type Voter,
} from '../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../collections/immutable-map.ts';
import { initialState, stateAfter } from '../replicated-state/apply-command.ts';

/** Dead voters stay voters where removing them would leave fewer than this. */
const VOTERS_KEPT = 3;

export interface ElectorateInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}

export interface Presence {
  readonly store: string;
  /** When the peer came or went, on our clock. */
  readonly sinceAt: number;
  readonly standing: 'here' | 'failed' | 'departed';
}

export interface Context extends ElectorateInput {
  readonly state: State;
  /** The voters of the last configuration in the log, committed or not. */
  readonly voters: readonly Voter[];
  readonly peers: Pairs<Presence>;
  /** Nodes that were removed from the district, as far as this node knows. Sorted. */
  readonly dismissed: readonly string[];
  readonly ticket: number;
  /** When this node became leader. A peer that it has not met since counts as gone from then on. */
  readonly ledAt: number;
}

export type Events =
  | FactAs<'membership.joined' | 'membership.left' | 'election.elected' | 'election.lost'>
  | FactAs<'replica.committed' | 'replica.restored' | 'replica.configured' | 'clock.due'>
  | FactAs<'contract.changed'>;

/** The next change that the leader should propose, if any. */
export const nextChange = (context: Context, now: number): Command | undefined => {
  const { id, store, state, voters, peers, timing } = context;
  const departed = state.members.find(({ node }) => valueAt(peers, node)?.standing === 'departed');
  if (departed) return { kind: 'district.dismiss', node: departed.node };
  const isHere = (voter: Voter) => {
    if (voter.node === id) return voter.store === store;
    const peer = valueAt(peers, voter.node);
    return peer?.standing === 'here' && peer.store === voter.store;
  };
  const isSettled = ({ node }: Voter) =>
    node === id || now - (valueAt(peers, node)?.sinceAt ?? context.ledAt) >= timing.settleMs;
  const isVoter = ({ node, store: of }: Voter) =>
    voters.some((voter) => voter.node === node && voter.store === of);
  const ready = state.members.filter(
    (member) => isHere(member) && (isVoter(member) || isSettled(member)),
  );
  const living = voters.filter(isHere);
  const target = Math.min(VOTERS_MAX, ready.length % 2 === 0 ? ready.length - 1 : ready.length);
  const learner = ready.find((member) => !isVoter(member));
  if (living.length < target && learner && voters.length <= VOTERS_MAX) {
    const { node, store: of } = learner;
    return { kind: 'voters.change', voters: [...voters, { node, store: of }] };
  }
  const gone = voters.filter((voter) => !isHere(voter) && isSettled(voter));
  // A founder that died before it enrolled has not left. It counts as dead, like any other.
  const hasLeft = ({ node }: Voter) =>
    !state.members.some((member) => member.node === node) &&
    (context.dismissed.includes(node) || valueAt(peers, node)?.standing === 'departed');
  // Voters that have left go first, because a dead one may have to stay.
  const dead = gone.find(hasLeft) ?? gone[0];
  // First a learner becomes a voter, then a dead voter is removed.
  const isEnough = living.length >= Math.max(target, VOTERS_KEPT) || voters.length > VOTERS_MAX;
  if (dead && (hasLeft(dead) || isEnough) && living.length * 2 > voters.length - 1) {
    return { kind: 'voters.change', voters: voters.filter((voter) => voter !== dead) };
  }
  // Founders vote before they enrol, so the difference does not mean that there are too many
  // voters.
  const isSure = ready.filter(isVoter).length === voters.length;
  if (isSure && voters.length > target) {
    const last = voters.findLast(({ node }) => node !== id);
    return { kind: 'voters.change', voters: voters.filter((voter) => voter !== last) };
  }
  return undefined;
};

const dismissedAfter = (dismissed: readonly string[], command: Command): readonly string[] => {
  if (command.kind !== 'district.admit' && command.kind !== 'district.dismiss') return dismissed;
  const others = dismissed.filter((node) => node !== command.node);
  return command.kind === 'district.admit' ? others : [...others, command.node].sort();
};

const WAKE = 'electorate:look';

export const electorateMachine = setup({
  types: {} as { input: ElectorateInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isSelf: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isCheck: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE;
    },
  },
  actions: {
    notePeer: assign(({ context, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      if (event.type === 'membership.joined') {
        const { peer, store, at: sinceAt } = event;
        return { peers: withPair(context.peers, peer, { store, sinceAt, standing: 'here' }) };
      }
      const { peer, how, at: sinceAt } = event;
      const known = valueAt(context.peers, peer);
      if (!known || how === 'restarted') return { peers: withoutPair(context.peers, peer) };
      const standing = how === 'goodbye' ? ('departed' as const) : ('failed' as const);
      return { peers: withPair(context.peers, peer, { ...known, sinceAt, standing }) };
    }),
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = stateAfter(context.state, event);
      if (event.type === 'replica.restored') return { state };
      return { state, dismissed: dismissedAfter(context.dismissed, event.command) };
    }),
    noteVoters: assign(({ event }) => {
      assertEvent(event, 'replica.configured');
      return { voters: event.voters };
    }),
    scheduleCheck: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: WAKE,
      atMs: event.at + context.timing.retryMs,
    })),
    proposeChange: enqueueActions(({ context, event, enqueue }) => {
      const command = nextChange(context, event.at);
      if (!command) return;
      const ticket = context.ticket + 1;
      enqueue.assign({ ticket });
      enqueue.emit({ type: 'replica.request', owner: 'electorate', ticket, command });
    }),
  },
}).createMachine({
  id: 'electorate',
  context: ({ input }) => ({
    ...input,
    state: initialState([]),
    voters: [],
    peers: [],
    dismissed: [],
    ticket: 0,
    ledAt: 0,
  }),
  initial: 'following',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'membership.joined': { actions: 'notePeer' },
    'membership.left': { actions: 'notePeer' },
    'replica.committed': { actions: 'applyEntry' },
    'replica.restored': { actions: 'applyEntry' },
    'replica.configured': { actions: 'noteVoters' },
  },
  states: {
    following: { on: { 'election.elected': { guard: 'isSelf', target: 'leading' } } },
    leading: {
      entry: [assign({ ledAt: ({ event }) => event.at }), 'scheduleCheck'],
      on: {
        'clock.due': { guard: 'isCheck', actions: ['proposeChange', 'scheduleCheck'] },
        // A goodbye is handled at once.
        'membership.left': { actions: ['notePeer', 'scheduleCheck'] },
        'election.elected': {
          guard: ({ context, event }) => event.leader !== context.id,
          target: 'following',
        },
        'election.lost': 'following',
      },
    },
  },
});
