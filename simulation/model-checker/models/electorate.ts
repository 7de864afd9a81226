/**
 * Timed model of the electorate machine, which manages the set of voters. A leader starts with five
 * voters. Its peers fail and recover at any time, and the leader removes or promotes a peer once
 * its status has been stable for `settleMs`.
 *
 * The replica is omitted: a voter change that the leader requests may take effect at any time, or
 * never. The untimed models check that such changes happen one at a time and preserve committed
 * entries.
 */

import { valueAt } from '../../../machines/collections/immutable-map.ts';
import {
  type Context,
  decideNextChange,
  electorateMachine,
} from '../../../machines/consensus/electorate.ts';
import type { Emitted } from '../../../protocol/cluster/event.ts';
import type { Command, State, Voter } from '../../../protocol/cluster/log-commands.ts';
import { lan } from '../../../protocol/district/timing.ts';
import type { Bounds, Model, StateSpaceSize, Transition } from '../model.ts';
import { type NodeView, storeOf } from '../node-model.ts';
import { votersOf } from './election.ts';

const LEADER = 'a';
const timing = { ...lan(), settleMs: 2, retryMs: 1 };
const LATENESS_MAX = 1;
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
    if (next.length < VOTERS_MIN) return `only ${next.length} voters would be left`;
    const isSpare = aliveCount === next.length;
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

interface Options {
  readonly name: string;
  readonly title: string;
  readonly members: readonly string[];
  /** Members that may fail and recover. All other members stay up. */
  readonly unstable: readonly string[];
  readonly bounds: Bounds;
  readonly counts?: StateSpaceSize;
}

export const electorateModel = ({ members, unstable, ...rest }: Options): Model => {
  const state: State = {
    voters: votersOf(members),
    members: members.map((node) => ({ node, store: storeOf(node), links: [] })),
  };
  const peers = members.filter((node) => node !== LEADER);
  return {
    ...rest,
    setup: {
      machines: { electorate: electorateMachine },
      nodes: [LEADER],
      inputs: (node) => ({ electorate: { id: node, store: storeOf(node), timing } }),
      startEvents: () => [
        { type: 'replica.restored', index: 1, term: 1, state },
        { type: 'replica.configured', voters: state.voters, index: 1 },
        ...peers.map(joinEvent),
        { type: 'election.elected', leader: LEADER, term: 1 },
      ],
      time: { timedMachines: ['electorate'], advances: [1], latenessMax: LATENESS_MAX },
    },
    limits: [
      `a voter's status is stable after ${timing.settleMs} time units; the check interval is ${timing.retryMs}`,
      `timer lateness is at most ${LATENESS_MAX} unless the node is stalled; ticks are unbounded`,
      `only ${unstable.join(', ')} fail and recover; each failure or recovery counts as a request`,
      'only the leader is modelled, so no messages are lost or duplicated',
    ],
    requests: (view) => {
      const context = electorateOf(view);
      const change = decideNextChange(context, 0);
      const statusEvents = unstable.map((peer) =>
        valueAt(context.peers, peer)?.status === 'here' ? failureEvent(peer) : joinEvent(peer),
      );
      return change?.kind === 'voters.change'
        ? [...statusEvents, { type: 'replica.configured', voters: change.voters, index: 2 }]
        : statusEvents;
    },
    stepProperties: [changesAreSafe],
    // Disable the state-space reductions. This model has only one node, so analysing that node's
    // states would already explore the whole state space.
    reachabilityStepsMax: 0,
    summary: () => null,
    sometimes: {
      'a failed voter is removed': (transition) => {
        const context = electorateOf(transition.after);
        const next = findVoterChange(transition);
        return (
          next !== undefined &&
          without(context.voters, next).some((voter) => !isAlive(context, voter))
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
    },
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
  counts: { states: 51_580, transitions: 201_975, depth: 21 },
});
