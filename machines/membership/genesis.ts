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
 * join it as learners.
 *
 * Departures from the paper:
 * - Proposers take turns in a fixed order instead of at random. The node with the lowest id
 *   proposes first, as soon as all expected nodes are present or after one discovery window. Each
 *   following node waits one more window.
 * - A re-proposed value may list voters that have lost their disks. If a majority of its voters
 *   respond with different stores, that cluster could never elect a leader, so the proposal is
 *   void.
 *
 * Rejected alternatives:
 * - Treating a promise as joining the cluster. Two clusters could then each find a majority of
 *   their own voters, or split promises could leave nodes in a cluster that was never created.
 * - A separate service that issues cluster ids.
 */
import { and, assertEvent, assign, enqueueActions, not, setup } from 'xstate';
import {
  ALL,
  type Ballot,
  type Emitted,
  type FactAs,
  type HeardAs,
  type Message,
  type Proposal,
} from '../../protocol/cluster/event.ts';
import { groupName } from '../../protocol/cluster/group-name.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { type Pairs, valueAt, withoutPair, withPair } from '../collections/immutable-map.ts';
import {
  compareBallots,
  firstVoters,
  including,
  isChosen,
  isSameBallot,
  isVoid,
  quorumOf,
  type StoredBallot,
  type Tally,
  tallied,
} from './genesis-ballot.ts';

export interface GenesisInput {
  readonly id: string;
  readonly store: string;
  readonly district: string;
  readonly timing: Timing;
  /** Expected number of nodes at bootstrap. The bootstrap waits for a majority of them. */
  readonly expect: number;
  readonly isObserver: boolean;
  /** The cluster name and initial voters persisted by an earlier run, if any. */
  readonly stored: { readonly group: string; readonly voters: readonly Voter[] } | null;
  /** The unfinished ballot persisted by an earlier run, if any. */
  readonly ballot: StoredBallot | null;
}

export interface Context extends Omit<GenesisInput, 'ballot'>, StoredBallot {
  /**
   * Discovered nodes that have no cluster yet. Each entry holds the node's store id, the discovery
   * round in which it was last seen, and whether it takes part in ballots yet.
   */
  readonly groupless: Pairs<{
    readonly store: string;
    readonly round: number;
    readonly isSettled: boolean;
  }>;
  /** Number of discovery windows that have ended without finding a cluster. */
  readonly round: number;
  /**
   * Number of discovery windows since this node last took part in a ballot. The node may propose
   * when this number reaches its rank.
   */
  readonly waited: number;
  /** The highest round number of any ballot received. */
  readonly heard: number;
  /**
   * Proposer state: the nodes that have promised this ballot, the highest proposal that any of them
   * has accepted, and the number of retries.
   */
  readonly promises: readonly Voter[];
  readonly best: Proposal | null;
  readonly tries: number;
  readonly tally: Tally | null;
  readonly ticket: number;
  readonly group: string;
  readonly voters: readonly Voter[];
}

export type Events =
  | HeardAs<'genesis.prepare' | 'genesis.promise' | 'genesis.propose' | 'genesis.accept'>
  | FactAs<'membership.sighted' | 'membership.settled' | 'storage.written'>
  | FactAs<'contract.changed'>;

/** Number of missed announcements after which a node is considered absent. */
const MISSED_MAX = 2;
/** Number of retries of a ballot before the proposer returns to discovery. */
const TRIES_MAX = 3;

const self = ({ id, store }: Context): Voter => ({ node: id, store });

/**
 * Returns the nodes that could bootstrap a cluster: this node and the discovered nodes without a
 * cluster.
 */
const candidates = (context: Context): Voter[] => {
  const others = context.groupless.map(([node, { store }]) => ({ node, store }));
  return including(others, self(context));
};

/** Returns the cluster size as known to this node, which is N in the safety argument. */
const nodesOf = (context: Context) => Math.max(context.expect, candidates(context).length);

const isMine = ({ id, store }: Context, ballot: Ballot | null) =>
  ballot?.node === id && ballot.store === store;

const toAll = (message: Message) => ({ type: 'wire.send' as const, to: ALL, message });

