/**
 * Timed model of the roster. A leader runs the real electorate machine and replicated state, with
 * three voters and a learner that has no store. Nodes stop and return, a spare board asks to join
 * with the right or a wrong description, and an operator retires nodes and changes them.
 *
 * The replica is omitted, as in `electorate.ts`: any requested command may commit at any time.
 */

import {
  type Context,
  decideNextChange,
  electorateMachine,
} from '../../../machines/cluster/consensus/electorate.ts';
import { valueAt } from '../../../machines/collections/immutable-map.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { isRetired, isSameVoter, VOLATILE_STORE } from '../../../protocol/cluster/roster.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import { canonicalJson, digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { buildRetireCommand, descriptionOf } from '../../../protocol/district/log/roster.ts';
import { noLog } from '../abstract-log.ts';
import type { Model } from '../model.ts';
import { type NodeView, storeOf, type Transition } from '../node-model.ts';
import { votersOf } from './election.ts';
import { promptLearners } from './electorate.ts';
import { crossing } from './start-up-crossing.ts';

const LEADER = 'a';
const STORELESS = 'd';
const PEERS = ['b', 'c', STORELESS];
const timing = { ...lan(), settleMs: 1, retryMs: 1 };

const agreed: Intersection = { ...crossing, node: 'c' };

const base: State = {
  voters: votersOf([LEADER, 'b', 'c']),
  members: votersOf([LEADER, ...PEERS]).map((voter) => ({
    ...voter,
    links: [],
    ...(voter.node === agreed.node && { intersection: agreed }),
    features: [...NODE_FEATURES, ...(voter.node === STORELESS ? [VOLATILE_STORE] : [])],
  })),
  orders: [{ intersection: 'x', order: 'dark' }],
  plan: {
    id: 'p',
    cycleS: 40,
    intersections: [
      {
        id: 'x',
        offsetS: 0,
        splits: agreed.stages.map(({ id: stage }) => ({ stage, splitS: 20 })),
      },
    ],
  },
};

const admit = (node: string, store: string, changes: Partial<Intersection> = {}) => ({
  kind: 'district.admit' as const,
  node,
  store,
  links: [],
  features: [...NODE_FEATURES],
  intersection: { ...agreed, node, ...changes },
});

const commands: readonly Command[] = [
  admit('c', storeOf('c')),
  admit('c', 'spare'),
  admit('c', 'spare', { conflicts: [] }),
  admit('e', 'spare', { conflicts: [] }),
  { ...admit('e', 'spare'), change: { id: 'other node', from: digestOf(agreed) } },
  buildRetireCommand(base, { nodes: [], intersections: ['x'] }),
  buildRetireCommand(base, { nodes: ['c'], intersections: [] }),
  buildRetireCommand(base, { nodes: [LEADER], intersections: [] }),
];

const electorateOf = (view: NodeView) =>
  view.contextOf('electorate') as Omit<Context, 'state'> & { state: State };

const commit = (state: State, command: Command): Emitted => ({
  type: 'replica.committed',
  index: 2,
  term: 1,
  command,
  state: apply(state, command),
});

const start = (peer: string, store = storeOf(peer)): Emitted => ({
  type: 'membership.joined',
  peer,
  peerIncarnation: 1,
  store,
  host: '127.0.0.1',
  port: 6000,
});

const listRequests = (view: NodeView): Emitted[] => {
  const context = electorateOf(view);
  const requests = commands.map((command) => commit(context.state, command));
  for (const peer of PEERS) {
    if (valueAt(context.peers, peer)?.status === 'here') {
      requests.push({ type: 'membership.left', peer, how: 'goodbye', reason: 'stopped' });
    } else if (peer !== STORELESS) {
      requests.push(start(peer), ...(peer === agreed.node ? [start(peer, 'spare')] : []));
    }
  }
  // A faulty electorate could propose any command.
  const next = decideNextChange(context, 0) as Command | undefined;
  if (next?.kind === 'voters.change') {
    requests.push({ type: 'replica.configured', voters: next.voters, index: 2 });
  } else if (next) requests.push(commit(context.state, next));
  return requests;
};

const findCommitted = ({ events }: Transition): Command | undefined =>
  events.find((event) => event.type === 'replica.committed')?.command;

const intersectionStays = (transition: Transition): string | undefined => {
  const committed = findCommitted(transition);
  if (!committed) return undefined;
  const command = decodeCommand(committed);
  const before = electorateOf(transition.before).state;
  const after = electorateOf(transition.after).state;
  const isRetirement =
    command.kind === 'roster.retire' && command.retire.intersections.includes('x');
  if (isRetirement || !descriptionOf(before, 'x')) return undefined;
  const described = command.kind === 'description.change' ? [command.intersection] : [];
  const approved = [descriptionOf(before, 'x'), ...described].map((one) => canonicalJson(one));
  if (!approved.includes(canonicalJson(descriptionOf(after, 'x'))))
    return 'x loses its agreed description';
  const isKept =
    canonicalJson([before.orders, before.plan]) === canonicalJson([after.orders, after.plan]);
  return isKept ? undefined : 'x loses its order or its part of the plan';
};

const retiredStayOut = ({ after }: Transition): string | undefined => {
  const { state } = electorateOf(after);
  const returned = state.members.find((member) => isRetired(state, member));
  return returned && `${returned.node} is a member although it is retired`;
};

/** Returns the voter whose removal the leader requests, and the voters that would remain. */
const findRemoval = ({ events, after }: Transition) => {
  const command = events.find((event) => event.type === 'replica.request')?.command;
  if (command?.kind !== 'voters.change') return undefined;
  const { voters: rest } = command;
  const removed = electorateOf(after).voters.find(
    (one) => !rest.some((other) => isSameVoter(one, other)),
  );
  return removed && { removed, rest };
};

const votersStay = (transition: Transition): string | undefined => {
  const removal = findRemoval(transition);
  if (!removal) return undefined;
  const { removed, rest } = removal;
  const { state, peers } = electorateOf(transition.after);
  const isRunning = ({ node, store }: Voter) => {
    const peer = valueAt(peers, node);
    return node === LEADER || (peer?.status === 'here' && peer.store === store);
  };
  if (rest.filter(isRunning).length * 2 <= rest.length)
    return `removing ${removed.node} leaves no live majority`;
  const mayReturn = removed.node !== STORELESS && !isRetired(state, removed);
  return mayReturn && rest.length === 2
    ? `${removed.node} has a store, but loses one of three votes`
    : undefined;
};

export const roster: Model = {
  name: 'roster',
  title: 'four nodes that stop and return, spare boards, and an operator who retires nodes',
  setup: {
    isCarried: () => false,
    environment: promptLearners,
    machines: { electorate: electorateMachine },
    nodes: [LEADER],
    inputs: (node) => ({ electorate: { id: node, store: storeOf(node), timing } }),
    startEvents: () => [
      { type: 'replica.restored', index: 1, term: 1, state: base },
      { type: 'replica.configured', voters: base.voters, index: 1 },
      ...PEERS.map((peer) => start(peer)),
      { type: 'election.elected', leader: LEADER, term: 1 },
    ],
    time: { timedMachines: ['electorate'], advances: [1], latenessMax: 0 },
  },
  bounds: { crashes: 0, drops: 0, duplicates: 0, timeouts: 0, beats: 0, requests: 5, letters: 0 },
  counts: { states: 20_659, transitions: 69_694, depth: 11 },
  limits: [
    'only the leader is modelled, and it stays the leader; all members are upgraded',
    'each stop, start, command and voter change counts as a request; ticks are unbounded',
  ],
  requests: listRequests,
  abstractLog: noLog,
  stepProperties: [intersectionStays, retiredStayOut, votersStay],
  // With one node, the analysis of local states would already explore the whole state space.
  reachabilityStepsMax: 0,
  summary: () => null,
  sometimes: {
    'an intersection is retired': ({ after }) => !descriptionOf(electorateOf(after).state, 'x'),
    'a spare board becomes a voter': ({ after }) =>
      electorateOf(after).voters.some(({ store }) => store === 'spare'),
    'a node without a store gives up one of three votes': (transition) => {
      const removal = findRemoval(transition);
      return removal?.removed.node === STORELESS && removal.rest.length === 2;
    },
    'a retired leader hands over': ({ events }) =>
      events.some(({ type }) => type === 'replica.drained'),
  },
};
