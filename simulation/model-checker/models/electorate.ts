/**
 * Timed models of the electorate machine, which manages the set of voters. The leader's peers fail
 * and recover at any time, and it removes or promotes a peer once its status has been stable for
 * `settleMs`. In `promotion`, a probed learner may stay silent, or respond without the committed
 * entries. `electorate-durable` has the policy of a replicated actor, and the others that of a district.
 *
 * The replica is omitted: a voter change that the leader requests may take effect at any time, or
 * never. The untimed models check that such changes happen one at a time and preserve committed
 * entries.
 */

import {
  type Context,
  decideNextChange,
  electorateMachine,
} from '../../../machines/cluster/consensus/electorate.ts';
import { createDurableVoters, type VoterPolicy } from '../../../machines/cluster/voter-policy.ts';
import { valueAt } from '../../../machines/collections/immutable-map.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { BusEvent, Emitted } from '../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Bounds } from '../fault-budget.ts';
import type { Model, StateSpaceSize } from '../model.ts';
import { type Environment, type NodeView, storeOf, type Transition } from '../node-model.ts';
import { votersOf } from './election.ts';

const LEADER = 'a';
const timing = { ...lan(), settleMs: 2, retryMs: 1 };
const LATENESS_MAX = 1;
const COMMIT_INDEX = 1;
/**
 * The minimum number of voters. The leader never removes a failed voter if fewer than this would
 * remain.
 */
const VOTERS_MIN = 3;

const electorateOf = (view: NodeView) => view.contextOf('electorate') as Context;

const joinEvent = (peer: string): Emitted => ({
  type: 'membership.joined',
  peer,
  peerIncarnation: 1,
  store: storeOf(peer),
  host: '127.0.0.1',
  port: 6000,
});
const failureEvent = (peer: string): Emitted => ({
  type: 'membership.left',
  peer,
  how: 'failed',
  reason: 'it is unresponsive',
});

const probeResponse = (from: string, index: number): BusEvent => ({
  type: 'detector.alive',
  from,
  group: '',
  incarnation: 1,
  index,
  bytes: 0,
  at: 0,
});

/** Learners that respond to a probe at once, and have every entry. */
export const promptLearners: Environment = {
  receives: ['wire.send'],
  initial: null,
  handle: (environment, event) => ({
    environment,
    emits:
      event.type === 'wire.send' && typeof event.to === 'string'
        ? [probeResponse(event.to, Number.MAX_SAFE_INTEGER)]
        : [],
  }),
  advance: (environment) => environment,
};

const isAlive = ({ peers, id }: Context, { node }: Voter): boolean =>
  node === id || valueAt(peers, node)?.status === 'here';

/**
 * Returns true if a voter has been continuously up or continuously down for `settleMs`. Implemented
 * independently of the machine, because the machine's logic is under test.
 */
const hasSettled = ({ peers, electedAt, id }: Context, { node }: Voter): boolean =>
  node === id || (valueAt(peers, node)?.sinceAt ?? electedAt) <= -timing.settleMs;

const findVoterChange = ({ events }: Transition): readonly Voter[] | undefined =>
  events
    .map((event) => (event.type === 'replica.request' ? event.command : undefined))
    .flatMap((command?: Command) => (command?.kind === 'voters.change' ? [command.voters] : []))[0];

const without = (some: readonly Voter[], others: readonly Voter[]) =>
  some.filter(({ node }) => !others.some((other) => other.node === node));

/** Checks the safety conditions that every voter change must satisfy. */
const changesAreSafe = (transition: Transition): string | undefined => {
  const next = findVoterChange(transition);
  if (!next) return undefined;
  const context = electorateOf(transition.after);
  const countAlive = (voters: readonly Voter[]) =>
    voters.filter((voter) => isAlive(context, voter)).length;
  const aliveCount = countAlive(next);
  // If a majority of the voters is already down, nothing can be committed, so a voter change cannot
  // reduce availability further.
  const couldCommit = countAlive(context.voters) * 2 > context.voters.length;
  if (couldCommit && aliveCount * 2 <= next.length)
    return `only ${aliveCount} of ${next.length} voters would be alive`;
  for (const voter of without(context.voters, next)) {
    const isSpare = aliveCount === next.length;
    if (next.length < Math.min(VOTERS_MIN, context.voters.length - Number(isAlive(context, voter))))
      return `only ${next.length} voters would be left`;
    if (isAlive(context, voter) && !isSpare)
      return `${voter.node} is removed from the voters although it is alive`;
    if (!isAlive(context, voter) && !hasSettled(context, voter)) {
      return `${voter.node} is removed from the voters before it has been down for settleMs`;
    }
  }
  const premature = without(next, context.voters).find(
    (voter) => !isAlive(context, voter) || !hasSettled(context, voter),
  );
  return premature && `${premature.node} is promoted to voter before it has been up for settleMs`;
};