/**
 * Builds the proposal for a ballot: a value that may already have been chosen, or else a new
 * cluster of the nodes that promised.
 */
const proposalFor = (context: Context, ballot: Ballot): Proposal => {
  const { best, promises } = context;
  const quorum = quorumOf(nodesOf(context));
  if (best && !isVoid(best, promises)) return { ...best, ballot, quorum };
  const founders = promises.length;
  const genesis = groupName({ generation: 1, founders, ...ballot });
  return { ballot, genesis, voters: firstVoters(promises), quorum };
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
    remembers: ({ context }) => context.stored !== null,
    isObserver: ({ context }) => context.isObserver,
    /** True if it is this node's turn to propose and a majority of the nodes is present. */
    isOurTurn: ({ context }) => {
      const nodes = candidates(context);
      const place = nodes.findIndex(({ node }) => node === context.id);
      return place <= context.waited && nodes.length >= quorumOf(nodesOf(context));
    },
    /**
     * Fast path: true if all expected nodes are present and able to respond, and this node has the
     * lowest id. It applies only to the first ballot; later proposers wait for their turn.
     */
    isComplete: ({ context }) => {
      const { id, expect, groupless, promised } = context;
      if (promised !== null || expect < 2 || groupless.length + 1 < expect) return false;
      return groupless.every(([node, { isSettled }]) => isSettled && id < node);
    },
    isFormed: ({ event }) => {
      assertEvent(event, 'membership.sighted');
      return event.group !== '';
    },
    isGreater: ({ context, event }) => {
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
    isForMine: ({ context, event }) => {
      assertEvent(event, 'genesis.promise');
      return isSameBallot(event.ballot, context.promised);
    },
    isUnanimous: ({ context }) => {
      const promised = new Set(context.promises.map(({ node }) => node));
      return candidates(context).every(({ node }) => promised.has(node));
    },
    hasQuorum: ({ context }) => context.promises.length >= quorumOf(nodesOf(context)),
    isOutOfTries: ({ context }) => context.tries >= TRIES_MAX,
    isChosen: ({ context }) => isChosen(context.accepted, context.tally),
    isWritten: ({ context, event }) => {
      assertEvent(event, 'storage.written');
      return event.owner === 'genesis' && event.ticket === context.ticket;
    },
    isOurs: ({ context }) => isMine(context, context.promised),
  },
  actions: {
    noteCandidate: assign(({ context, event }) => {
      assertEvent(event, 'membership.sighted');
      const { peer, store, group, phase } = event;
      const { groupless, round } = context;
      if (group !== '' || phase === 'observer') {
        return { groupless: withoutPair(groupless, peer) };
      }
      const known = valueAt(groupless, peer);
      // Skip the update if the peer is already recorded unchanged in this discovery round.
      const isSettled = phase === 'member';
      if (known?.store === store && known.round === round && known.isSettled === isSettled) {
        return {};
      }
      return { groupless: withPair(groupless, peer, { store, round, isSettled }) };
    }),
    /**
     * Removes absent nodes from the proposer order, so that other nodes do not wait for their turn.
     */
    forgetAbsent: assign(({ context: { groupless, round, waited, timing } }) => {
      const isHere = (last: number) =>
        (round - last) * timing.discoveryMs <= MISSED_MAX * timing.announceMs;
      const here = groupless.filter(([, { round: last }]) => isHere(last));
      return { groupless: here, round: round + 1, waited: waited + 1 };
    }),
    /**
     * Moves a proposer that received too few responses to the end of the proposer order. Another
     * node may be able to reach more peers.
     */
    yieldTurn: assign({ waited: ({ context }) => -candidates(context).length }),
    restoreGroup: assign(({ context }) => context.stored ?? {}),
    noteRound: assign(({ context, event }) => {
      assertEvent(event, [
        'genesis.prepare',
        'genesis.promise',
        'genesis.propose',
        'genesis.accept',
      ]);
      return { heard: Math.max(context.heard, event.ballot.round) };
    }),
    /** Starts a new ballot whose round is higher than any round promised or received. */
    numberBallot: assign(({ context }) => {
      const round = Math.max(context.heard, context.promised?.round ?? 0) + 1;
      return { promised: { round, ...self(context) }, heard: round, promises: [], tries: 0 };
    }),
    promise: assign(({ event }) => {
      assertEvent(event, 'genesis.prepare');
      return { promised: event.ballot, waited: 0 };
    }),
    accept: assign(({ event }) => {
      assertEvent(event, 'genesis.propose');
      const { ballot, genesis, voters, quorum } = event;
      return { promised: ballot, accepted: { ballot, genesis, voters, quorum }, waited: 0 };
    }),
    /** Counts this node's own promise once it has been persisted. */
    promiseOurselves: assign(({ context }) => ({
      promises: [self(context)],
      best: context.accepted,
    })),
    countPromise: assign(({ context, event }) => {
      assertEvent(event, 'genesis.promise');
      const { from: node, store, accepted } = event;
      const isBetter =
        accepted && compareBallots(accepted.ballot, context.best?.ballot ?? null) > 0;
      const promises = including(context.promises, { node, store });
      return { promises, ...(isBetter && { best: accepted }) };
    }),
    chooseProposal: assign(({ context }) =>
      context.promised ? { accepted: proposalFor(context, context.promised), tries: 0 } : {},
    ),
    countTry: assign({ tries: ({ context }) => context.tries + 1 }),
    countAcceptance: assign(({ context, event }) => {
      assertEvent(event, 'genesis.accept');
      const { from: node, store, ballot } = event;
      return { tally: tallied(context.tally, ballot, { node, store }) };
    }),
    /** Counts this node's own acceptance once it has been persisted. */
    countOurselves: assign(({ context }) =>
      context.accepted
        ? { tally: tallied(context.tally, context.accepted.ballot, self(context)) }
        : {},
    ),
    foundGroup: assign(({ context: { accepted } }) =>
      accepted ? { group: accepted.genesis, voters: accepted.voters } : {},
    ),
    /**
     * Joins a discovered cluster. A node that accepted the cluster's proposal already knows the
     * voters; other nodes learn them from the log.
     */
    joinGroup: assign(({ context: { accepted }, event }) => {
      assertEvent(event, 'membership.sighted');
      const isKnown = accepted?.genesis === event.group;
      return { group: event.group, voters: isKnown ? accepted.voters : [] };
    }),
    writeBallot: enqueueActions(({ context: { promised, accepted, ticket }, enqueue }) => {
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
    writeGroup: enqueueActions(({ context: { group, voters, ticket }, enqueue }) => {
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
      if (promised) enqueue.emit(toAll({ type: 'genesis.prepare', district, ballot: promised }));
    }),
    sendPromise: enqueueActions(({ context, enqueue }) => {
      const { district, store, promised, accepted } = context;
      if (!promised) return;
      const last = accepted && { accepted };
      enqueue.emit(toAll({ type: 'genesis.promise', district, store, ballot: promised, ...last }));
    }),
    sendPropose: enqueueActions(({ context: { district, accepted }, enqueue }) => {
      if (accepted) enqueue.emit(toAll({ type: 'genesis.propose', district, ...accepted }));
    }),
    sendAccept: enqueueActions(({ context: { district, store, accepted }, enqueue }) => {
      if (!accepted) return;
      const { ballot } = accepted;
      enqueue.emit(toAll({ type: 'genesis.accept', district, store, ballot }));
    }),
    reportGroup: enqueueActions(({ context: { group, voters }, enqueue }) => {
      const founded = voters.length > 0 && { voters: [...voters] };
      enqueue.emit({ type: 'genesis.formed', group, ...founded });
    }),
  },
}).createMachine({
  id: 'genesis',
  context: ({ input: { ballot, ...input } }) => ({
    ...input,
    ...(ballot ?? { promised: null, accepted: null }),
    groupless: [],
    round: 0,
    waited: 0,
    heard: 0,
    promises: [],
    best: null,
    tries: 0,
    tally: null,
    ticket: 0,
    group: '',
    voters: [],
  }),
  initial: 'unsettled',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
  },
  states: {
    /** A node makes no promises until it has verified that no other node uses its id. */
    unsettled: {
      on: {
        'membership.sighted': { actions: 'noteCandidate' },
        'membership.settled': [
          { guard: 'remembers', target: 'formed', actions: 'restoreGroup' },
          { guard: 'isObserver', target: 'watching' },
          { target: 'groupless' },
        ],
      },
    },
    /** An observer does not take part in ballots. */
    watching: {
      on: { 'membership.sighted': { guard: 'isFormed', target: 'joining', actions: 'joinGroup' } },
    },
    groupless: {
      initial: 'seeking',
      on: {
        'membership.sighted': [
          { guard: 'isFormed', target: 'joining', actions: 'joinGroup' },
          { actions: 'noteCandidate' },
        ],
        'genesis.prepare': {
          guard: 'isGreater',
          target: '.promising',
          actions: ['promise', 'noteRound'],
        },
        'genesis.propose': {
          guard: 'isAcceptable',
          target: '.accepting',
          actions: ['accept', 'noteRound'],
        },
        'genesis.promise': { actions: 'noteRound' },
        'genesis.accept': { actions: ['countAcceptance', 'noteRound'] },
      },
      states: {
        seeking: {
          always: [
            { guard: 'isChosen', target: '#genesis.joining', actions: 'foundGroup' },
            { guard: 'isComplete', target: 'promising', actions: 'numberBallot' },
          ],
          on: {
            'genesis.prepare': [
              { guard: 'isGreater', target: 'promising', actions: ['promise', 'noteRound'] },
              { actions: 'sendPromise' },
            ],
            'genesis.propose': [
              { guard: 'isAcceptable', target: 'accepting', actions: ['accept', 'noteRound'] },
              { guard: 'isAccepted', actions: 'sendAccept' },
              { actions: 'sendPromise' },
            ],
          },
          after: {
            discovery: [
              { guard: 'isOurTurn', target: 'promising', actions: 'numberBallot' },
              { target: 'seeking', reenter: true, actions: 'forgetAbsent' },
            ],
          },
        },
        promising: {
          entry: 'writeBallot',
          on: {
            'storage.written': [
              { guard: not('isWritten') },
              { guard: 'isOurs', target: 'preparing', actions: 'promiseOurselves' },
              { target: 'seeking', actions: 'sendPromise' },
            ],
          },
        },
        preparing: {
          entry: 'sendPrepare',
          always: {
            guard: and(['isUnanimous', 'hasQuorum']),
            target: 'accepting',
            actions: 'chooseProposal',
          },
          on: {
            'genesis.promise': [
              { guard: 'isForMine', actions: 'countPromise' },
              { guard: 'isGreater', target: 'seeking', actions: 'noteRound' },
            ],
          },
          after: {
            retry: [
              { guard: 'hasQuorum', target: 'accepting', actions: 'chooseProposal' },
              { guard: 'isOutOfTries', target: 'seeking', actions: ['forgetAbsent', 'yieldTurn'] },
              { target: 'preparing', reenter: true, actions: 'countTry' },
            ],
          },
        },
        accepting: {
          entry: 'writeBallot',
          on: {
            'storage.written': [
              { guard: not('isWritten') },
              { guard: 'isOurs', target: 'proposing', actions: 'countOurselves' },
              { target: 'seeking', actions: ['countOurselves', 'sendAccept'] },
            ],
          },
        },
        proposing: {
          entry: ['sendPropose', 'sendAccept'],
          always: { guard: 'isChosen', target: '#genesis.joining', actions: 'foundGroup' },
          on: {
            'genesis.promise': {
              guard: 'isGreater',
              target: 'seeking',
              actions: 'noteRound',
            },
          },
          after: {
            retry: [
              { guard: 'isOutOfTries', target: 'seeking', actions: ['forgetAbsent', 'yieldTurn'] },
              { target: 'proposing', reenter: true, actions: 'countTry' },
            ],
          },
        },
      },
    },
    joining: {
      entry: 'writeGroup',
      on: { 'storage.written': { guard: 'isWritten', target: 'formed' } },
    },
    formed: { entry: 'reportGroup' },
  },
});
