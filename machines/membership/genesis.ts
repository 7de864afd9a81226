/**
 * Cluster bootstrap: creates a new cluster or joins an existing one. A new cluster is created by
 * single-decree Paxos (Lamport, "Paxos Made Simple", 2001, section 2.2). Every node is proposer,
 * acceptor and learner. The chosen value is the cluster name and the initial voter set.
 *
 * Safety: a ballot belongs to one attempt of one node with one store, so it proposes only one
 * cluster. The proposer persists its own promise before sending the ballot number, and its own
 * acceptance before sending the proposal. A node that has promised a ballot neither promises nor
 * accepts a lower one, and it persists every promise and acceptance before sending it. A proposer
 * collects promises from a majority of N nodes, and re-proposes the value with the highest ballot
 * that any of them has accepted. Once a majority of N has accepted a ballot, every later ballot
 * therefore proposes the same cluster. Two clusters cannot both be created as long as at most N
 * nodes take part, each with one store. N is `expect` from the district file, or the number of
 * discovered nodes if that is greater. Without `expect`, nodes that have never discovered each
 * other may create separate clusters, which `merge.ts` later merges.
 *
 * A cluster is created when a majority of N *and* a majority of its initial voters have accepted
 * it, so that it can elect a leader. The initial voters are chosen from the nodes that sent a
 * promise, because those nodes can both send and receive. Nodes that discover an existing cluster
 * join it as learners. An observer joins the best cluster that has responded during its duplicate id
 * check (`cluster-preference.ts`), so that a command does not go to whichever responds first.
 *
 * A sole voter whose log has forked from that of its cluster (`consensus/lost-entries.ts`) keeps its
 * store, but restarts under a new cluster name. The two logs then merge like any two clusters.
 *
 * Departures from the paper:
 * - Proposers take turns in a fixed order instead of at random. The node with the lowest id
 *   proposes first, as soon as all expected nodes are present or after one discovery window. Each
 *   following node waits one more window.
 * - A re-proposed value may list voters that have lost their disks. If a majority of its voters
 *   respond with different stores, that cluster could never elect a leader, so the proposal is
 *   void. An application's members may never return, so for them it is also void once too many of
 *   its voters are absent. If those are only cut off, two clusters form, and merge later.
 *
 * Rejected alternatives:
 * - Treating a promise as joining the cluster. Two clusters could then each find a majority of
 *   their own voters, or split promises could leave nodes in a cluster that was never created.
 * - A separate service that issues cluster ids.
 */
