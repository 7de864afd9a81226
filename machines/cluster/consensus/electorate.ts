/**
 * Manages the voter set on the leader: promotes learners that have been live for long enough, and
 * removes voters that are down or retired. It changes one voter at a time, through the log, and the
 * replica validates each change again. It never removes a member: only an operator does that.
 *
 * `voter-policy.ts` gives the target number of voters, and the minimum below which none is removed.
 * A dead voter is therefore replaced in two steps: a learner is promoted, and then the dead voter is
 * removed. A cluster of three voters keeps all three when one is stopped or dead, so that it never
 * depends on a single disk. The exception is a vote that cannot return: that of a retired node, or of
 * a node without a store that has stopped cleanly. A retired leader transfers leadership, and its
 * successor removes it. In an unattended cluster, a member retires because it is about to stop, so
 * there a dead voter goes first if it would leave the others without a majority.
 *
 * A new voter counts as soon as it is in the log, so one that is dead or far behind can end all
 * commits (Raft dissertation, section 4.2.1). The leader therefore probes the learner that has been
 * live longest, and promotes it at the moment at which it responds with every committed entry. A
 * probe is used because learners acknowledge no entries, and in a large cluster send no heartbeats.
 *
 * A node whose store cannot write counts as down, although it still runs. Such a leader changes no
 * voters, and transfers leadership if the other voters have a live majority.
 */

import { and, assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { ClusterCommand, State } from '../../../protocol/cluster/log-commands.ts';
import { VOTERS_MAX, type Voter } from '../../../protocol/cluster/log-commands.ts';
import { isRetired, isSameVoter, VOLATILE_STORE } from '../../../protocol/cluster/roster.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../../collections/immutable-map.ts';
import { createInitialState, readState } from '../commands/cluster-commands.ts';
import { countVoters, OPERATED_VOTERS, type VoterPolicy } from '../voter-policy.ts';
import { isMajority } from './quorum.ts';

type VoterChange = Extract<ClusterCommand, { kind: 'voters.change' }>;

/** A dead voter is not removed if fewer than this many live voters would remain. */
const LIVE_VOTERS_MIN = 3;
/** After this many probes, a learner is passed over until it responds and has caught up. */
const PROBES_MAX = 3;

export interface ElectorateInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  /** Defaults to `OPERATED_VOTERS`. */
  readonly voterPolicy?: VoterPolicy;
}

export interface PeerStatus {
  readonly store: string;
  /** Local time at which the peer entered its status. */
  readonly sinceAt: number;
  readonly status: 'here' | 'failed' | 'departed' | 'cannotWrite';
}

/** The probes of one learner since it last showed that it has caught up. */
interface Probe {
  readonly count: number;
  /** The commit index at the last probe, which the learner must have reached. */
  readonly index: number;
}

export interface Context extends ElectorateInput {
  readonly state: State;
  readonly commit: number;
  /** The latest voter set in the log, whether or not it is committed. */
  readonly voters: readonly Voter[];
  readonly peers: Pairs<PeerStatus>;
  readonly probes: Pairs<Probe>;
  readonly ticket: number;
  /**
   * Local time at which this node became leader. A peer that has never been seen is treated as down
   * since that time.
   */
  readonly electedAt: number;
  /** True while this node's own store is stalled. */
  readonly cannotWrite?: boolean;
}

export type Events =
  | InboundMessageOf<'detector.alive'>
  | FactOf<'membership.joined' | 'membership.left' | 'election.elected' | 'election.lost'>
  | FactOf<'replica.committed' | 'replica.restored' | 'replica.configured' | 'clock.due'>
  | FactOf<'contract.changed' | 'detector.storeChanged'>;

const isRunning = ({ id, store, peers, cannotWrite }: Context, voter: Voter): boolean => {
  if (voter.node === id) return voter.store === store && !cannotWrite;
  const peer = valueAt(peers, voter.node);
  return peer?.status === 'here' && peer.store === voter.store;
};

/** True if the voter has stopped cleanly and thereby lost its votes and its log. */
const hasLostStore = ({ state, peers }: Context, { node }: Voter): boolean =>
  valueAt(peers, node)?.status === 'departed' &&
  state.members.some((one) => one.node === node && one.features?.includes(VOLATILE_STORE));

/** Returns the live voters that are not retired. */
const listActiveVoters = (context: Context): Voter[] =>
  context.voters.filter((voter) => isRunning(context, voter) && !isRetired(context.state, voter));

