/**
 * Manages the voter set on the leader: promotes learners that have been live for long enough, and
 * removes dead voters and members that have left gracefully. It changes one voter at a time,
 * through the log, and the replica validates each change again.
 *
 * The target number of voters is odd and at most seven, because an even number tolerates no more
 * failures than one voter fewer. A cluster of three voters keeps all three when one is dead, so
 * that it never depends on a single disk. The pure function `decideNextChange` makes the decision.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf } from '../../protocol/cluster/event.ts';
import {
  type Command,
  type State,
  VOTERS_MAX,
  type Voter,
} from '../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../collections/immutable-map.ts';
import { applyEventToState, initialState } from '../replicated-state/apply-command.ts';

/** A dead voter is not removed if fewer than this many live voters would remain. */
const LIVE_VOTERS_MIN = 3;

export interface ElectorateInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
}

export interface PeerStatus {
  readonly store: string;
  /** Local time at which the peer joined or left the membership view. */
  readonly sinceAt: number;
  readonly status: 'here' | 'failed' | 'departed';
}

export interface Context extends ElectorateInput {
  readonly state: State;
  /** The latest voter set in the log, whether or not it is committed. */
  readonly voters: readonly Voter[];
  readonly peers: Pairs<PeerStatus>;
  /** Sorted ids of the nodes whose removal from the cluster this node has observed. */
  readonly dismissed: readonly string[];
  readonly ticket: number;
  /**
   * Local time at which this node became leader. A peer that has never been seen is treated as down
   * since that time.
   */
  readonly electedAt: number;
}

export type Events =
  | FactOf<'membership.joined' | 'membership.left' | 'election.elected' | 'election.lost'>
  | FactOf<'replica.committed' | 'replica.restored' | 'replica.configured' | 'clock.due'>
  | FactOf<'contract.changed'>;

/**
 * Returns the next membership change that the leader should propose, or undefined if none is
 * needed.
 */
export const decideNextChange = (context: Context, now: number): Command | undefined => {
  const { id, store, state, voters, peers, timing } = context;
  const departed = state.members.find(({ node }) => valueAt(peers, node)?.status === 'departed');
  if (departed) return { kind: 'district.dismiss', node: departed.node };
  const isLive = (voter: Voter) => {
    if (voter.node === id) return voter.store === store;
    const peer = valueAt(peers, voter.node);
    return peer?.status === 'here' && peer.store === voter.store;
  };
  const isStable = ({ node }: Voter) =>
    node === id || now - (valueAt(peers, node)?.sinceAt ?? context.electedAt) >= timing.settleMs;
  const isVoter = ({ node, store: storeId }: Voter) =>
    voters.some((voter) => voter.node === node && voter.store === storeId);
  const eligible = state.members.filter(
    (member) => isLive(member) && (isVoter(member) || isStable(member)),
  );
  const liveVoters = voters.filter(isLive);
  const target = Math.min(
    VOTERS_MAX,
    eligible.length % 2 === 0 ? eligible.length - 1 : eligible.length,
  );
  const learner = eligible.find((member) => !isVoter(member));
  if (liveVoters.length < target && learner && voters.length <= VOTERS_MAX) {
    const { node, store: storeId } = learner;
    return { kind: 'voters.change', voters: [...voters, { node, store: storeId }] };
  }
  const deadVoters = voters.filter((voter) => !isLive(voter) && isStable(voter));
  // An initial voter that crashed before registering as a member did not leave gracefully, so it is
  // treated like any other dead voter.
  const hasLeft = ({ node }: Voter) =>
    !state.members.some((member) => member.node === node) &&
    (context.dismissed.includes(node) || valueAt(peers, node)?.status === 'departed');
  // Voters that left gracefully are removed first, because a failed voter may have to stay in the
  // voter set.
  const dead = deadVoters.find(hasLeft) ?? deadVoters[0];
  // A replacement learner is promoted before a dead voter is removed.
  const hasEnoughVoters =
    liveVoters.length >= Math.max(target, LIVE_VOTERS_MIN) || voters.length > VOTERS_MAX;
  if (dead && (hasLeft(dead) || hasEnoughVoters) && liveVoters.length * 2 > voters.length - 1) {
    return { kind: 'voters.change', voters: voters.filter((voter) => voter !== dead) };
  }
  // The voters chosen at bootstrap can vote before they register as members. The voter set is
  // therefore reduced only when every voter is alive and registered.
  const areAllVotersEnrolled = eligible.filter(isVoter).length === voters.length;
  if (areAllVotersEnrolled && voters.length > target) {
    const last = voters.findLast(({ node }) => node !== id);
    return { kind: 'voters.change', voters: voters.filter((voter) => voter !== last) };
  }
  return undefined;
};

