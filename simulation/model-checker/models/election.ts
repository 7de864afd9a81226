/**
 * Models of leader election. Each node runs the real election machine and the real failure
 * detector. The nodes' logs differ, so that the up-to-date check affects the votes. The logs do not
 * grow.
 */

import { electionMachine } from '../../../machines/cluster/consensus/election.ts';
import {
  type Context as Detector,
  detectorMachine,
} from '../../../machines/cluster/membership/detector.ts';
import { CHECK_TIMER_ID } from '../../../machines/cluster/membership/monitor-assignment.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { Disk } from '../disk-model.ts';
import { recover } from '../disk-model.ts';
import type { Bounds } from '../fault-budget.ts';
import type { Model, StateSpaceSize } from '../model.ts';
import { type NodeSetup, type NodeView, storeOf, type Transition } from '../node-model.ts';
import {
  electionOf,
  leadersAreReported,
  leadersStepDownOnHigherTerm,
  votesAreUpToDate,
} from './protocol-rules.ts';
import { votesArePersisted, votesAreStable } from './step-properties.ts';

export const CLUSTER_ID = 'g';
const timing = lan();

export const votersOf = (nodes: readonly string[]): Voter[] =>
  nodes.map((node) => ({ node, store: storeOf(node) }));

export const createNodeInput = (node: string) => ({ id: node, store: storeOf(node), timing });

/** The initial term of all nodes. Their logs contain entries of this term. */
const FIRST_TERM = 1;

/**
 * Returns the index and term of a node's last log entry. The last node in the list has one entry
 * fewer than the other nodes.
 */
const logEndOf = (node: string, nodes: readonly string[]): { index: number; term: number } =>
  node === nodes.at(-1) ? { index: 1, term: FIRST_TERM } : { index: 2, term: FIRST_TERM };

const createStartEvents = (node: string, nodes: readonly string[]): Emitted[] => {
  const { index, term } = logEndOf(node, nodes);
  return [
    { type: 'genesis.formed', group: CLUSTER_ID },
    { type: 'replica.appended', index, term, matched: 0, commit: 0 },
    { type: 'replica.configured', voters: votersOf(nodes), index: 0 },
  ];
};

const createSetup = (nodes: readonly string[]): NodeSetup => ({
  machines: { detector: detectorMachine, election: electionMachine },
  nodes,
  inputs: (node, disk) => ({
    detector: createNodeInput(node),
    election: { ...createNodeInput(node), stored: recover(disk).vote },
  }),
  startEvents: (node) => createStartEvents(node, nodes),
  // The model omits follower heartbeats. They only tell the leader that it still has a quorum, and
  // in an untimed model the leader may assume that at any time.
  isCarried: ({ message }, from) => message.type !== 'detector.beat' || message.leader === from,
});

/**
 * Returns true if a node's term is at most `termMax` and the node has not started a pre-vote for a
 * later term.
 */
export const isWithinTermLimit = (view: NodeView, termMax: number): boolean => {
  const term = electionOf(view)?.term ?? 0;
  return term < termMax || (term === termMax && view.stateOf('election') !== 'prospective');
};

const electsLeader = ({ events, after }: Transition) =>
  events.some((event) => event.type === 'election.elected' && event.leader === after.local.node);

const sends = (transition: Transition, type: string) =>
  transition.envelopes.some(({ message }) => message.type === type);

const summary = (view: NodeView) => ({
  leads: view.stateOf('election') === 'leader' ? (electionOf(view)?.term ?? 0) : 0,
});

const sometimes: Model['sometimes'] = {
  'a leader is elected': electsLeader,
  'a pre-vote is rejected': ({ envelopes }) =>
    envelopes.some(({ message }) => message.type === 'election.lean' && !message.granted),
  'a vote request is rejected': ({ envelopes }) =>
    envelopes.some(({ message }) => message.type === 'election.vote' && !message.granted),
  'a leader steps down': ({ before, after }) =>
    before.stateOf('election') === 'leader' && after.stateOf('election').startsWith('follower'),
  'a node restores its vote after a restart': ({ stimulus, after }) =>
    stimulus.kind === 'start' && electionOf(after)?.votedFor !== null,
  'a crash loses a vote that is not yet persisted': ({ stimulus, before }) =>
    stimulus.kind === 'crash' && stimulus.durable < before.local.writes.length,
  'a vote request is sent': (transition) => sends(transition, 'election.claim'),
};

/** Reachability properties that require elections in two successive terms. */
const sometimesInSecondTerm: Model['sometimes'] = {
  'a leader is elected in a second new term': (transition) =>
    electsLeader(transition) && (electionOf(transition.after)?.term ?? 0) > FIRST_TERM + 1,
};

interface Options {
  readonly name: string;
  readonly title: string;
  readonly nodes: readonly string[];
  readonly termMax: number;
  readonly bounds: Bounds;
  readonly counts?: StateSpaceSize;
}

