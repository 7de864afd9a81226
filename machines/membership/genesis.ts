/**
 * Founds a group or joins an existing one (cluster bootstrap). A new group is founded by
 * single-decree Paxos (Lamport, "Paxos Made Simple", 2001, section 2.2). Every node is proposer,
 * acceptor and learner, and the chosen value is the group's name with its first voters.
 *
 * Safety: a ballot belongs to one attempt of one node with one store, so it proposes one group. The
 * proposer has its promise on disk before it sends the ballot's number, and its acceptance on disk
 * before it proposes the group. A node that promised a ballot neither promises nor accepts a lower
 * one, and each promise and acceptance is on disk before it is sent. A proposer has the promises of
 * a majority of N nodes, and proposes again the value that was accepted in the greatest ballot
 * among them. So once a majority of N has accepted one ballot, every later ballot proposes the same
 * group. Two groups are therefore never both founded while at most N nodes, each with one store,
 * take part. N is `expect` of the district file, or the number of nodes met if that is greater.
 * Without `expect`, nodes that never met may found separate groups, which `merge.ts` brings
 * together.
 *
 * A group is founded when a majority of N *and* a majority of its first voters have accepted it, so
 * that it can elect a leader. The first voters are chosen from the nodes that sent a promise,
 * because these can both send and receive. Nodes that meet a founded group join it as learners.
 *
 * Differences from the paper: the proposer is determined by order and not by chance. The node with
 * the least id goes first, as soon as all expected nodes are here or after a discovery window, and
 * each next one follows a window later. A proposal that is
 * repeated may name voters whose disks are lost. When a majority of them answers with other stores,
 * that group could never elect a leader, and the proposal is void.
 *
 * Rejected: joining a group by promising, because then two groups could each find a majority of
 * their own voters, or split promises could leave nodes in a group that was never founded; and a
 * separate service that issues the ids of groups.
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
  /**
   * The number of nodes that the district is founded with. Founding waits for a majority of them.
   */
  readonly expect: number;
  readonly isObserver: boolean;
  /** The group in the store, from an earlier run. */
  readonly stored: { readonly group: string; readonly voters: readonly Voter[] } | null;
  /** The unfinished ballot in the store, from an earlier run. */
  readonly ballot: StoredBallot | null;
}

export interface Context extends Omit<GenesisInput, 'ballot'>, StoredBallot {
  /**
   * Nodes without a group that were met: their stores, the round in which they were last seen, and
   * whether they take part in ballots yet.
   */
  readonly groupless: Pairs<{
    readonly store: string;
    readonly round: number;
    readonly isSettled: boolean;
  }>;
  /** The number of discovery windows that found no group. */
  readonly round: number;
  /**
   * The number of windows since this node last took part in a ballot. A node may propose when this
   * reaches its place in the order.
   */
  readonly waited: number;
  /** The greatest round of any ballot received. */
  readonly heard: number;
  /**
   * For a proposer: the nodes that promised this ballot, the greatest proposal that any of them
   * accepted, and how often the request was repeated.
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

/** Missed announcements after which a node counts as gone. */
const MISSED_MAX = 2;
/** How often a ballot is repeated before its proposer checks again which nodes are there. */
const TRIES_MAX = 3;

const self = ({ id, store }: Context): Voter => ({ node: id, store });

/** The nodes that could found a group: this one and those that it met. */
const candidates = (context: Context): Voter[] => {
  const others = context.groupless.map(([node, { store }]) => ({ node, store }));
  return including(others, self(context));
};

/** The number of nodes, as far as this one knows: N in the safety argument. */
const nodesOf = (context: Context) => Math.max(context.expect, candidates(context).length);

const isMine = ({ id, store }: Context, ballot: Ballot | null) =>
  ballot?.node === id && ballot.store === store;

const toAll = (message: Message) => ({ type: 'wire.send' as const, to: ALL, message });

/**
 * The value to propose: one that may have been chosen already, or a new group of the nodes that
 * promised.
 */
const proposalFor = (context: Context, ballot: Ballot): Proposal => {
  const { best, promises } = context;
  const quorum = quorumOf(nodesOf(context));
  if (best && !isVoid(best, promises)) return { ...best, ballot, quorum };
  const founders = promises.length;
  const genesis = groupName({ generation: 1, founders, ...ballot });
  return { ballot, genesis, voters: firstVoters(promises), quorum };
};

export const genesisMachine = setup({
  types: {} as { input: GenesisInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    discovery: ({ context }) => context.timing.discoveryMs,
    retry: ({ context }) => context.timing.retryMs,
  },
  guards: {
    remembers: ({ context }) => context.stored !== null,
    isObserver: ({ context }) => context.isObserver,
    /** It is this node's turn, and enough nodes for a majority are here. */
    isOurTurn: ({ context }) => {
      const nodes = candidates(context);
      const place = nodes.findIndex(({ node }) => node === context.id);
      return place <= context.waited && nodes.length >= quorumOf(nodesOf(context));
    },
    /**
     * All nodes that the district is founded with are here and can answer, and this one is the first
     * of them: nobody is left to be discovered. After a ballot the order in time decides again.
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
      // Already noted in this round.
      const isSettled = phase === 'member';
      if (known?.store === store && known.round === round && known.isSettled === isSettled) {
        return {};
      }
      return { groupless: withPair(groupless, peer, { store, round, isSettled }) };
    }),
    /** Nodes that are gone lose their place, so that nobody waits for them. */
    forgetAbsent: assign(({ context: { groupless, round, waited, timing } }) => {
      const isHere = (last: number) =>
        (round - last) * timing.discoveryMs <= MISSED_MAX * timing.announceMs;
      const here = groupless.filter(([, { round: last }]) => isHere(last));
      return { groupless: here, round: round + 1, waited: waited + 1 };
    }),
    /**
     * A proposer without answers goes to the end of the order. Another node may reach those that it
     * cannot reach.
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
    /** Starts a ballot of this node with a round above all that were promised or received. */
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
    /** This node's own promise is on disk. */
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
    /** This node's own acceptance is on disk. */
    countOurselves: assign(({ context }) =>
      context.accepted
        ? { tally: tallied(context.tally, context.accepted.ballot, self(context)) }
        : {},
    ),
    foundGroup: assign(({ context: { accepted } }) =>
      accepted ? { group: accepted.genesis, voters: accepted.voters } : {},
    ),
    /**
     * A node that accepted the proposal of this group knows its voters. Others learn them from the
     * log.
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
    /** A node promises nothing before it is sure that no other node has its id. */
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
    /** An observer takes no part in a ballot. */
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
