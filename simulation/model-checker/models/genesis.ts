/**
 * Model of the Paxos-based cluster bootstrap (the `genesis` machine). The nodes of one district
 * have discovered each other and belong to no cluster. The nodes may propose in any order, and one
 * node may crash. `expect` is the total number of nodes.
 * A cluster exists once a node holds the cluster id in memory or on disk, and an id on disk is
 * never removed. The property that at most one cluster is ever created is therefore a state
 * invariant.
 */

import {
  type Context as Genesis,
  genesisMachine,
} from '../../../machines/cluster/membership/genesis.ts';
import {
  compareBallots,
  isSameBallot,
} from '../../../machines/cluster/membership/genesis-ballot.ts';
import type { Ballot } from '../../../protocol/cluster/membership-messages.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { recover } from '../disk-model.ts';
import type { Bounds } from '../fault-budget.ts';
import type { Model, StateSpaceSize } from '../model.ts';
import { type NodeSetup, type NodeView, storeOf, type Transition } from '../node-model.ts';

const DISTRICT = 'd';
const timing = lan();

const discoveryEvent = (node: string): Emitted => ({
  type: 'membership.sighted',
  peer: node,
  store: storeOf(node),
  group: '',
  phase: 'joining',
  host: 'h',
  port: 1,
});

const createSetup = (nodes: readonly string[]): NodeSetup => ({
  machines: { genesis: genesisMachine },
  nodes,
  inputs: (node, disk) => ({
    genesis: {
      id: node,
      store: storeOf(node),
      district: DISTRICT,
      timing,
      expect: nodes.length,
      isObserver: false,
      stored: recover(disk).group,
      ballot: recover(disk).ballot,
    },
  }),
  startEvents: (node) => [
    ...nodes.filter((other) => other !== node).map(discoveryEvent),
    { type: 'membership.settled' },
  ],
  markCrash: (disk) => {
    const accepted = recover(disk).ballot?.accepted;
    return accepted ? { ...disk, [BEFORE_CRASH]: accepted.ballot } : disk;
  },
});

/**
 * Disk key that records which Paxos ballot a node had accepted when it crashed. No machine reads
 * this key.
 */
const BEFORE_CRASH = 'before crash';

/**
 * Returns true if a restarted node proposes, in its own Paxos ballot, the value that it had
 * accepted before it crashed.
 */
const reproposesAfterCrash = ({ before, after }: Transition): boolean => {
  const [previous, current] = [genesisOf(before)?.accepted, genesisOf(after)?.accepted];
  const ballotBeforeCrash = before.local.disk[BEFORE_CRASH] as Ballot | undefined;
  return (
    ballotBeforeCrash !== undefined &&
    previous != null &&
    isSameBallot(previous.ballot, ballotBeforeCrash) &&
    current?.genesis === previous.genesis &&
    current.ballot.node === after.local.node &&
    !isSameBallot(current.ballot, ballotBeforeCrash)
  );
};

const genesisOf = (view: NodeView): Genesis | undefined =>
  view.contextOf('genesis') as Genesis | undefined;

/** Returns the id of the cluster that a node holds in memory or on disk. */
const clusterIdOf = (view: NodeView): string =>
  genesisOf(view)?.group || (recover(view.local.disk).group?.group ?? '');

const atMostOneCluster = (clusterIds: readonly unknown[]): string | undefined => {
  const distinctIds = [...new Set(clusterIds.filter((group) => group !== ''))];
  return distinctIds.length > 1
    ? `two clusters were bootstrapped: ${distinctIds.join(' and ')}`
    : undefined;
};

/** A persisted promise is never withdrawn (Paxos Made Simple, section 2.2, P1a). */
const promisesAreNeverWithdrawn = ({ before, after }: Transition): string | undefined => {
  const [previous, current] = [before, after].map(
    ({ local }) => recover(local.disk).ballot?.promised,
  );
  if (compareBallots(current ?? null, previous ?? null) >= 0) return undefined;
  return `${after.local.node} withdraws a persisted promise`;
};

