/** The events, delays, guards and actions of the statechart in `genesis.ts`. */

import { and, assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import {
  compareGenerations,
  createClusterName,
  parseClusterRank,
} from '../../../protocol/cluster/cluster-name.ts';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { Ballot, Proposal } from '../../../protocol/cluster/membership-messages.ts';
import type { Message } from '../../../protocol/cluster/messages.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../../collections/immutable-map.ts';
import { countVoters, OPERATED_VOTERS, type VoterPolicy } from '../voter-policy.ts';
import {
  addAcceptance,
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

/** What one node has announced about its cluster. */
export interface Sighting {
  readonly group: string;
  readonly hasLeader: boolean;
  /** True if another cluster has retired the node, which shows that the other is the district. */
  readonly isRetired: boolean;
}

/** Chooses among several clusters: a node that is not retired, then a leader, then a recovered cluster. */
export const isPreferred = (a: Sighting, b: Sighting): boolean =>
  (Number(b.isRetired) - Number(a.isRetired) ||
    Number(a.hasLeader) - Number(b.hasLeader) ||
    compareGenerations(a.group, b.group)) > 0;

export interface GenesisInput {
  readonly id: string;
  readonly store: string;
  readonly district: string;
  readonly timing: Timing;
  /** Expected number of nodes at bootstrap. The bootstrap waits for a majority of them. */
  readonly expect: number;
  /** If `expect` is only a default, the time after which the discovered nodes suffice. */
  readonly expectForMs?: number | undefined;
  /** Defaults to `OPERATED_VOTERS`. */
  readonly voterPolicy?: VoterPolicy;
  readonly isObserver: boolean;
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
    /** True if the node lacks a required feature, and so takes no part in the bootstrap. */
    readonly isOutdated?: boolean;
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

const policyOf = ({ voterPolicy = OPERATED_VOTERS }: Context): VoterPolicy => voterPolicy;

const selfAsVoter = ({ id, store }: Context): Voter => ({ node: id, store });

const isOutdatedPeer = ({ groupless }: Context, peer: string): boolean =>
  valueAt(groupless, peer)?.isOutdated === true;

const listParticipants = ({ groupless }: Context) =>
  groupless.filter(([, { isOutdated }]) => !isOutdated);

/**
 * Returns the nodes that could bootstrap a cluster: this node and the discovered nodes without a
 * cluster.
 */
const listCandidates = (context: Context): Voter[] => {
  const others = listParticipants(context).map(([node, { store }]) => ({ node, store }));
  return withNode(others, selfAsVoter(context));
};

/** Returns the Paxos quorum, which is at least a majority of the nodes that this node knows of. */
const computeQuorum = (context: Context) =>
  Math.max(
    policyOf(context).foundersMin,
    quorumOf(Math.max(context.expect, listCandidates(context).length)),
  );

const isOwnBallot = ({ id, store }: Context, ballot: Ballot | null) =>
  ballot?.node === id && ballot.store === store;

const multicast = (message: Message) => ({ type: 'wire.send' as const, to: ALL, message });

const isDeserted = (context: Context, proposal: Proposal): boolean =>
  policyOf(context).isUnattended &&
  !hasMajorityAmong(proposal, [...listCandidates(context), ...context.promises]);

/**
 * Builds the Paxos proposal for a ballot. Reuses a value that may already have been chosen.
 * Otherwise proposes a new cluster formed from the nodes that sent a promise.
 */
const buildProposal = (context: Context, ballot: Ballot): Proposal => {
  const { highestAccepted, promises } = context;
  const quorum = computeQuorum(context);
  if (
    highestAccepted &&
    !isVoid(highestAccepted, promises) &&
    !isDeserted(context, highestAccepted)
  )
    return { ...highestAccepted, ballot, quorum };
  const founders = promises.length;
  const genesis = createClusterName({ generation: 1, founders, ...ballot });
  const voters = promises.slice(0, countVoters(policyOf(context), founders));
  return { ballot, genesis, voters, quorum };
};

export const genesisSetup = setup({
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
      return rank <= context.windowsWaited && nodes.length >= computeQuorum(context);
    },
    /**
     * Fast path: true if all expected nodes have been discovered and are ready to respond, and this
     * node has the lowest id. It applies only to the first ballot; later proposers wait for their
     * turn.
     */
    canProposeImmediately: ({ context }) => {
      const { id, expect, promised } = context;
      if (promised !== null || expect < 2) return false;
      const peers = listParticipants(context);
      return (
        peers.length + 1 >= expect && peers.every(([node, { isSettled }]) => isSettled && id < node)
      );
    },
    isPeerInCluster: ({ event }) => {
      assertEvent(event, 'membership.sighted');
      return event.group !== '';
    },
    isHigherBallot: ({ context, event }) => {
      assertEvent(event, ['genesis.prepare', 'genesis.promise']);
      return (
        !isOutdatedPeer(context, event.ballot.node) &&
        compareBallots(event.ballot, context.promised) > 0
      );
    },
    isAcceptable: ({ context, event }) => {
      assertEvent(event, 'genesis.propose');
      return (
        !isOutdatedPeer(context, event.ballot.node) &&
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
      return !isOutdatedPeer(context, event.from) && isSameBallot(event.ballot, context.promised);
    },
    isUnanimous: ({ context }) => {
      const promised = new Set(context.promises.map(({ node }) => node));
      return listCandidates(context).every(({ node }) => promised.has(node));
    },
    hasQuorum: ({ context }) => context.promises.length >= computeQuorum(context),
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
      const { peer, store, group, phase, isOutdated } = event;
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
        previous.isSettled === isSettled &&
        previous.isOutdated === isOutdated
      ) {
        return {};
      }
      const record = { store, round, isSettled, ...(isOutdated && { isOutdated }) };
      return { groupless: withPair(groupless, peer, record), round };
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
    /** The nodes of a default `expect` may not be installed yet, so the wait for them is limited. */
    countDownExpectation: assign(({ context: { expectForMs, timing } }) => {
      if (expectForMs === undefined) return {};
      const leftMs = Math.max(0, expectForMs - timing.discoveryMs);
      return { expectForMs: leftMs, ...(leftMs === 0 && { expect: 1 }) };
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
      if (isOutdatedPeer(context, node)) return {};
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
});