/** Returns the voter change that is needed next, if any. A promotion must still await a probe. */
export const decideNextChange = (context: Context, now: number): VoterChange | undefined => {
  const {
    id,
    store,
    state,
    voters,
    peers,
    probes,
    timing,
    voterPolicy = OPERATED_VOTERS,
  } = context;
  if (context.cannotWrite) return undefined;
  const isLive = (voter: Voter) => isRunning(context, voter);
  const sinceOf = ({ node }: Voter) => valueAt(peers, node)?.sinceAt ?? context.electedAt;
  const isStable = (one: Voter) => one.node === id || now - sinceOf(one) >= timing.settleMs;
  const isPassedOver = ({ node }: Voter) => valueAt(probes, node)?.count === PROBES_MAX;
  const isVoter = (member: Voter) => voters.some((voter) => isSameVoter(voter, member));
  const eligible = state.members.filter(
    (member) => isLive(member) && (isVoter(member) || (isStable(member) && !isPassedOver(member))),
  );
  const liveVoters = listActiveVoters(context);
  const target = countVoters(voterPolicy, eligible.length);
  const [learner] = eligible.filter((one) => !isVoter(one)).sort((a, b) => sinceOf(a) - sinceOf(b));
  if (liveVoters.length < target && learner && voters.length <= VOTERS_MAX) {
    const { node, store: storeId } = learner;
    return { kind: 'voters.change', voters: [...voters, { node, store: storeId }] };
  }
  const deadVoters = voters.filter((voter) => !isLive(voter) && isStable(voter));
  // A replacement learner is promoted before a dead voter is removed.
  const hasEnoughVoters =
    liveVoters.length >= Math.max(target, LIVE_VOTERS_MIN) || voters.length > VOTERS_MAX;
  const isMemberLeaving = voterPolicy.isUnattended && voters.some((one) => isRetired(state, one));
  const removable = [
    ...voters.filter((one) => isRetired(state, one) && !isSameVoter(one, { node: id, store })),
    ...deadVoters.filter((voter) => hasLostStore(context, voter)),
    ...(hasEnoughVoters || isMemberLeaving ? deadVoters : []),
  ];
  const remaining = removable
    .map((removed) => voters.filter((voter) => voter !== removed))
    .find((rest) => rest.filter(isLive).length * 2 > rest.length);
  if (remaining && remaining.length >= voterPolicy.votersMin)
    return { kind: 'voters.change', voters: remaining };
  // The voters chosen at bootstrap can vote before they register as members. The voter set is
  // therefore reduced only when every voter is alive and registered.
  const areAllVotersEnrolled = eligible.filter(isVoter).length === voters.length;
  if (areAllVotersEnrolled && voters.length > target) {
    const last = voters.findLast(({ node }) => node !== id);
    return { kind: 'voters.change', voters: voters.filter((voter) => voter !== last) };
  }
  return undefined;
};

/** Returns the peer that a voter change promotes. A leader without a vote need not probe itself. */
const findPromotedPeer = ({ id, voters }: Context, command?: VoterChange): string | undefined => {
  const added = command?.voters[voters.length];
  return added?.node === id ? undefined : added?.node;
};

/** Drops the peers that are neither live nor members. An application may use a new id for each start. */
const prunePeers = (peers: Context['peers'], { members }: State): Context['peers'] => {
  const ids = new Set(members.map(({ node }) => node));
  return peers.filter(
    ([peer, { status }]) => ids.has(peer) || status === 'here' || status === 'cannotWrite',
  );
};

const TIMER_ID = 'electorate:look';