/** The floor of a replicated actor that expects five members, stated independently of its policy. */
const DURABLE_VOTERS = 5;

const votersKeepTheirFloor = (transition: Transition): string | undefined => {
  const count = findVoterChange(transition)?.length ?? DURABLE_VOTERS;
  return count < DURABLE_VOTERS ? `the voters shrink to ${count} of ${DURABLE_VOTERS}` : undefined;
};

const findPromotion = (transition: Transition): string | undefined => {
  const next = findVoterChange(transition);
  return next && without(next, electorateOf(transition.after).voters)[0]?.node;
};

const findResponse = ({ events }: Transition) =>
  events.find((event) => event.type === 'detector.alive');

/** Returns the stable learners that have been live for longer than `peer`. */
const listSeniors = (context: Context, peer: string): string[] => {
  const sinceOf = (node: string) => valueAt(context.peers, node)?.sinceAt ?? 0;
  return without(context.state.members, context.voters)
    .filter((one) => isAlive(context, one) && sinceOf(one.node) < sinceOf(peer))
    .map(({ node }) => node);
};

/** Section 4.2.1 of Ongaro's dissertation. */
const promotionsAreEarned = (transition: Transition): string | undefined => {
  const promoted = findPromotion(transition);
  if (promoted === undefined) return undefined;
  const response = findResponse(transition);
  if (response?.from !== promoted) return `${promoted} is promoted without a response`;
  if ((response.index ?? 0) < COMMIT_INDEX)
    return `${promoted} is promoted before it has caught up`;
  const context = electorateOf(transition.after);
  const senior = listSeniors(context, promoted).find((node) => !valueAt(context.probes, node));
  return senior && `${promoted} is promoted before ${senior}, which has been live for longer`;
};

const removalsOccur: Model['sometimes'] = {
  'a failed voter is removed': (transition) => {
    const context = electorateOf(transition.after);
    const next = findVoterChange(transition);
    return (
      next !== undefined && without(context.voters, next).some((voter) => !isAlive(context, voter))
    );
  },
  'a learner is promoted': (transition) => {
    const next = findVoterChange(transition);
    return next !== undefined && next.length > electorateOf(transition.after).voters.length;
  },
  'a failed voter is retained until settleMs has elapsed': (transition) =>
    transition.stimulus.kind === 'ring' &&
    findVoterChange(transition) === undefined &&
    electorateOf(transition.after).voters.some(
      (voter) => !isAlive(electorateOf(transition.after), voter),
    ),
};

interface Options {
  readonly name: string;
  readonly title: string;
  readonly members: readonly string[];
  /** The initial voters. Defaults to all members. */
  readonly voters?: readonly string[];
  /** Members that may fail and recover. All other members stay up. */
  readonly unstable: readonly string[];
  readonly bounds: Bounds;
  readonly counts?: StateSpaceSize;
  readonly sometimes?: Model['sometimes'];
  /** If true, a probed learner may stay silent or lack entries. */
  readonly hasSlowLearners?: boolean;
  readonly voterPolicy?: VoterPolicy;
  readonly furtherProperties?: Model['stepProperties'];
}

