/**
 * Models of voter changes. Two leaders in different terms each change the set of voters through the
 * log, one voter at a time. The initial state is the starting point of the known bug in
 * single-server membership changes (Ongaro, raft-dev, July 2015): the first leader's change has
 * reached no other voter, and the second leader's first entry has not reached every node.
 * The bug needs at least four voters, because with an odd number the majorities before and after
 * any two changes intersect. If both leaders remove a voter, the first needs a majority of {a, b,
 * c} and the second a majority of {b, c, d}. If the first leader promotes a learner instead, it
 * needs a majority of {a, b, c, d, e}. In both cases the two leaders' majorities can be disjoint.
 * The bug is prevented if the second leader first commits an entry of its own term on three of the
 * four voters.
 */
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { Bounds } from '../fault-budget.ts';
import type { InitStep, Model, StateSpaceSize } from '../model.ts';
import type { NodeView, Transition } from '../node-model.ts';
import { votersOf } from './election.ts';
import { electionOf, replicaOf } from './protocol-rules.ts';
import { admitRequest, replicaModel } from './replica.ts';

const fourNodes = ['a', 'b', 'c', 'd'];
const LEARNER = 'e';

export const voterChangeRequest = (nodes: readonly string[]): Emitted => ({
  type: 'replica.request',
  owner: 'electorate',
  ticket: 1,
  command: { kind: 'voters.change', voters: votersOf(nodes) },
});

/**
 * A network partition scenario with two successive leaders. It specifies the first leader's voter
 * change, and which node has not received the second leader's entries.
 */
interface PartitionScenario {
  /** Initialisation steps before the partition. */
  readonly beforePartition: readonly InitStep[];
  /** The nodes on the same side of the network partition as node `a`. */
  readonly cutOff: readonly string[];
  readonly firstChange: Emitted;
  /**
   * The initialisation steps that run after the first leader changes the voters and before the
   * second leader is elected.
   */
  readonly beforeElection: readonly InitStep[];
  readonly laggingNode: string;
}

/**
 * Returns the initialisation steps for a state with two leaders. Node `a` leads term 1, and no
 * other voter has received its voter change. Node `b` leads term 2. `laggingNode` has voted for `b`
 * but has not received its entries.
 */
const createInitSteps = ({
  beforePartition,
  cutOff,
  firstChange,
  beforeElection,
  laggingNode,
}: PartitionScenario): InitStep[] => [
  { node: 'a', fires: 'place' },
  ...beforePartition,
  ...cutOff.map((node) => ({ cutsOff: node })),
  { node: 'a', asks: firstChange },
  ...beforeElection,
  { delays: 'replica.prepare', to: laggingNode },
  { node: 'b', fires: 'leaderSilence' },
  { node: 'c', fires: 'leaderSilence' },
  { node: 'd', fires: 'leaderSilence' },
  { node: 'b', fires: 'place' },
];

const removal: PartitionScenario = {
  beforePartition: [],
  cutOff: ['a'],
  firstChange: voterChangeRequest(['a', 'b', 'c']),
  beforeElection: [],
  laggingNode: 'c',
};
/**
 * The learner has received the voter change that promotes it. A message with the second leader's
 * term is in flight to node `a`.
 */
const addition: PartitionScenario = {
  beforePartition: [{ node: 'a', asks: admitRequest(LEARNER) }],
  cutOff: ['a', LEARNER],
  firstChange: voterChangeRequest([...fourNodes, LEARNER]),
  beforeElection: [
    { delays: 'election.claim', to: 'a' },
    { node: LEARNER, fires: 'leaderSilence' },
  ],
  laggingNode: 'd',
};

const commitsVoterChange = ({ events }: Transition): boolean =>
  events.some(
    (event) => event.type === 'replica.committed' && event.command.kind === 'voters.change',
  );

const sometimes: Model['sometimes'] = {
  'a voter change is rejected because no entry of the current term is committed': ({ events }) =>
    events.some(
      ({ type, ...event }) =>
        type === 'replica.answered' && 'transient' in event && event.transient,
    ),
  'a voter change is committed': commitsVoterChange,
  'a leader is elected in a third term': ({ events, after }) =>
    events.some(
      (event) => event.type === 'election.elected' && event.leader === after.local.node,
    ) && electionOf(after)?.term === 3,
  'a former leader’s voter change is overwritten': ({ before, after }) => {
    const [previous, current] = [replicaOf(before)?.log.entries, replicaOf(after)?.log.entries];
    return (
      previous?.some(
        ({ command, term }, k) =>
          command.kind === 'voters.change' &&
          current?.[k] !== undefined &&
          current[k].term !== term,
      ) ?? false
    );
  },
  'a former leader’s voter change is committed by the next leader': (transition) =>
    commitsVoterChange(transition) &&
    transition.events.some(
      (event) =>
        event.type === 'replica.committed' &&
        event.command.kind === 'voters.change' &&
        event.term < (replicaOf(transition.after)?.term ?? 0),
    ),
};

interface Options {
  readonly name: string;
  readonly title: string;
  readonly bounds: Bounds;
  readonly candidates: readonly string[];
  readonly counts?: StateSpaceSize;
  /** If true, the first leader promotes a learner to voter. Otherwise it removes a voter. */
  readonly promotesLearner?: boolean;
}

const isCandidate = ({ local }: NodeView, candidates: readonly string[]) =>
  candidates.includes(local.node);

export const votersModel = ({
  candidates,
  promotesLearner = false,
  ...options
}: Options): Model => {
  const model = replicaModel({
    ...options,
    nodes: promotesLearner ? [...fourNodes, LEARNER] : fourNodes,
    voters: fourNodes,
    termMax: 3,
    entriesMax: promotesLearner ? 5 : 4,
    writesMax: 2,
    heartbeatLimit: 'no heartbeats',
    candidates,
    initSteps: createInitSteps(promotesLearner ? addition : removal),
  });
  return {
    ...model,
    limits: [
      ...model.limits,
      `timeouts and crashes occur only on ${candidates.join(' and ')}`,
      'only node b receives a request to change the voters, to b, c and d',
    ],
    setup: { ...model.setup, isCarried: ({ message }) => message.type !== 'detector.beat' },
    mayFire: (view) => isCandidate(view, candidates),
    mayCrash: (view) => isCandidate(view, candidates),
    mayFireClockTimer: (view) => isCandidate(view, candidates),
    requests: (view) =>
      view.local.node === 'b' && view.stateOf('replica') === 'primary'
        ? [voterChangeRequest(['b', 'c', 'd'])]
        : [],
    sometimes,
  };
};
