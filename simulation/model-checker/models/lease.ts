/**
 * Timed model of the leader lease. Each node runs the real election and lease machines, and the
 * clocks drift apart as far as the timing configuration allows.
 *
 * Two parts are abstracted, and both over-approximate a real node. The election has no deadlines:
 * no node receives leader heartbeats, so any node may become a candidate at any time. The replica
 * is omitted: at any time after its election, a leader may learn that an entry of its own term is
 * committed, with an index above all entries of earlier terms. A real leader must replicate that
 * entry first.
 */
import {
  type Context as Election,
  electionMachine,
} from '../../../machines/cluster/consensus/election.ts';
import { type Context as Lease, leaseMachine } from '../../../machines/cluster/consensus/lease.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { recover } from '../disk-model.ts';
import type { Bounds } from '../fault-budget.ts';
import type { Model, StateSpaceSize } from '../model.ts';
import { type NodeSetup, type NodeView, storeOf, type Transition } from '../node-model.ts';
import { CLUSTER_ID, isWithinTermLimit, votersOf } from './election.ts';
import { votesArePersisted, votesAreStable } from './step-properties.ts';

/**
 * The amounts by which a clock may advance in one tick, in time units. Real time advances by 1.5
 * units per tick, so a clock can run one third fast or slow.
 */
const ADVANCES = [1, 2];
const timing = { ...lan(), leaseMs: 2, retryMs: 1, clockDriftPpmMax: 1e6 / 3 };
/** Maximum delay between a timer's deadline and its firing, unless the node is stalled. */
const LATENESS_MAX = 1;
/** The initial term of all nodes. */
const FIRST_TERM = 1;

const createNodeInput = (node: string) => ({ id: node, store: storeOf(node), timing });

const createSetup = (nodes: readonly string[]): NodeSetup => ({
  machines: { election: electionMachine, lease: leaseMachine },
  nodes,
  inputs: (node, disk) => ({
    election: { ...createNodeInput(node), stored: recover(disk).vote },
    lease: createNodeInput(node),
  }),
  startEvents: () => [
    { type: 'genesis.formed', group: CLUSTER_ID },
    { type: 'replica.appended', index: 1, term: FIRST_TERM, matched: 0, commit: 0 },
    { type: 'replica.configured', voters: votersOf(nodes), index: 0 },
  ],
  time: { timedMachines: ['lease'], advances: ADVANCES, latenessMax: LATENESS_MAX },
});

const leaseOf = (view: NodeView) => view.contextOf('lease') as Lease | undefined;
const termOf = (view: NodeView) => (view.contextOf('election') as Election | undefined)?.term ?? 0;

/**
 * Creates the event that reports a leader's first entry as committed. The index of that entry is
 * higher than the index of every entry from an earlier term.
 */
const commitEvent = (term: number, leader: string): Emitted => ({
  type: 'replica.committed',
  index: term,
  term,
  command: { kind: 'term.open', leader },
});
const readRequest: Emitted = { type: 'lease.ask', owner: 'client', ticket: 1 };

const enabledRequests = (view: NodeView): Emitted[] => {
  if (view.stateOf('election') !== 'leader') return [];
  const term = termOf(view);
  const hasCommittedInTerm = leaseOf(view)?.commit.term === term;
  return hasCommittedInTerm ? [readRequest] : [readRequest, commitEvent(term, view.local.node)];
};

/** Returns true if the node would serve a read immediately. */
const canServeReads = (view: NodeView): boolean => {
  const lease = leaseOf(view);
  return (
    lease !== undefined &&
    view.stateOf('lease').startsWith('leading') &&
    lease.blockedUntilMs <= 0 &&
    lease.commit.term === lease.term &&
    lease.untilMs !== null &&
    lease.untilMs > 0
  );
};

const findReply = ({ events }: Transition) =>
  events.flatMap((event) => (event.type === 'lease.answered' ? [event] : []))[0];
const isServed = (transition: Transition) => findReply(transition)?.index !== undefined;

interface Options {
  readonly name: string;
  readonly title: string;
  readonly nodes: readonly string[];
  readonly termMax: number;
  /** Maximum number of lease renewal rounds per node. */
  readonly roundsMax: number;
  /** Nodes that may become candidates after the first node has been elected. */
  readonly candidates: readonly string[];
  readonly bounds: Bounds;
  readonly counts?: StateSpaceSize;
}

export const leaseModel = ({ nodes, termMax, roundsMax, candidates, ...rest }: Options): Model => ({
  ...rest,
  setup: createSetup(nodes),
  limits: [
    `terms ${FIRST_TERM + 1} to ${termMax}, with no pre-votes for later terms`,
    'each clock advances by 1 or 2 per tick (a drift of one third); ticks are unbounded',
    `a lease lasts ${timing.leaseMs} time units, so a new leader waits 4 time units; ` +
      `a renewal round is retried after ${timing.retryMs}`,
    `timer lateness is at most ${LATENESS_MAX} unless the node is stalled`,
    `at most ${roundsMax} renewal rounds per node`,
    `there are no leader heartbeats, so ${candidates.join(' and ')} may start an election at any time`,
  ],
  initSteps: [
    { node: nodes[0] as string, fires: 'place' },
    { node: nodes[0] as string, asks: commitEvent(FIRST_TERM + 1, nodes[0] as string) },
  ],
  disks: () => ({ vote: { term: FIRST_TERM, votedFor: null } }),
  isWithinBounds: (view) =>
    isWithinTermLimit(view, termMax) && (leaseOf(view)?.round ?? 0) <= roundsMax,
  mayFire: ({ local }, { id }) => !id.includes('.place.') || candidates.includes(local.node),
  requests: enabledRequests,
  stepProperties: [votesArePersisted, votesAreStable],
  summary: (view) => ({ serves: canServeReads(view) }),
  invariant: (summaries) => {
    const serving = nodes.filter((_, k) => (summaries[k] as { serves: boolean }).serves);
    return serving.length > 1 ? `${serving.join(' and ')} serve reads at the same time` : undefined;
  },
  sometimes: {
    'a read is served after a renewal round': (transition) =>
      isServed(transition) && transition.before.stateOf('lease') === 'leading.renewing',
    'a read is served under an active lease': (transition) =>
      isServed(transition) && transition.before.stateOf('lease') === 'leading.quiet',
    'a new leader waits for the previous lease to expire': (transition) =>
      findReply(transition) !== undefined &&
      !isServed(transition) &&
      (leaseOf(transition.before)?.blockedUntilMs ?? 0) > 0,
    'a later leader serves a read': (transition) =>
      isServed(transition) && termOf(transition.after) === termMax,
    'a read is served in or after the second renewal round': (transition) =>
      isServed(transition) && (leaseOf(transition.before)?.round ?? 0) > 1,
    'a renewal round is retried': ({ stimulus, envelopes }) =>
      stimulus.kind === 'ring' && envelopes.some(({ message }) => message.type === 'lease.renew'),
    'a node restores its term after a restart': ({ stimulus, after }) =>
      stimulus.kind === 'start' && termOf(after) > FIRST_TERM,
  },
});

/** Checks one leader change, with reads served by both leaders. */
export const lease = leaseModel({
  name: 'lease',
  title: 'three nodes, clock drift, lease reads, one leader change',
  nodes: ['a', 'b', 'c'],
  termMax: 3,
  roundsMax: 2,
  candidates: ['b'],
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 1,
    timeouts: 1,
    beats: 0,
    requests: 4,
    letters: 3,
    stalls: 1,
  },
  counts: { states: 495_010, transitions: 4_904_782, depth: 31 },
});