export const electionModel = ({ nodes, termMax, ...rest }: Options): Model => ({
  ...rest,
  setup: createSetup(nodes),
  limits: [
    `terms ${FIRST_TERM + 1} to ${termMax}, with no pre-votes for later terms`,
    'only leaders send heartbeats',
  ],
  disks: (): Disk => ({ vote: { term: FIRST_TERM, votedFor: null } }),
  isWithinBounds: (view) => isWithinTermLimit(view, termMax),
  stepProperties: [
    votesArePersisted,
    votesAreStable,
    votesAreUpToDate,
    leadersStepDownOnHigherTerm,
    leadersAreReported,
  ],
  summary,
  sometimes: { ...sometimes, ...(termMax > FIRST_TERM + 1 && sometimesInSecondTerm) },
});

/**
 * Elections after a restore. Node a has led term 2 with the vote of b, and both had a committed entry
 * of that term, which c lacks. Then b got an older backup, and the store of a was copied intact.
 */
export const restoredElectionModel = (options: Omit<Options, 'nodes'>): Model => {
  const nodes = ['a', 'b', 'c'];
  const model = electionModel({ ...options, nodes });
  const lostTerm = FIRST_TERM + 1;
  const termOf = (node: string) => (node === 'a' ? lostTerm : FIRST_TERM);
  const leadersAreComplete = (transition: Transition) => {
    const { node } = transition.after.local;
    const isIncomplete = electsLeader(transition) && node !== 'a';
    return isIncomplete ? `${node} is elected without a committed entry` : undefined;
  };
  return {
    ...model,
    setup: {
      ...model.setup,
      inputs: (node, disk) => ({
        detector: createNodeInput(node),
        election: { ...createNodeInput(node), stored: recover(disk).vote, isCopy: node !== 'c' },
      }),
      startEvents: (node, disk) =>
        model.setup
          .startEvents(node, disk)
          .map((event) =>
            event.type === 'replica.appended'
              ? { ...event, index: termOf(node), term: termOf(node) }
              : event,
          ),
    },
    limits: [...model.limits, 'the stores of a and b are copies, and that of b is outdated'],
    disks: (node) => ({ vote: { term: termOf(node), votedFor: node === 'a' ? node : null } }),
    stepProperties: [...model.stepProperties, leadersAreComplete],
    sometimes: {
      'a leader is elected': electsLeader,
      'a majority with a copy has granted a pre-vote, and does not suffice': ({ after }) =>
        after.stateOf('election') === 'prospective' && electionOf(after)?.granted.length === 2,
    },
  };
};

/**
 * Raft needs a follower to monitor its leader, and to send it heartbeats for the quorum check. Any
 * other node must monitor and address all its peers, because no leader does that for it.
 */
const heartbeatsFollowLeader = ({ after }: Transition): string | undefined => {
  const detector = after.contextOf('detector') as Detector | undefined;
  if (!detector) return undefined;
  const { node } = after.local;
  const leader = electionOf(after)?.leader ?? node;
  const needed = detector.ring
    .map(({ id }) => id)
    .filter((id) => id !== node && (leader === node || id === leader));
  const neglected = needed.find(
    (peer) =>
      detector.peers[peer]?.purpose !== 'duty' || detector.monitors?.includes(peer) === false,
  );
  return neglected && `${node} exchanges no heartbeats with ${neglected}`;
};

const hasFollowerTopology = (view: NodeView): boolean =>
  Array.isArray((view.contextOf('detector') as Detector | undefined)?.monitors);

/** Elections on a network without multicast, where the leader determines who monitors whom. */
export const starElectionModel = (options: Options): Model => {
  const model = electionModel(options);
  const { setup } = model;
  const join = (peer: string): Emitted => ({
    type: 'membership.joined',
    peer,
    peerIncarnation: 1,
    store: storeOf(peer),
    host: peer,
    port: 1,
  });
  return {
    ...model,
    setup: {
      ...setup,
      startEvents: (node, disk) => [
        { type: 'wire.opened', host: node, port: 1, isUnicast: true },
        ...options.nodes.filter((peer) => peer !== node).map(join),
        ...setup.startEvents(node, disk),
      ],
      isCarried: ({ message }, from) =>
        message.type === 'detector.beat'
          ? message.leader === from
          : message.type !== 'detector.probe',
    },
    limits: [...model.limits, 'no peer is probed or declared failed'],
    mayFireClockTimer: (_, timerId) => timerId !== CHECK_TIMER_ID,
    stepProperties: [...model.stepProperties, heartbeatsFollowLeader],
    sometimes: {
      ...model.sometimes,
      'a follower joins a star': ({ after }) => hasFollowerTopology(after),
      'a follower returns to a mesh': ({ before, after }) =>
        hasFollowerTopology(before) && after.local.isUp && !hasFollowerTopology(after),
    },
  };
};