export const electorateModel = ({
  members,
  voters = members,
  unstable,
  hasSlowLearners,
  voterPolicy,
  furtherProperties = [],
  ...rest
}: Options): Model => {
  const state: State = {
    voters: votersOf(voters),
    members: members.map((node) => ({ node, store: storeOf(node), links: [] })),
  };
  const peers = members.filter((node) => node !== LEADER);
  return {
    sometimes: removalsOccur,
    ...rest,
    setup: {
      isCarried: () => false,
      ...(!hasSlowLearners && { environment: promptLearners }),
      machines: { electorate: electorateMachine },
      nodes: [LEADER],
      inputs: (node) => ({
        electorate: { id: node, store: storeOf(node), timing, ...(voterPolicy && { voterPolicy }) },
      }),
      startEvents: () => [
        { type: 'replica.restored', index: COMMIT_INDEX, term: 1, state },
        { type: 'replica.configured', voters: state.voters, index: 1 },
        ...peers.map(joinEvent),
        { type: 'election.elected', leader: LEADER, term: 1 },
      ],
      time: { timedMachines: ['electorate'], advances: [1], latenessMax: LATENESS_MAX },
    },
    limits: [
      `a voter's status is stable after ${timing.settleMs} time units; the check interval is ${timing.retryMs}`,
      `timer lateness is at most ${LATENESS_MAX} unless the node is stalled; ticks are unbounded`,
      `only ${unstable.join(', ')} fail and recover; each failure, recovery or response to a probe counts as a request`,
      'only the leader is modelled, so no messages are lost or duplicated',
    ],
    requests: (view) => {
      const context = electorateOf(view);
      const change = decideNextChange(context, 0);
      const statusEvents = unstable.map((peer) =>
        valueAt(context.peers, peer)?.status === 'here' ? failureEvent(peer) : joinEvent(peer),
      );
      const responses = context.probes.flatMap(([peer]) =>
        [COMMIT_INDEX - 1, COMMIT_INDEX].map((index) => probeResponse(peer, index)),
      );
      const events = [...statusEvents, ...responses];
      return change?.kind === 'voters.change'
        ? [...events, { type: 'replica.configured', voters: change.voters, index: 2 }]
        : events;
    },
    stepProperties: [changesAreSafe, promotionsAreEarned, ...furtherProperties],
    // Disable the state-space reductions. This model has only one node, so analysing that node's
    // states would already explore the whole state space.
    reachabilityStepsMax: 0,
    summary: () => null,
  };
};

export const electorate = electorateModel({
  name: 'electorate',
  title: 'timed model of a leader and five voters that fail and recover',
  members: ['a', 'b', 'c', 'd', 'e'],
  unstable: ['b', 'c', 'd'],
  bounds: {
    crashes: 1,
    drops: 0,
    duplicates: 0,
    timeouts: 0,
    beats: 0,
    requests: 8,
    letters: 0,
    stalls: 1,
  },
  counts: { states: 74_272, transitions: 283_524, depth: 21 },
});

export const durableElectorate = electorateModel({
  name: 'electorate-durable',
  title: 'timed model of a replicated actor with five voters and a learner that fail and recover',
  members: ['a', 'b', 'c', 'd', 'e', 'f'],
  voters: ['a', 'b', 'c', 'd', 'e'],
  unstable: ['b', 'c', 'f'],
  voterPolicy: createDurableVoters(DURABLE_VOTERS),
  furtherProperties: [votersKeepTheirFloor],
  bounds: { crashes: 0, drops: 0, duplicates: 0, timeouts: 0, beats: 0, requests: 7, letters: 0 },
  counts: { states: 3_755, transitions: 13_520, depth: 15 },
  sometimes: {
    ...removalsOccur,
    'one of two failed voters is replaced': (transition) => {
      const context = electorateOf(transition.after);
      const next = findVoterChange(transition) ?? [];
      return next.length < context.voters.length && next.some((one) => !isAlive(context, one));
    },
  },
});

export const promotion = electorateModel({
  name: 'promotion',
  title: 'timed model of a sole voter and three learners that fail, lag or stay silent',
  members: ['a', 'b', 'c', 'd'],
  voters: ['a'],
  unstable: ['b', 'c'],
  hasSlowLearners: true,
  bounds: { crashes: 0, drops: 0, duplicates: 0, timeouts: 0, beats: 0, requests: 5, letters: 0 },
  counts: { states: 17_148, transitions: 56_466, depth: 24 },
  sometimes: {
    'a learner that has been live for longer goes first': (transition) =>
      findPromotion(transition) === 'c' &&
      listSeniors(electorateOf(transition.after), 'b').includes('c') &&
      isAlive(electorateOf(transition.after), { node: 'b', store: storeOf('b') }),
    'a silent learner is passed over': (transition) => {
      const promoted = findPromotion(transition);
      return !!promoted && listSeniors(electorateOf(transition.after), promoted).length > 0;
    },
    'a learner responds before it has caught up': (transition) =>
      findResponse(transition)?.index === COMMIT_INDEX - 1,
  },
});
