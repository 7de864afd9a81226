/**
 * All models, in the order in which `greenwave check` runs them. Each model declares its bounds
 * and, in `counts`, the size of its complete state space. A change that adds or removes behaviour
 * in a machine is therefore detected even if it violates no property.
 */

import type { Model } from '../model.ts';
import { changeover } from './changeover.ts';
import { electionModel, restoredElectionModel, starElectionModel } from './election.ts';
import { durableElectorate, electorate, promotion } from './electorate.ts';
import { genesisModel } from './genesis.ts';
import { incidents } from './incidents.ts';
import { lease } from './lease.ts';
import { merge, mergeOfThree, mergeRestarted } from './merge.ts';
import { admitRequest, replicaModel } from './replica.ts';
import { rightsModel } from './rights.ts';
import { startupLockedOut } from './roll-call.ts';
import { roster } from './roster.ts';
import {
  startupDamaged,
  startupEmpty,
  startupIntact,
  startupOutdated,
  startupReal,
} from './startup.ts';
import { votersModel } from './voters.ts';

const threeNodes = ['a', 'b', 'c'];

/** Checks the election of a leader for one new term, while any node may crash. */
const election = electionModel({
  name: 'election',
  title: 'three nodes, one new term',
  nodes: threeNodes,
  termMax: 2,
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 1,
    timeouts: 3,
    beats: 0,
    requests: 0,
    letters: 4,
  },
  counts: { states: 235_892, transitions: 1_411_399, depth: 20 },
});

/**
 * Checks two successive leader elections. The model's bounds must allow either two successive
 * candidates, or one candidate whose leader timeout expires twice.
 */
const elections = electionModel({
  name: 'elections',
  title: 'three nodes, two new terms',
  nodes: threeNodes,
  termMax: 3,
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 1,
    timeouts: 3,
    beats: 0,
    requests: 0,
    letters: 4,
  },
  counts: { states: 3_562_298, transitions: 20_069_305, depth: 31 },
});

/**
 * A five-node cluster tolerates two failures. Two of its majorities may have just one node in
 * common.
 */
const electionOfFive = electionModel({
  name: 'election-of-five',
  title: 'five nodes, one new term',
  nodes: ['a', 'b', 'c', 'd', 'e'],
  termMax: 2,
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 1,
    timeouts: 2,
    beats: 0,
    requests: 0,
    letters: 4,
  },
  counts: { states: 2_378_198, transitions: 13_119_288, depth: 31 },
});

/** Checks that the heartbeats follow the leader on a network without multicast. */
const electionInStar = starElectionModel({
  name: 'election-in-star',
  title: 'three nodes with seed peers, one new term',
  nodes: threeNodes,
  termMax: 2,
  bounds: election.bounds,
  counts: { states: 235_892, transitions: 1_411_399, depth: 20 },
});

/** Checks that the vote of a restored store elects no leader that lacks a committed entry. */
const electionRestored = restoredElectionModel({
  name: 'election-restored',
  title: 'three nodes of a replicated actor, one of them with a restored backup',
  termMax: 3,
  bounds: { crashes: 1, drops: 0, duplicates: 0, timeouts: 3, beats: 0, requests: 0, letters: 4 },
  counts: { states: 18_033, transitions: 67_693, depth: 21 },
});

/**
 * Checks a leader change with two client entries. The first entry is committed but not replicated
 * to every node, and the second is in flight.
 */
const replica = replicaModel({
  name: 'replica',
  title: 'three nodes, two entries, one leader change',
  nodes: threeNodes,
  termMax: 2,
  entriesMax: 4,
  writesMax: 2,
  candidates: ['b'],
  initSteps: [
    { node: 'a', fires: 'place' },
    { delays: 'replica.prepare', to: 'c' },
    { node: 'a', asks: admitRequest('x') },
    { node: 'a', begins: admitRequest('y') },
  ],
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 1,
    timeouts: 2,
    beats: 0,
    requests: 0,
    letters: 5,
  },
  counts: { states: 4_767_634, transitions: 29_934_515, depth: 37 },
});

/** Checks two leaders in different terms, each of which removes a voter. */
const voters = votersModel({
  name: 'voters',
  title: 'four voters, two leaders that each remove a voter',
  candidates: ['a'],
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 1,
    timeouts: 2,
    beats: 0,
    requests: 1,
    letters: 4,
  },
  counts: { states: 1_792_115, transitions: 9_890_187, depth: 37 },
});

/** The first leader promotes a learner to voter, and the second leader removes a voter. */
const votersAdded = votersModel({
  name: 'voters-added',
  title: 'four voters, one leader that promotes a learner and another that removes a voter',
  candidates: ['a'],
  promotesLearner: true,
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 1,
    timeouts: 2,
    beats: 0,
    requests: 1,
    letters: 4,
  },
  counts: { states: 1_273_156, transitions: 7_473_717, depth: 44 },
});

/**
 * Checks that a later Paxos ballot for the cluster bootstrap adopts the value that an earlier
 * ballot may have chosen.
 */
const genesis = genesisModel({
  name: 'genesis',
  title: 'cluster bootstrap with three nodes and three ballots',
  nodes: threeNodes,
  rounds: { a: 1, b: 2 },
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 1,
    timeouts: 3,
    beats: 0,
    requests: 0,
    letters: 4,
  },
  counts: { states: 3_226_197, transitions: 15_086_138, depth: 46 },
});

/**
 * Checks a leader change after which the new leader continues to schedule green intervals, using
 * its own clock.
 */