const updateDismissed = (dismissed: readonly string[], command: Command): readonly string[] => {
  if (command.kind !== 'district.admit' && command.kind !== 'district.dismiss') return dismissed;
  const others = dismissed.filter((node) => node !== command.node);
  return command.kind === 'district.admit' ? others : [...others, command.node].sort();
};

const TIMER_ID = 'electorate:look';

/**
 * Manages the voter set while this node is leader. Promotes learners and removes dead or departed
 * voters, one at a time, aiming for an odd number of at most seven voters.
 */
export const electorateMachine = setup({
  types: {} as { input: ElectorateInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    isSelfElected: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader === context.id;
    },
    isCheckDue: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === TIMER_ID;
    },
  },
  actions: {
    updatePeers: assign(({ context, event }) => {
      assertEvent(event, ['membership.joined', 'membership.left']);
      if (event.type === 'membership.joined') {
        const { peer, store, at: sinceAt } = event;
        return { peers: withPair(context.peers, peer, { store, sinceAt, status: 'here' }) };
      }
      const { peer, how, at: sinceAt } = event;
      const previous = valueAt(context.peers, peer);
      if (!previous || how === 'restarted') return { peers: withoutPair(context.peers, peer) };
      const status = how === 'goodbye' ? ('departed' as const) : ('failed' as const);
      return { peers: withPair(context.peers, peer, { ...previous, sinceAt, status }) };
    }),
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = applyEventToState(context.state, event);
      if (event.type === 'replica.restored') return { state };
      return { state, dismissed: updateDismissed(context.dismissed, event.command) };
    }),
    recordVoters: assign(({ event }) => {
      assertEvent(event, 'replica.configured');
      return { voters: event.voters };
    }),
    scheduleCheck: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: TIMER_ID,
      atMs: event.at + context.timing.retryMs,
    })),
    proposeChange: enqueueActions(({ context, event, enqueue }) => {
      const command = decideNextChange(context, event.at);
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
    electedAt: 0,
  }),
  initial: 'following',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'membership.joined': { actions: 'updatePeers' },
    'membership.left': { actions: 'updatePeers' },
    'replica.committed': { actions: 'applyEntry' },
    'replica.restored': { actions: 'applyEntry' },
    'replica.configured': { actions: 'recordVoters' },
  },
  states: {
    following: { on: { 'election.elected': { guard: 'isSelfElected', target: 'leading' } } },
    leading: {
      entry: [assign({ electedAt: ({ event }) => event.at }), 'scheduleCheck'],
      on: {
        'clock.due': { guard: 'isCheckDue', actions: ['proposeChange', 'scheduleCheck'] },
        // Restart the timer for checking the voter set. The next check removes a peer that left
        // gracefully, without the usual grace period (`settleMs`).
        'membership.left': { actions: ['updatePeers', 'scheduleCheck'] },
        'election.elected': {
          guard: ({ context, event }) => event.leader !== context.id,
          target: 'following',
        },
        'election.lost': 'following',
      },
    },
  },
});