/**
 * Manages the voter set while this node is leader. Promotes learners and removes dead or retired
 * voters, one at a time, aiming for the number that its policy gives.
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
    mustTransferLeadership: ({ context }) =>
      context.cannotWrite
        ? isMajority(listActiveVoters(context).length, context)
        : isRetired(context.state, { node: context.id, store: context.store }) &&
          listActiveVoters(context).length > 0,
    isTransferDue: and(['isCheckDue', 'mustTransferLeadership']),
    /** Another implementation may report no index, and then its response has to suffice. */
    hasCaughtUp: ({ context, event }) => {
      assertEvent(event, 'detector.alive');
      const probe = valueAt(context.probes, event.from);
      return probe !== undefined && (event.index ?? probe.index) >= probe.index;
    },
    isOtherLeader: ({ context, event }) => {
      assertEvent(event, 'election.elected');
      return event.leader !== context.id;
    },
  },
  actions: {
    requestTransfer: emit(({ context }) => ({
      type: 'replica.drained' as const,
      holders: listActiveVoters(context).map(({ node }) => node),
    })),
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
    forgetProbes: assign(({ context, event }) => {
      assertEvent(event, ['detector.alive', 'membership.left']);
      const peer = event.type === 'membership.left' ? event.peer : event.from;
      return { probes: withoutPair(context.probes, peer) };
    }),
    recordStore: assign(({ context, event }) => {
      assertEvent(event, 'detector.storeChanged');
      const { peer, store, canWrite, at: sinceAt } = event;
      if (peer === context.id) return { cannotWrite: !canWrite };
      const status = canWrite ? ('here' as const) : ('cannotWrite' as const);
      return { peers: withPair(context.peers, peer, { store, sinceAt, status }) };
    }),
    applyEntry: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const state = readState(context.state, event);
      const isRemoval =
        event.type === 'replica.committed' && event.command.kind === 'district.dismiss';
      return {
        state,
        commit: event.index,
        ...(isRemoval && { peers: prunePeers(context.peers, state) }),
      };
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
    /** Probes the next learner to be promoted, and those whose response is still outstanding. */
    probeLearners: enqueueActions(({ context, event, enqueue }) => {
      const next = findPromotedPeer(context, decideNextChange(context, event.at));
      let { probes } = context;
      for (const to of new Set([...probes.map(([peer]) => peer), ...(next ? [next] : [])])) {
        const count = Math.min((valueAt(probes, to)?.count ?? 0) + 1, PROBES_MAX);
        probes = withPair(probes, to, { count, index: context.commit });
        enqueue.emit({ type: 'wire.send', to, message: { type: 'detector.probe' } });
      }
      enqueue.assign({ probes });
    }),
    /** Proposes a promotion only on the response of its learner, and a removal only at a check. */
    proposeChange: enqueueActions(({ context, event, enqueue }) => {
      const command = decideNextChange(context, event.at);
      const respondent = event.type === 'detector.alive' ? event.from : undefined;
      if (!command || findPromotedPeer(context, command) !== respondent) return;
      const ticket = context.ticket + 1;
      enqueue.assign({ ticket });
      enqueue.emit({ type: 'replica.request', owner: 'electorate', ticket, command });
    }),
  },
}).createMachine({
  id: 'electorate',
  description: 'Raft membership changes: the leader adds and removes one voter at a time.',
  context: ({ input }) => ({
    ...input,
    state: createInitialState([]),
    commit: 0,
    voters: [],
    peers: [],
    probes: [],
    ticket: 0,
    electedAt: 0,
  }),
  initial: 'following',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'membership.joined': { description: 'Records that the peer is live.', actions: 'updatePeers' },
    'membership.left': {
      description: 'Records when and how the peer left.',
      actions: 'updatePeers',
    },
    'detector.storeChanged': {
      description: 'A node that cannot write counts as down.',
      actions: 'recordStore',
    },
    'replica.committed': { description: 'Applies a committed entry.', actions: 'applyEntry' },
    'replica.restored': {
      description: 'Restores the state from a snapshot.',
      actions: 'applyEntry',
    },
    'replica.configured': { description: 'Records the voter set.', actions: 'recordVoters' },
  },
  states: {
    following: {
      description: 'This node is not the leader.',
      on: {
        'election.elected': {
          description: 'This node was elected leader.',
          guard: 'isSelfElected',
          target: 'leading',
        },
      },
    },
    leading: {
      description: 'Reviews the voter set periodically.',
      entry: [assign({ electedAt: ({ event }) => event.at }), 'scheduleCheck'],
      exit: assign({ probes: [] }),
      on: {
        'clock.due': [
          {
            description: 'A leader that is retired or cannot write transfers leadership.',
            guard: 'isTransferDue',
            actions: ['requestTransfer', 'scheduleCheck'],
          },
          {
            description: 'Removes a voter or probes a learner, if necessary.',
            guard: 'isCheckDue',
            actions: ['proposeChange', 'probeLearners', 'scheduleCheck'],
          },
        ],
        'detector.alive': {
          description: 'A probed learner has caught up: promotes it, if it is next.',
          guard: 'hasCaughtUp',
          actions: ['forgetProbes', 'proposeChange'],
        },
        // Nodes often leave together, so the check waits for further departures.
        'membership.left': {
          description: 'Records the departure and postpones the review.',
          actions: ['updatePeers', 'forgetProbes', 'scheduleCheck'],
        },
        'election.elected': {
          description: 'Another node was elected leader.',
          guard: 'isOtherLeader',
          target: 'following',
        },
        'election.lost': { description: 'This node has stepped down.', target: 'following' },
      },
    },
  },
});