import { and, assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import { createClusterName, parseClusterRank } from '../../protocol/cluster/cluster-name.ts';
import {
  ALL,
  type Ballot,
  type Emitted,
  type FactOf,
  type InboundMessageOf,
  type Message,
  type Proposal,
} from '../../protocol/cluster/event.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../collections/immutable-map.ts';
import { isPreferred, type Sighting } from './cluster-preference.ts';
import {
  addAcceptance,
  chooseInitialVoters,
  compareBallots,
  hasMajorityAmong,
  isChosen,
  isSameBallot,
  isVoid,
  quorumOf,
  type StoredBallot,
  type Tally,
  withNode,
} from './genesis-ballot.ts';

export interface GenesisInput {
  readonly id: string;
  readonly store: string;
  readonly district: string;
  readonly timing: Timing;
  /** Expected number of nodes at bootstrap. The bootstrap waits for a majority of them. */
  readonly expect: number;
  readonly isObserver: boolean;
  readonly isApplicationMember?: boolean;
  /** The cluster name and initial voters persisted by an earlier run, if any. */
  readonly stored: { readonly group: string; readonly voters: readonly Voter[] } | null;
  /** The unfinished ballot persisted by an earlier run, if any. */
  readonly ballot: StoredBallot | null;
}

export interface Context extends Omit<GenesisInput, 'ballot'>, StoredBallot {
  /**
   * Discovered nodes that have no cluster yet. Each entry holds the node's store id, the discovery
   * round in which it was last seen, and whether it is ready to vote in Paxos ballots.
   */
  readonly groupless: Pairs<{
    readonly store: string;
    readonly round: number;
    readonly isSettled: boolean;
  }>;
  /** The number of the present discovery window. */
  readonly round: number;
  /**
   * Number of discovery periods since this node last took part in a Paxos ballot. Nodes propose in
   * a fixed order: the node at position k may propose after k periods.
   */
  readonly windowsWaited: number;
  /** The highest round number of any ballot received. */
  readonly highestRound: number;
  /**
   * Paxos proposer state: the nodes that have sent a promise for this ballot, the highest-numbered
   * proposal that any of them has accepted, and the number of retries.
   */
  readonly promises: readonly Voter[];
  readonly highestAccepted: Proposal | null;
  readonly retries: number;
  readonly tally: Tally | null;
  readonly ticket: number;
  readonly group: string;
  readonly voters: readonly Voter[];
  /** The best cluster that an observer has found during the duplicate id check. */
  readonly preferred?: Sighting;
}

export type Events =
  | InboundMessageOf<'genesis.prepare' | 'genesis.promise' | 'genesis.propose' | 'genesis.accept'>
  | FactOf<'membership.sighted' | 'membership.settled' | 'storage.written'>
  | FactOf<'contract.changed' | 'replica.forked'>;

/** Number of missed announcements after which a discovered node is considered offline. */
const MISSED_ANNOUNCEMENTS_MAX = 2;
/** Number of retries of a ballot before the proposer returns to discovery. */
const RETRIES_MAX = 3;

const selfAsVoter = ({ id, store }: Context): Voter => ({ node: id, store });

/**
 * Returns the nodes that could bootstrap a cluster: this node and the discovered nodes without a
 * cluster.
 */
const listCandidates = (context: Context): Voter[] => {
  const others = context.groupless.map(([node, { store }]) => ({ node, store }));
  return withNode(others, selfAsVoter(context));
};

/**
 * Returns the cluster size as known to this node. The Paxos quorum is a majority of this number.
 */
const clusterSizeOf = (context: Context) =>
  Math.max(context.expect, listCandidates(context).length);

const isOwnBallot = ({ id, store }: Context, ballot: Ballot | null) =>
  ballot?.node === id && ballot.store === store;

const multicast = (message: Message) => ({ type: 'wire.send' as const, to: ALL, message });

const isDeserted = (context: Context, proposal: Proposal): boolean =>
  context.isApplicationMember === true &&
  !hasMajorityAmong(proposal, [...listCandidates(context), ...context.promises]);

/**
 * Builds the Paxos proposal for a ballot. Reuses a value that may already have been chosen.
 * Otherwise proposes a new cluster formed from the nodes that sent a promise.
 */
const buildProposal = (context: Context, ballot: Ballot): Proposal => {
  const { highestAccepted, promises } = context;
  const quorum = quorumOf(clusterSizeOf(context));
  if (
    highestAccepted &&
    !isVoid(highestAccepted, promises) &&
    !isDeserted(context, highestAccepted)
  )
    return { ...highestAccepted, ballot, quorum };
  const founders = promises.length;
  const genesis = createClusterName({ generation: 1, founders, ...ballot });
  return { ballot, genesis, voters: chooseInitialVoters(promises), quorum };
};

/**
 * Cluster bootstrap. Joins an existing cluster, or agrees on a new one with the discovered nodes by
 * single-decree Paxos. Emits `genesis.formed` once the node's cluster is persisted.
 */
export const genesisMachine = setup({
  types: {} as { input: GenesisInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    discovery: ({ context }) => context.timing.discoveryMs,
    retry: ({ context }) => context.timing.retryMs,
  },
  guards: {
    hasStoredCluster: ({ context }) => context.stored !== null,
    isObserver: ({ context }) => context.isObserver,
    hasPreferredCluster: ({ context }) => context.preferred !== undefined,
    /**
     * True if it is this node's turn to propose and a majority of the nodes has been discovered.
     */
    isOwnTurn: ({ context }) => {
      const nodes = listCandidates(context);
      const rank = nodes.findIndex(({ node }) => node === context.id);
      return rank <= context.windowsWaited && nodes.length >= quorumOf(clusterSizeOf(context));
    },
    /**
     * Fast path: true if all expected nodes have been discovered and are ready to respond, and this
     * node has the lowest id. It applies only to the first ballot; later proposers wait for their
     * turn.
     */
    canProposeImmediately: ({ context }) => {
      const { id, expect, groupless, promised } = context;
      if (promised !== null || expect < 2 || groupless.length + 1 < expect) return false;
      return groupless.every(([node, { isSettled }]) => isSettled && id < node);
    },
    isPeerInCluster: ({ event }) => {
      assertEvent(event, 'membership.sighted');
      return event.group !== '';
    },
    isHigherBallot: ({ context, event }) => {
      assertEvent(event, ['genesis.prepare', 'genesis.promise']);
      return compareBallots(event.ballot, context.promised) > 0;
    },
    isAcceptable: ({ context, event }) => {
      assertEvent(event, 'genesis.propose');
      return (
        compareBallots(event.ballot, context.promised) >= 0 &&
        compareBallots(event.ballot, context.accepted?.ballot ?? null) > 0
      );
    },
    isAccepted: ({ context, event }) => {
      assertEvent(event, 'genesis.propose');
      return isSameBallot(event.ballot, context.accepted?.ballot ?? null);
    },
    isForOwnBallot: ({ context, event }) => {
      assertEvent(event, 'genesis.promise');
      return isSameBallot(event.ballot, context.promised);
    },
    isUnanimous: ({ context }) => {
      const promised = new Set(context.promises.map(({ node }) => node));
      return listCandidates(context).every(({ node }) => promised.has(node));
    },
    hasQuorum: ({ context }) => context.promises.length >= quorumOf(clusterSizeOf(context)),
    isOutOfRetries: ({ context }) => context.retries >= RETRIES_MAX,
    isChosen: ({ context }) => isChosen(context.accepted, context.tally),
    isOwnWrite: ({ context, event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'genesis' && event.ticket === context.ticket;
    },
    isOwnBallot: ({ context }) => isOwnBallot(context, context.promised),
    isOtherWrite: not('isOwnWrite'),
    hasUnanimousQuorum: and(['isUnanimous', 'hasQuorum']),
  },
  actions: {
    recordCandidate: assign(({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      const { peer, store, group, phase } = event;
      const { groupless, timing } = context;
      // Competing ballots restart the discovery timer, so it alone would keep dead nodes for minutes.
      const round = Math.max(context.round, Math.floor(event.at / timing.discoveryMs));
      if (group !== '' || phase === 'observer') {
        return { groupless: withoutPair(groupless, peer) };
      }
      const previous = valueAt(groupless, peer);
      // Skip the update if an identical record of the peer was already stored in this discovery
      // round.
      const isSettled = phase === 'member';
      if (
        previous?.store === store &&
        previous.round === round &&
        previous.isSettled === isSettled
      ) {
        return {};
      }
      return { groupless: withPair(groupless, peer, { store, round, isSettled }), round };
    }),
    recordPreferredCluster: assign(({ context: { isObserver, preferred }, event }) => {
      assertEvent(event, 'membership.sighted');
      const { group, leader, isRetired = false } = event;
      if (!isObserver || group === '') return {};
      const sighting = { group, hasLeader: leader !== undefined, isRetired };
      return !preferred || isPreferred(sighting, preferred) ? { preferred: sighting } : {};
    }),
    joinPreferredCluster: assign({ group: ({ context }) => context.preferred?.group ?? '' }),
    /**
     * Removes offline nodes from the ordered list of Paxos proposers, so that the remaining nodes
     * do not wait for them to propose.
     */
    removeAbsentNodes: assign(({ context: { groupless, round, windowsWaited, timing } }) => {
      const isPresent = (last: number) =>
        (round - last) * timing.discoveryMs <= MISSED_ANNOUNCEMENTS_MAX * timing.announceMs;
      const present = groupless.filter(([, { round: last }]) => isPresent(last));
      return { groupless: present, round: round + 1, windowsWaited: windowsWaited + 1 };
    }),
    /**
     * Moves a proposer that received too few responses to the end of the proposer order. Another
     * node may be able to reach more peers.
     */
    yieldTurn: assign({ windowsWaited: ({ context }) => -listCandidates(context).length }),
    restoreCluster: assign(({ context }) => context.stored ?? {}),
    recordRound: assign(({ context, event }) => {
      assertEvent(event, [
        'genesis.prepare',
        'genesis.promise',
        'genesis.propose',
        'genesis.accept',
      ]);
      return { highestRound: Math.max(context.highestRound, event.ballot.round) };
    }),
    /** Starts a new ballot whose round is higher than any round promised or received. */
    startBallot: assign(({ context }) => {
      const round = Math.max(context.highestRound, context.promised?.round ?? 0) + 1;
      return {
        promised: { round, ...selfAsVoter(context) },
        highestRound: round,
        promises: [],
        retries: 0,
      };
    }),
    promise: assign(({ event }) => {
      assertEvent(event, 'genesis.prepare');
      return { promised: event.ballot, windowsWaited: 0 };
    }),
    accept: assign(({ event }) => {
      assertEvent(event, 'genesis.propose');
      const { ballot, genesis, voters, quorum } = event;
      return { promised: ballot, accepted: { ballot, genesis, voters, quorum }, windowsWaited: 0 };
    }),
    /** Counts this node's own promise once it has been persisted. */
    countOwnPromise: assign(({ context }) => ({
      promises: [selfAsVoter(context)],
      highestAccepted: context.accepted,
    })),
    countPromise: assign(({ context, event }) => {
      assertEvent(event, 'genesis.promise');
      const { from: node, store, accepted } = event;
      const isHigher =
        accepted && compareBallots(accepted.ballot, context.highestAccepted?.ballot ?? null) > 0;
      const promises = withNode(context.promises, { node, store });
      return { promises, ...(isHigher && { highestAccepted: accepted }) };
    }),
    chooseProposal: assign(({ context }) =>
      context.promised ? { accepted: buildProposal(context, context.promised), retries: 0 } : {},
    ),
    incrementRetries: assign({ retries: ({ context }) => context.retries + 1 }),
    countAcceptance: assign(({ context, event }) => {
      assertEvent(event, 'genesis.accept');
      const { from: node, store, ballot } = event;
      return { tally: addAcceptance(context.tally, ballot, { node, store }) };
    }),
    /** Counts this node's own acceptance once it has been persisted. */
    countOwnAcceptance: assign(({ context }) =>
      context.accepted
        ? { tally: addAcceptance(context.tally, context.accepted.ballot, selfAsVoter(context)) }
        : {},
    ),
    adoptChosenCluster: assign(({ context: { accepted } }) =>
      accepted ? { group: accepted.genesis, voters: accepted.voters } : {},
    ),
    /**
     * Joins a discovered cluster. A node that accepted the cluster's proposal already knows the
     * voters; other nodes learn them from the log.
     */
    joinCluster: assign(({ context: { accepted }, event }) => {
      assertEvent(event, 'membership.sighted');
      const isKnown = accepted?.genesis === event.group;
      return { group: event.group, voters: isKnown ? accepted.voters : [] };
    }),
    /** With no founders, the name ranks below that of every cluster that was bootstrapped. */
    renameCluster: assign(({ context, event }) => {
      const { generation } = parseClusterRank(context.group);
      const origin = { generation, founders: 0, ...selfAsVoter(context), round: event.at };
      return { group: createClusterName(origin) };
    }),
    requestRestart: emit(({ context: { group } }) => ({ type: 'merge.yielded' as const, group })),
    persistBallot: enqueueActions(({ context: { promised, accepted, ticket }, enqueue }) => {
      const puts = [{ key: 'genesis', value: { promised, accepted } }];
      enqueue.assign({ ticket: ticket + 1 });
      enqueue.emit({
        type: 'storage.write',
        owner: 'genesis',
        ticket: ticket + 1,
        puts,
        removes: [],
      });
    }),
    persistCluster: enqueueActions(({ context: { group, voters, ticket }, enqueue }) => {
      const puts = [{ key: 'group', value: { group, voters } }];
      enqueue.assign({ ticket: ticket + 1 });
      enqueue.emit({
        type: 'storage.write',
        owner: 'genesis',
        ticket: ticket + 1,
        puts,
        removes: [],
      });
    }),
    sendPrepare: enqueueActions(({ context: { district, promised }, enqueue }) => {
      if (promised)
        enqueue.emit(multicast({ type: 'genesis.prepare', district, ballot: promised }));
    }),
    sendPromise: enqueueActions(({ context, enqueue }) => {
      const { district, store, promised, accepted } = context;
      if (!promised) return;
      const last = accepted && { accepted };
      enqueue.emit(
        multicast({ type: 'genesis.promise', district, store, ballot: promised, ...last }),
      );
    }),
    sendPropose: enqueueActions(({ context: { district, accepted }, enqueue }) => {
      if (accepted) enqueue.emit(multicast({ type: 'genesis.propose', district, ...accepted }));
    }),
    sendAccept: enqueueActions(({ context: { district, store, accepted }, enqueue }) => {
      if (!accepted) return;
      const { ballot } = accepted;
      enqueue.emit(multicast({ type: 'genesis.accept', district, store, ballot }));
    }),
    reportCluster: enqueueActions(({ context: { group, voters }, enqueue }) => {
      const initialVoters = voters.length > 0 && { voters: [...voters] };
      enqueue.emit({ type: 'genesis.formed', group, ...initialVoters });
    }),
  },
}).createMachine({
  id: 'genesis',
  description: 'Joins an existing cluster, or bootstraps one with single-decree Paxos.',
  context: ({ input: { ballot, ...input } }) => ({
    ...input,
    ...(ballot ?? { promised: null, accepted: null }),
    groupless: [],
    round: 0,
    windowsWaited: 0,
    highestRound: 0,
    promises: [],
    highestAccepted: null,
    retries: 0,
    tally: null,
    ticket: 0,
    group: '',
    voters: [],
  }),
  initial: 'unsettled',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
  },
  states: {
    unsettled: {
      description: 'Sends no Paxos message while the duplicate id check is running.',
      on: {
        'membership.sighted': {
          description: "Records the peer's cluster, or that it can take part in a bootstrap.",
          actions: ['recordCandidate', 'recordPreferredCluster'],
        },
        'membership.settled': [
          {
            description: 'Resumes the stored cluster.',
            guard: 'hasStoredCluster',
            target: 'formed',
            actions: 'restoreCluster',
          },
          {
            description: 'An observer joins the best cluster that it has found.',
            guard: 'hasPreferredCluster',
            target: 'joining',
            actions: 'joinPreferredCluster',
          },
          {
            description: 'This node may join a cluster, but not create one.',
            guard: 'isObserver',
            target: 'watching',
          },
          { description: 'No cluster is stored.', target: 'groupless' },
        ],
      },
    },
    watching: {
      description: 'Waits for an existing cluster, and takes no part in Paxos.',
      on: {
        'membership.sighted': {
          description: 'A peer already belongs to a cluster: joins it.',
          guard: 'isPeerInCluster',
          target: 'joining',
          actions: 'joinCluster',
        },
      },
    },
    groupless: {
      description: 'Has no cluster, and acts as Paxos proposer, acceptor and learner.',
      initial: 'seeking',
      on: {
        'membership.sighted': [
          {
            description: 'A peer already belongs to a cluster: joins it.',
            guard: 'isPeerInCluster',
            target: 'joining',
            actions: 'joinCluster',
          },
          {
            description: 'Records whether the peer can take part in a bootstrap.',
            actions: 'recordCandidate',
          },
        ],
        'genesis.prepare': {
          description: 'Prepare (phase 1a) with a higher ballot: promises it.',
          guard: 'isHigherBallot',
          target: '.promising',
          actions: ['promise', 'recordRound'],
        },
        'genesis.propose': {
          description: 'Accept request (phase 2a): accepts the proposal.',
          guard: 'isAcceptable',
          target: '.accepting',
          actions: ['accept', 'recordRound'],
        },
        'genesis.promise': {
          description: 'Promise (phase 1b): records the highest round.',
          actions: 'recordRound',
        },
        'genesis.accept': {
          description: 'Accepted (phase 2b): counts the acceptance.',
          actions: ['countAcceptance', 'recordRound'],
        },
      },
      states: {
        seeking: {
          description: 'Discovers peers, and waits for its turn to propose.',
          always: [
            {
              description: 'A majority has accepted: the cluster is chosen.',
              guard: 'isChosen',
              target: '#genesis.joining',
              actions: 'adoptChosenCluster',
            },
            {
              description: 'All expected nodes are present: the lowest id proposes.',
              guard: 'canProposeImmediately',
              target: 'promising',
              actions: 'startBallot',
            },
          ],
          on: {
            'genesis.prepare': [
              {
                description: 'Prepare (phase 1a) with a higher ballot: promises it.',
                guard: 'isHigherBallot',
                target: 'promising',
                actions: ['promise', 'recordRound'],
              },
              {
                description: 'Prepare without a higher ballot: repeats the promise.',
                actions: 'sendPromise',
              },
            ],
            'genesis.propose': [
              {
                description: 'Accept request (phase 2a): accepts the proposal.',
                guard: 'isAcceptable',
                target: 'accepting',
                actions: ['accept', 'recordRound'],
              },
              {
                description: 'Duplicate Accept request: repeats Accepted.',
                guard: 'isAccepted',
                actions: 'sendAccept',
              },
              {
                description: 'Outdated Accept request: repeats the promise.',
                actions: 'sendPromise',
              },
            ],
          },
          after: {
            discovery: [
              {
                description: "Discovery window over: it is this node's turn to propose.",
                guard: 'isOwnTurn',
                target: 'promising',
                actions: 'startBallot',
              },
              {
                description: 'Discovery window over: drops absent nodes and waits.',
                target: 'seeking',
                reenter: true,
                actions: 'removeAbsentNodes',
              },
            ],
          },
        },
        promising: {
          description: 'Persists a promise before sending it.',
          entry: 'persistBallot',
          on: {
            'storage.written': [
              { description: 'Ignores the completion of another write.', guard: 'isOtherWrite' },
              {
                description: "This node's own ballot is on disk.",
                guard: 'isOwnBallot',
                target: 'preparing',
                actions: 'countOwnPromise',
              },
              {
                description: 'The promise is on disk: sends Promise (phase 1b).',
                target: 'seeking',
                actions: 'sendPromise',
              },
            ],
          },
        },
        preparing: {
          description: 'Sends Prepare (phase 1a) and collects promises.',
          entry: 'sendPrepare',
          always: {
            description: 'All discovered nodes have promised, and form a quorum.',
            guard: 'hasUnanimousQuorum',
            target: 'accepting',
            actions: 'chooseProposal',
          },
          on: {
            'genesis.promise': [
              {
                description: 'Promise (phase 1b): counts it.',
                guard: 'isForOwnBallot',
                actions: 'countPromise',
              },
              {
                description: 'A higher ballot was promised: abandons this one.',
                guard: 'isHigherBallot',
                target: 'seeking',
                actions: 'recordRound',
              },
            ],
          },
          after: {
            retry: [
              {
                description: 'Prepare timeout: continues with a majority.',
                guard: 'hasQuorum',
                target: 'accepting',
                actions: 'chooseProposal',
              },
              {
                description: 'Last timeout: lets the other nodes propose first.',
                guard: 'isOutOfRetries',
                target: 'seeking',
                actions: ['removeAbsentNodes', 'yieldTurn'],
              },
              {
                description: 'Prepare timeout: sends Prepare again.',
                target: 'preparing',
                reenter: true,
                actions: 'incrementRetries',
              },
            ],
          },
        },
        accepting: {
          description: 'Persists an accepted proposal before announcing it.',
          entry: 'persistBallot',
          on: {
            'storage.written': [
              { description: 'Ignores the completion of another write.', guard: 'isOtherWrite' },
              {
                description: "This node's own proposal is on disk.",
                guard: 'isOwnBallot',
                target: 'proposing',
                actions: 'countOwnAcceptance',
              },
              {
                description: 'The proposal is on disk: sends Accepted (phase 2b).',
                target: 'seeking',
                actions: ['countOwnAcceptance', 'sendAccept'],
              },
            ],
          },
        },
        proposing: {
          description: 'Sends the Accept request (phase 2a) and awaits a majority.',
          entry: ['sendPropose', 'sendAccept'],
          always: {
            description: 'A majority has accepted: the cluster is chosen.',
            guard: 'isChosen',
            target: '#genesis.joining',
            actions: 'adoptChosenCluster',
          },
          on: {
            'genesis.promise': {
              description: 'A higher ballot was promised: abandons this one.',
              guard: 'isHigherBallot',
              target: 'seeking',
              actions: 'recordRound',
            },
          },
          after: {
            retry: [
              {
                description: 'Last timeout: lets the other nodes propose first.',
                guard: 'isOutOfRetries',
                target: 'seeking',
                actions: ['removeAbsentNodes', 'yieldTurn'],
              },
              {
                description: 'Accept timeout: sends the request again.',
                target: 'proposing',
                reenter: true,
                actions: 'incrementRetries',
              },
            ],
          },
        },
      },
    },
    joining: {
      description: 'Persists the cluster name and the initial voters.',
      entry: 'persistCluster',
      on: {
        'storage.written': {
          description: 'The cluster is on disk.',
          guard: 'isOwnWrite',
          target: 'formed',
        },
      },
    },
    formed: {
      description: 'The node belongs to a cluster.',
      entry: 'reportCluster',
      on: {
        'replica.forked': {
          description: "This sole voter's log has forked from that of the cluster.",
          target: 'renaming',
          actions: 'renameCluster',
        },
      },
    },
    renaming: {
      description: 'Persists a new cluster name for the forked log.',
      entry: 'persistCluster',
      on: {
        'storage.written': {
          description: 'The new name is on disk.',
          guard: 'isOwnWrite',
          target: 'renamed',
        },
      },
    },
    renamed: { description: 'The node must restart under the new name.', entry: 'requestRestart' },
  },
});