/** A node persists every Paxos promise and acceptance before sending it. */
const ballotsArePersisted = ({ after, envelopes }: Transition): string | undefined => {
  const { node, disk } = after.local;
  const { promised = null, accepted = null } = recover(disk).ballot ?? {};
  for (const { message } of envelopes) {
    const isPromise = message.type === 'genesis.prepare' || message.type === 'genesis.promise';
    if (isPromise && compareBallots(message.ballot, promised) > 0) {
      return `${node} sends ${message.type} before persisting its promise for that ballot`;
    }
    const isAcceptance = message.type === 'genesis.propose' || message.type === 'genesis.accept';
    if (isAcceptance && compareBallots(message.ballot, accepted?.ballot ?? null) !== 0) {
      return `${node} sends ${message.type} before persisting its acceptance of that ballot`;
    }
  }
  return undefined;
};

/** Returns the node that first proposed this cluster id in a Paxos ballot. */
const founderOf = (group: string): string | undefined => group.split('.')[2];

const sometimes: Model['sometimes'] = {
  'a cluster is bootstrapped': ({ events }) => events.some(({ type }) => type === 'genesis.formed'),
  'a ballot is rejected': ({ stimulus, envelopes }) =>
    stimulus.kind === 'receive' &&
    stimulus.envelope.message.type === 'genesis.propose' &&
    envelopes.some(({ message }) => message.type === 'genesis.promise'),
  'a node proposes a cluster id that another node proposed first': ({ after, envelopes }) =>
    envelopes.some(
      ({ message }) =>
        message.type === 'genesis.propose' && founderOf(message.genesis) !== after.local.node,
    ),
  'a cluster is bootstrapped with an id adopted from another node’s ballot': ({ after, events }) =>
    events.some(
      (event) =>
        event.type === 'genesis.formed' &&
        recover(after.local.disk).ballot?.accepted?.ballot.node !== founderOf(event.group),
    ),
  'a node restores its promise after a restart': ({ stimulus, after }) =>
    stimulus.kind === 'start' && genesisOf(after)?.promised != null,
  'a restarted node proposes the value that it accepted before the crash': reproposesAfterCrash,
  'a node restores its cluster id after a restart': ({ stimulus, events }) =>
    stimulus.kind === 'start' && events.some(({ type }) => type === 'genesis.formed'),
};

interface Options {
  readonly name: string;
  readonly title: string;
  readonly nodes: readonly string[];
  /** For each node, the highest round number with which it may start a Paxos ballot. */
  readonly rounds: Readonly<Record<string, number>>;
  readonly bounds: Bounds;
  readonly counts?: StateSpaceSize;
}

export const genesisModel = ({ nodes, rounds, ...rest }: Options): Model => ({
  ...rest,
  setup: createSetup(nodes),
  // Disable the state-space reductions in this model. They require an analysis of every message
  // that could be sent, and there are too many, even though the nodes actually send only a few.
  reachabilityStepsMax: 0,
  limits: [
    ...Object.entries(rounds).map(
      ([node, roundMax]) => `${node} starts ballots up to round ${roundMax}`,
    ),
    'no proposer retries a ballot',
    'all nodes stay visible to each other, and none discovers an existing cluster',
    'no node waits beyond its own time slot before it proposes',
  ],
  isWithinBounds: (view) => {
    const genesis = genesisOf(view);
    if (!genesis) return true;
    const rank = nodes.indexOf(view.local.node);
    const isRepeated = genesis.retries > 0 || genesis.windowsWaited > rank;
    const { round = 0, node = '' } = genesis.promised ?? {};
    return !isRepeated && round <= (rounds[node] ?? 0);
  },
  mayFire: ({ local }, { id }) => !id.includes('.discovery.') || local.node in rounds,
  stepProperties: [promisesAreNeverWithdrawn, ballotsArePersisted],
  summary: clusterIdOf,
  invariant: atMostOneCluster,
  sometimes,
});
