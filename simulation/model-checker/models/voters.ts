/**
 * Models of voter changes. Two leaders in different terms each change the set of voters through the
 * log, one voter at a time. The initial state is the starting point of the known bug in
 * single-server membership changes (Ongaro, raft-dev, July 2015): the first leader's change has
 * reached no other voter, and the second leader's first entry has not reached every node.
 *
 * The bug needs at least four voters, because with an odd number the majorities before and after
 * any two changes intersect. If both leaders remove a voter, the first needs a majority of {a, b,
 * c} and the second a majority of {b, c, d}. If the first leader promotes a learner, it needs a
 * majority of {a, b, c, d, e}. Two majorities of two out of three, or one of three out of five and
 * one of two out of three, need not intersect, unless the second leader has first committed an
 * entry of its own term on three of the four voters.
 */
import type { Emitted } from '../../../protocol/cluster/event.ts';
import type { Bounds, Counts, Model, OpeningStep, Transition } from '../model.ts';
import type { NodeView } from '../node-model.ts';
import { votersOf } from './election.ts';
import { admitOf, electionOf, replicaModel, replicaOf } from './replica.ts';

const four = ['a', 'b', 'c', 'd'];
const LEARNER = 'e';

export const changeTo = (nodes: readonly string[]): Emitted => ({
  type: 'replica.request',
  owner: 'electorate',
  ticket: 1,
  command: { kind: 'voters.change', voters: votersOf(nodes) },
});

/**
 * A partition scenario: the change that the first leader makes, and the node that is missing the
 * second leader's entries.
 */
interface Split {
  /** Initialisation steps before the partition. */
  readonly shared: readonly OpeningStep[];
  /** The nodes on the same side of the partition as `a`. */
  readonly cutOff: readonly string[];
  readonly first: Emitted;
  /**
   * Initialisation steps between the first leader's change and the election of the second leader.
   */
  readonly meanwhile: readonly OpeningStep[];
  readonly late: string;
}

/**
 * Returns the steps to a state in which `a` is leader in term 1 and no other voter has received its
 * change, while `b` is leader in term 2. `laggingNode` has voted for `b` but has not received its
 * entries.
 */
const splitOpening = ({ shared, cutOff, first, meanwhile, late }: Split): OpeningStep[] => [
  { node: 'a', fires: 'place' },
  ...shared,
  ...cutOff.map((node) => ({ cutsOff: node })),
  { node: 'a', asks: first },
  ...meanwhile,
  { delays: 'replica.prepare', to: late },
  { node: 'b', fires: 'leaderSilence' },
  { node: 'c', fires: 'leaderSilence' },
  { node: 'd', fires: 'leaderSilence' },
  { node: 'b', fires: 'place' },
];

const removal: Split = {
  shared: [],
  cutOff: ['a'],
  first: changeTo(['a', 'b', 'c']),
  meanwhile: [],
  late: 'c',
};
/**
 * The learner has received the change that promotes it. A message with the higher term is in flight
 * to `a`.
 */
const addition: Split = {
  shared: [{ node: 'a', asks: admitOf(LEARNER) }],
  cutOff: ['a', LEARNER],
  first: changeTo([...four, LEARNER]),
  meanwhile: [
    { delays: 'election.claim', to: 'a' },
    { node: LEARNER, fires: 'leaderSilence' },
  ],
  late: 'd',
};

const hasCommitted = ({ events }: Transition): boolean =>
  events.some(
    (event) => event.type === 'replica.committed' && event.command.kind === 'voters.change',
  );

const sometimes: Model['sometimes'] = {
  'a change is refused because nothing of the term is committed': ({ events }) =>
    events.some(
      ({ type, ...event }) =>
        type === 'replica.answered' && 'transient' in event && event.transient,
    ),
  'a change is committed': hasCommitted,
  'a leader is elected in a third term': ({ events, after }) =>
    events.some(
      (event) => event.type === 'election.elected' && event.leader === after.local.node,
    ) && electionOf(after)?.term === 3,
  'a change of a former leader is replaced': ({ before, after }) => {
    const [was, is] = [replicaOf(before)?.log.entries, replicaOf(after)?.log.entries];
    return (
      was?.some(
        ({ command, term }, k) =>
          command.kind === 'voters.change' && is?.[k] !== undefined && is[k].term !== term,
      ) ?? false
    );
  },
  'a change of a former leader is committed by the next': (transition) =>
    hasCommitted(transition) &&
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
  readonly standing: readonly string[];
  readonly counts?: Counts;
  /** If true, the first leader promotes a learner to voter. Otherwise it removes a voter. */
  readonly adds?: boolean;
}

const isStanding = ({ local }: NodeView, standing: readonly string[]) =>
  standing.includes(local.node);

export const votersModel = ({ standing, adds = false, ...options }: Options): Model => {
  const model = replicaModel({
    ...options,
    nodes: adds ? [...four, LEARNER] : four,
    voters: four,
    termMax: 3,
    entriesMax: adds ? 5 : 4,
    writesMax: 2,
    heartbeatLimit: 'no heartbeats',
    standing,
    opening: splitOpening(adds ? addition : removal),
  });
  return {
    ...model,
    limits: [
      ...model.limits,
      `timeouts and crashes occur only on ${standing.join(' and ')}`,
      'only node b receives a request to change the voters, to b, c and d',
    ],
    setup: { ...model.setup, isCarried: ({ message }) => message.type !== 'detector.beat' },
    mayFire: (view) => isStanding(view, standing),
    mayCrash: (view) => isStanding(view, standing),
    mayRing: (view) => isStanding(view, standing),
    requests: (view) =>
      view.local.node === 'b' && view.stateOf('replica') === 'primary'
        ? [changeTo(['b', 'c', 'd'])]
        : [],
    sometimes,
  };
};
