/**
 * Model of a merge of two clusters (the `merge` and `replica` machines). Node `a` is the only voter
 * of the cluster whose name ranks higher, and `b` leads the other one. At any time, an operator may
 * give either leader a dark order, which makes its cluster the more established one, and a node may
 * discover the other cluster or lose its leader. A node that has reset its store takes no further
 * part, so its commands survive only if another store has them.
 */

import { replicaMachine } from '../../../machines/district/consensus/replica.ts';
import { type Context as Merge, mergeMachine } from '../../../machines/district/merge/merge.ts';
import { replayLog } from '../../../machines/district/replicated-state/log-replay.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { BusEvent, Emitted } from '../../../protocol/district/events/event.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { recover } from '../disk-model.ts';
import type { Model } from '../model.ts';
import { type NodeSetup, type NodeView, storeOf, type Transition } from '../node-model.ts';

const [HIGHER, LOWER] = ['1.1.a.0', '1.1.b.0'];
/** The model's clocks stand still, so a node that loses its leader may move at once. */
const timing = { ...lan(), electionTimeoutMs: 0, heartbeatTimeoutMs: 0 };

const clusterOf = (node: string) => (node === 'a' ? HIGHER : LOWER);
const leaderOf = (node: string) => (node === 'a' ? 'a' : 'b');

/** What a node has done, which a crash does not undo. */
interface Past {
  readonly hasMoved: boolean;
  /** The intersections whose orders the node has seen committed. */
  readonly committed: readonly string[];
}

/** A real store ignores all writes after a reset, so nothing that follows one counts. */
const extendPast = (past: Past, event: BusEvent): Past => {
  if (event.type !== 'replica.committed') return { ...past, hasMoved: true };
  if (past.hasMoved || event.command.kind !== 'order.give') return past;
  return {
    ...past,
    committed: [...new Set([...past.committed, event.command.intersection])].sort(),
  };
};

const createSetup = (nodes: readonly string[]): NodeSetup => ({
  machines: { merge: mergeMachine, replica: replicaMachine },
  nodes,
  inputs: (id, disk) => {
    const [common, stored] = [{ id, store: storeOf(id) }, recover(disk)];
    return {
      merge: { ...common, timing, district: 'd', intersection: `x${id}`, stored },
      replica: { ...common, timing: lan(), stored: stored.log },
    };
  },
  startEvents: (id, disk) => {
    const group = clusterOf(id);
    const voters = nodes
      .filter((node) => clusterOf(node) === group)
      .map((node) => ({ node, store: storeOf(node) }));
    const term = replayLog(recover(disk).log).term + 1;
    return [
      { type: 'wire.opened', host: id, port: 1 },
      { type: 'genesis.formed', group, voters },
      { type: 'election.elected', leader: leaderOf(id), term },
    ];
  },
  environment: {
    receives: ['storage.reset', 'replica.committed'],
    initial: { hasMoved: false, committed: [] } satisfies Past,
    handle: (past, event) => ({ environment: extendPast(past as Past, event), emits: [] }),
    advance: (environment) => environment,
  },
  isCarried: ({ message }, from, environment) =>
    !(environment as Past).hasMoved &&
    (message.type.startsWith('merge.') || (from !== 'a' && nodes.length > 2)),
});

const hasMoved = ({ local }: NodeView) => (local.environment as Past).hasMoved;
const mergeOf = (view: NodeView) => view.contextOf('merge') as Merge | undefined;
const listOrders = (state: State) => (state.orders ?? []).map(({ intersection }) => intersection);

const listRequests = (view: NodeView): Emitted[] => {
  const { node } = view.local;
  const merge = mergeOf(view);
  if (!merge || hasMoved(view)) return [];
  const peer = node === 'a' ? 'b' : 'a';
  const address = { peer, store: storeOf(peer), host: peer, port: 1 };
  const requests: Emitted[] = [
    {
      type: 'membership.sighted',
      ...address,
      group: clusterOf(peer),
      phase: 'member',
      leader: peer,
    },
  ];
  if (merge.leader !== null) requests.push({ type: 'election.lost', term: 1, reason: 'silent' });
  const intersection = `x${node}`;
  if (merge.leader === node && !listOrders(replayLog(merge.log).state).includes(intersection)) {
    const command = {
      kind: 'order.give',
      intersection,
      order: 'dark',
      allowsAbsent: true,
      by: { user: node },
    } as const;
    requests.push({ type: 'replica.request', owner: 'client', ticket: 1, command });
  }
  return requests;
};