const rights = rightsModel({
  name: 'rights',
  title: 'two nodes at one intersection, clock drift, one leader change',
  termMax: 2,
  entriesMax: 4,
  candidates: ['b'],
  gains: [1900, 2100],
  timeSyncMs: 40_000,
  maxGreenS: 2,
  called: 'north',
  bounds: {
    crashes: 0,
    drops: 1,
    duplicates: 1,
    timeouts: 1,
    beats: 0,
    requests: 0,
    letters: 2,
    stalls: 1,
    ticks: 5,
  },
  counts: { states: 1_159_755, transitions: 3_187_034, depth: 31 },
});

/** Either node may crash at any time, and either may be the leader afterwards. */
const rightsRestarted = rightsModel({
  name: 'rights-restarted',
  title: 'two nodes at one intersection, a crash of either node, one leader change',
  termMax: 2,
  entriesMax: 5,
  candidates: ['b'],
  gains: [2100],
  timeSyncMs: 40_000,
  maxGreenS: 2,
  called: 'north',
  bounds: {
    crashes: 1,
    drops: 1,
    duplicates: 0,
    timeouts: 1,
    beats: 0,
    requests: 0,
    letters: 2,
    stalls: 0,
    ticks: 5,
  },
  counts: { states: 600_002, transitions: 1_895_306, depth: 38 },
});

/** Checks the case in which a node releases its right-of-way lease early, crashes and restarts. */
const rightsCalled = rightsModel({
  name: 'rights-called',
  title: 'two nodes at one intersection, one preemption, one crash',
  termMax: 1,
  entriesMax: 5,
  candidates: [],
  gains: [2100],
  timeSyncMs: 20_000,
  maxGreenS: 5,
  called: 'west',
  bounds: {
    crashes: 1,
    drops: 0,
    duplicates: 0,
    timeouts: 0,
    beats: 0,
    requests: 1,
    letters: 2,
    stalls: 0,
    ticks: 4,
  },
  counts: { states: 530_622, transitions: 1_633_555, depth: 43 },
});

/**
 * Checks a protected turn that becomes permissive when the other node's signal group turns green.
 */
const rightsTurned = rightsModel({
  name: 'rights-turned',
  title:
    'two nodes at one intersection, a protected turn that becomes permissive, one leader change',
  termMax: 2,
  entriesMax: 4,
  candidates: ['b'],
  gains: [1900, 2100],
  timeSyncMs: 40_000,
  maxGreenS: 2,
  turns: true,
  called: 'north',
  bounds: {
    crashes: 0,
    drops: 1,
    duplicates: 1,
    timeouts: 1,
    beats: 0,
    requests: 0,
    letters: 2,
    stalls: 1,
    ticks: 5,
  },
  counts: { states: 1_185_878, transitions: 3_258_344, depth: 31 },
});

/** Checks an entry of the intergreen matrix that exceeds the amber and the red clearance. */
const rightsIntergreen = rightsModel({
  name: 'rights-intergreen',
  title: 'two nodes at one intersection, an intergreen matrix, clock drift',
  termMax: 1,
  entriesMax: 3,
  candidates: [],
  gains: [1900, 2100],
  timeSyncMs: 40_000,
  maxGreenS: 1,
  gapS: 2,
  called: 'north',
  bounds: {
    crashes: 0,
    drops: 1,
    duplicates: 0,
    timeouts: 0,
    beats: 0,
    requests: 0,
    letters: 2,
    stalls: 1,
    ticks: 6,
  },
  counts: { states: 28_087, transitions: 59_691, depth: 27 },
});

/** Checks an operator override to flashing amber, followed by a return to normal operation. */
const rightsOrdered = rightsModel({
  name: 'rights-ordered',
  title: 'two nodes at one intersection, an operator override to flashing amber and back',
  termMax: 1,
  entriesMax: 7,
  candidates: [],
  gains: [2100],
  timeSyncMs: 20_000,
  maxGreenS: 2,
  called: 'west',
  orders: 'given',
  bounds: {
    crashes: 0,
    drops: 0,
    duplicates: 0,
    timeouts: 0,
    beats: 0,
    requests: 2,
    letters: 2,
    stalls: 0,
    ticks: 5,
  },
  counts: { states: 666_268, transitions: 2_448_538, depth: 46 },
});

/**
 * Checks the case in which an operator override to flashing amber ends, and one node learns of this
 * later than the other.
 */
const rightsResumed = rightsModel({
  name: 'rights-resumed',
  title: 'two nodes at one intersection, return from flashing amber to normal operation',
  termMax: 1,
  entriesMax: 3,
  candidates: [],
  gains: [2100],
  timeSyncMs: 20_000,
  maxGreenS: 2,
  called: 'west',
  orders: 'standing',
  bounds: {
    crashes: 0,
    drops: 0,
    duplicates: 0,
    timeouts: 0,
    beats: 0,
    requests: 1,
    letters: 1,
    stalls: 3,
    ticks: 5,
  },
  counts: { states: 932_535, transitions: 2_945_689, depth: 35 },
});

export const models: readonly Model[] = [
  election,
  elections,
  electionOfFive,
  electionInStar,
  electionRestored,
  replica,
  voters,
  votersAdded,
  genesis,
  merge,
  mergeRestarted,
  mergeOfThree,
  incidents,
  lease,
  electorate,
  durableElectorate,
  promotion,
  roster,
  rights,
  rightsRestarted,
  rightsCalled,
  rightsTurned,
  rightsIntergreen,
  rightsOrdered,
  rightsResumed,
  changeover,
  startupEmpty,
  startupDamaged,
  startupReal,
  startupOutdated,
  startupIntact,
  startupLockedOut,
];