const summarise = (view: NodeView) => ({
  cluster: clusterOf(view.local.node),
  hasMoved: hasMoved(view),
  hasYielded: hasMoved(view) && mergeOf(view)?.leader !== null,
  isYielding: mergeOf(view)?.committed.merges.directions.some(({ yields }) => yields) === true,
  committed: (view.local.environment as Past).committed,
  stored: hasMoved(view) ? [] : listOrders(replayLog(recover(view.local.disk).log).state),
});

const checkMerge = (summaries: readonly unknown[]): string | undefined => {
  const nodes = summaries as readonly ReturnType<typeof summarise>[];
  const lost = nodes
    .flatMap(({ committed }) => committed)
    .find((order) => !nodes.some(({ stored }) => stored.includes(order)));
  if (lost !== undefined) return `the order for ${lost} was committed, but is in no store`;
  const yielding = new Set(
    nodes.filter((one) => one.hasYielded || one.isYielding).map(({ cluster }) => cluster),
  );
  const isMutual = yielding.size > 1 || nodes.every((one) => one.hasMoved);
  return isMutual ? 'the two clusters yield to each other' : undefined;
};

const moves = ({ before, after }: Transition) => !hasMoved(before) && hasMoved(after);

const sometimes: Model['sometimes'] = {
  'the cluster with the lower name yields': (step) => moves(step) && step.after.local.node === 'b',
  'the cluster with the higher name yields': (step) =>
    moves(step) && step.after.local.node === 'a' && summarise(step.after).hasYielded,
  'a node without a leader moves': (step) => moves(step) && !summarise(step.after).hasYielded,
  'a node with a committed order moves': (step) =>
    moves(step) && summarise(step.after).committed.length > 0,
};

const mergeModel = ({
  nodes,
  ...rest
}: Pick<Model, 'name' | 'title' | 'bounds' | 'counts'> & {
  readonly nodes: readonly string[];
}): Model => ({
  ...rest,
  setup: createSetup(nodes),
  hasSeveralClusters: true,
  reachabilityStepsMax: 0,
  limits: [
    'no elections: a node that loses its leader finds none, unless it restarts as the only voter',
    'a node that has moved takes no further part',
  ],
  requests: listRequests,
  mayFire: (view, { actorId }) => actorId === 'merge' && !hasMoved(view),
  mayCrash: (view) => !hasMoved(view) && (view.local.node === 'a' || nodes.length === 2),
  stepProperties: [],
  summary: summarise,
  invariant: checkMerge,
  sometimes,
});

export const merge = mergeModel({
  name: 'merge',
  title: 'two clusters of one node each, with orders',
  nodes: ['a', 'b'],
  bounds: { crashes: 0, drops: 0, duplicates: 0, timeouts: 2, beats: 0, requests: 4, letters: 2 },
  counts: { states: 188_408, transitions: 566_481, depth: 25 },
});

export const mergeRestarted = mergeModel({
  name: 'merge-restarted',
  title: 'two clusters of one node each, with orders and a crash',
  nodes: ['a', 'b'],
  bounds: { crashes: 1, drops: 0, duplicates: 0, timeouts: 1, beats: 0, requests: 4, letters: 2 },
  counts: { states: 863_151, transitions: 2_556_336, depth: 23 },
});

export const mergeOfThree = mergeModel({
  name: 'merge-of-three',
  title: 'a cluster of two voters and a single node, with orders',
  nodes: ['a', 'b', 'c'],
  bounds: { crashes: 0, drops: 0, duplicates: 0, timeouts: 1, beats: 0, requests: 3, letters: 3 },
  counts: { states: 170_337, transitions: 605_774, depth: 31 },
});
