/**
 * Defines the model-checking runs that must detect injected bugs. Each run is small and uses a copy
 * of the source. It starts with a fixed series of events that brings the nodes into the state in
 * which the bug has an effect.
 */

import { logKey } from '../../../machines/cluster/consensus/log.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import type { Bounds } from '../../../simulation/model-checker/fault-budget.ts';
import type { Model } from '../../../simulation/model-checker/model.ts';
import type * as All from '../../../simulation/model-checker/models/all-models.ts';
import type * as Election from '../../../simulation/model-checker/models/election.ts';
import type * as Electorate from '../../../simulation/model-checker/models/electorate.ts';
import type * as Genesis from '../../../simulation/model-checker/models/genesis.ts';
import type * as Lease from '../../../simulation/model-checker/models/lease.ts';
import type * as Rules from '../../../simulation/model-checker/models/protocol-rules.ts';
import type * as ReplicaModel from '../../../simulation/model-checker/models/replica.ts';
import type * as Rights from '../../../simulation/model-checker/models/rights.ts';
import type * as Voters from '../../../simulation/model-checker/models/voters.ts';
import type { NodeView } from '../../../simulation/model-checker/node-model.ts';

/** The model and rule modules, loaded from a copy of the source. */
export interface CopiedModels {
  readonly all: typeof All;
  readonly election: typeof Election;
  readonly replica: typeof ReplicaModel;
  readonly electorate: typeof Electorate;
  readonly genesis: typeof Genesis;
  readonly lease: typeof Lease;
  readonly rights: typeof Rights;
  readonly rules: typeof Rules;
  readonly voters: typeof Voters;
}

const bounds = (some: Partial<Bounds>): Bounds => ({
  crashes: 0,
  drops: 0,
  duplicates: 0,
  timeouts: 0,
  beats: 0,
  requests: 0,
  letters: 4,
  ...some,
});

interface ElectionOptions {
  readonly nodes?: readonly string[];
  readonly termMax?: number;
  readonly within: Partial<Bounds>;
}

/** Limits pending writes, because a faulty machine may request writes indefinitely. */
const WRITES_MAX = 2;

const three = ['a', 'b', 'c'];

const electionWith = (
  { election, rules }: CopiedModels,
  { nodes = three, termMax = 2, within }: ElectionOptions,
): Model => {
  const model = election.electionModel({
    name: 'sabotaged election',
    title: `${nodes.length} nodes`,
    nodes,
    termMax,
    bounds: bounds(within),
  });
  return {
    ...model,
    reachabilityStepsMax: 0,
    isWithinBounds: (view) =>
      (model.isWithinBounds?.(view) ?? true) && view.local.writes.length <= WRITES_MAX,
    stepProperties: [...model.stepProperties, rules.followersIgnoreVoteRequests],
  };
};

interface ReplicaOptions {
  readonly termMax?: number;
  readonly candidates?: readonly string[];
  readonly within: Partial<Bounds>;
}

/**
 * The part of a replica's state that is needed to check that a majority of nodes has persisted
 * every committed entry.
 */
interface ReplicaSummary {
  readonly log: unknown;
  readonly committed: readonly string[];
  readonly disk: readonly string[];
}

const summariseDurability = (view: NodeView): Omit<ReplicaSummary, 'log'> => {
  const replica = view.contextOf('replica') as Replica | undefined;
  const entries = (replica?.log.entries ?? []).slice(0, replica?.commit ?? 0);
  return {
    committed: entries.map((entry, k) => `${k + 1}@${entry.term}`),
    disk: Array.from({ length: 4 }, (_, k) => view.local.disk[logKey(k + 1)])
      .map((entry, k) => entry && `${k + 1}@${(entry as { term: number }).term}`)
      .filter((text) => text !== undefined) as string[],
  };
};

const isOnMajority = (summaries: readonly unknown[]): string | undefined => {
  const all = summaries as readonly ReplicaSummary[];
  const committed = new Set(all.flatMap((one) => one.committed));
  const lost = [...committed].find(
    (entry) => all.filter(({ disk }) => disk.includes(entry)).length * 2 <= all.length,
  );
  return lost === undefined
    ? undefined
    : `entry ${lost} is committed, but not on a majority of disks`;
};

const replicaWith = (
  { replica, rules }: CopiedModels,
  { termMax = 1, candidates = [], within }: ReplicaOptions,
): Model => {
  const model = replica.replicaModel({
    name: 'sabotaged replica',
    title: 'three nodes',
    nodes: three,
    termMax,
    entriesMax: 3,
    writesMax: WRITES_MAX,
    candidates,
    bounds: bounds(within),
  });
  return {
    ...model,
    reachabilityStepsMax: 0,
    stepProperties: [...model.stepProperties, rules.votersChangeOneByOne],
    summary: (view) => ({ ...(model.summary(view) as object), ...summariseDurability(view) }),
    invariant: (summaries) => replica.logsMatch(summaries) ?? isOnMajority(summaries),
  };
};

const admit: Emitted = {
  type: 'replica.request',
  owner: 'client',
  ticket: 1,
  command: {
    kind: 'district.admit',
    node: 'y',
    store: 'sy',
    links: [],
    features: [...NODE_FEATURES],
  },
};

const changeTo = (...nodes: string[]): Emitted => ({
  type: 'replica.request',
  owner: 'client',
  ticket: 2,
  command: {
    kind: 'voters.change',
    voters: nodes.map((node) => ({ node, store: `store-${node}` })),
  },
});

interface GenesisOptions {
  readonly nodes?: readonly string[];
  readonly rounds?: Readonly<Record<string, number>>;
  readonly within: Partial<Bounds>;
}

const genesisWith = (
  { genesis }: CopiedModels,
  { nodes = three, rounds = { a: 1, b: 2 }, within }: GenesisOptions,
): Model => {
  const model = genesis.genesisModel({
    name: 'sabotaged genesis',
    title: `${nodes.length} nodes`,
    nodes,
    rounds,
    bounds: bounds(within),
  });
  return {
    ...model,
    isWithinBounds: (view) =>
      (model.isWithinBounds?.(view) ?? true) && view.local.writes.length <= WRITES_MAX,
  };
};

interface RightsOptions {
  readonly called?: string;
  readonly gains?: readonly number[];
  readonly maxGreenS?: number;
  readonly turns?: boolean;
  readonly gapS?: number;
  readonly entriesMax?: number;
  readonly within: Partial<Bounds>;
}

/**
 * Creates a right-of-way model with one leader. The model includes a preemption call if its bounds
 * allow any client requests.
 */
const rightsWith = ({ rights }: CopiedModels, { within, ...options }: RightsOptions): Model =>
  rights.rightsModel({
    name: 'sabotaged rights',
    title: 'two nodes at one intersection',
    termMax: 1,
    called: 'north',
    gains: [2100],
    maxGreenS: 2,
    entriesMax: 5,
    candidates: [],
    timeSyncMs: 40_000,
    ...options,
    bounds: bounds({ letters: 2, ticks: 5, ...within }),
  });

export const checks = {
  'rights of way with clock drift': (models: CopiedModels) =>
    rightsWith(models, { gains: [1900, 2100], entriesMax: 3, within: { ticks: 6 } }),

  'a protected turn that becomes permissive': (models: CopiedModels) =>
    rightsWith(models, { turns: true, entriesMax: 3, within: { ticks: 6 } }),

  'an intergreen matrix': (models: CopiedModels) =>
    rightsWith(models, { gapS: 2, maxGreenS: 1, entriesMax: 3, within: { ticks: 6 } }),

  'rights of way released before a crash': (models: CopiedModels) =>
    rightsWith(models, {
      called: 'west',
      maxGreenS: 5,
      entriesMax: 5,
      within: { crashes: 1, requests: 1, ticks: 4 },
    }),

  'an election with a crash': (models: CopiedModels) =>
    electionWith(models, { within: { timeouts: 2, crashes: 1, letters: 3 } }),

  'an election with two nodes': (models: CopiedModels) =>
    electionWith(models, { nodes: ['a', 'b'], within: { timeouts: 2, letters: 3 } }),

  'two elections': (models: CopiedModels) =>
    electionWith(models, { termMax: 3, within: { timeouts: 3, letters: 3 } }),

  'a log that grows during a vote': (models: CopiedModels): Model => {
    const model = electionWith(models, { within: { timeouts: 1, requests: 1, letters: 3 } });
    const grown: Emitted = { type: 'replica.appended', index: 3, term: 1, matched: 0, commit: 0 };
    return {
      ...model,
      requests: ({ local }) => (local.node === 'b' ? [grown] : []),
    };
  },

  'an isolated node that rejoins': (models: CopiedModels): Model => {
    const model = electionWith(models, { termMax: 3, within: { timeouts: 3, crashes: 1 } });
    const isCutOff = ({ local }: NodeView) => local.node === 'c';
    return {
      ...model,
      initSteps: [{ node: 'a', fires: 'place' }],
      mayFire: isCutOff,
      mayFireClockTimer: isCutOff,
      mayCrash: isCutOff,
      stepProperties: [...model.stepProperties, models.rules.keepsLeadership('a')],
    };
  },

  'a leader and its followers': (models: CopiedModels) =>
    replicaWith(models, { within: { requests: 1, duplicates: 1, drops: 1, crashes: 1 } }),

  'an isolated leader that rejoins': (models: CopiedModels): Model => ({
    ...replicaWith(models, { termMax: 2, candidates: ['b'], within: { requests: 2, beats: 1 } }),
    initSteps: [
      { node: 'a', fires: 'place' },
      { cutsOff: 'a' },
      { node: 'a', asks: admit },
      { node: 'b', fires: 'leaderSilence' },
      { node: 'c', fires: 'leaderSilence' },
      { node: 'b', fires: 'place' },
    ],
  }),

  'a candidate that lacks an entry': (models: CopiedModels): Model => ({
    ...replicaWith(models, { termMax: 2, candidates: ['c'], within: { timeouts: 1, letters: 6 } }),
    initSteps: [
      { node: 'a', fires: 'place' },
      { cutsOff: 'c' },
      { node: 'a', asks: admit },
      { node: 'b', fires: 'leaderSilence' },
      { node: 'c', fires: 'leaderSilence' },
    ],
  }),

  'a leader that fails before it commits': (models: CopiedModels): Model => ({
    ...replicaWith(models, { termMax: 2, candidates: ['b'], within: { timeouts: 2, requests: 1 } }),
    initSteps: [
      { node: 'a', fires: 'place' },
      { node: 'c', fires: 'leaderSilence' },
    ],
  }),

  'two voter changes by one leader': (models: CopiedModels): Model => ({
    ...replicaWith(models, { within: { requests: 2 } }),
    requests: (view) =>
      view.stateOf('replica') === 'primary' ? [changeTo('a', 'b'), changeTo('a')] : [],
    // Do not check that committed entries are stored on a majority, because voter changes alter
    // which nodes form a majority.
    invariant: models.replica.logsMatch,
  }),

  'leases with clock drift': ({ lease }: CopiedModels): Model => ({
    ...lease.leaseModel({
      name: 'sabotaged lease',
      title: 'three nodes',
      nodes: three,
      termMax: 3,
      roundsMax: 2,
      candidates: ['b'],
      bounds: bounds({ timeouts: 1, requests: 3, letters: 3 }),
    }),
    reachabilityStepsMax: 0,
  }),

  'two leaders that each remove a voter': ({ voters }: CopiedModels): Model => ({
    ...voters.votersModel({
      name: 'sabotaged voters',
      title: 'four voters',
      candidates: ['a'],
      bounds: bounds({ crashes: 1, timeouts: 2, requests: 1 }),
    }),
    reachabilityStepsMax: 0,
  }),

  'a ballot with two nodes': (models: CopiedModels) =>
    genesisWith(models, {
      nodes: ['a', 'b'],
      rounds: { a: 1, b: 1 },
      within: { timeouts: 5, letters: 3 },
    }),

  'ballots with a crash': (models: CopiedModels) =>
    genesisWith(models, { within: { timeouts: 3, crashes: 1, letters: 3 } }),

  'two consecutive ballots': (models: CopiedModels) =>
    genesisWith(models, { within: { timeouts: 4, letters: 4 } }),

  'voters that fail and recover': ({ electorate }: CopiedModels): Model =>
    electorate.electorateModel({
      name: 'sabotaged electorate',
      title: 'one leader and five voters',
      members: ['a', 'b', 'c', 'd', 'e'],
      unstable: ['b', 'c', 'd'],
      bounds: bounds({ requests: 6, letters: 0 }),
    }),
} satisfies Record<string, (models: CopiedModels) => Model>;

const shipped =
  (name: string) =>
  ({ all }: CopiedModels): Model => {
    const model = all.models.find((one) => one.name === name);
    if (!model) throw new Error(`unknown model ${name}`);
    return model;
  };

/** Models of `greenwave check`, which other tests search with the unchanged machines. */
export const shippedChecks = {
  'an override to flashing amber and back': shipped('rights-ordered'),
  'normal operation after flashing amber': shipped('rights-resumed'),
};

export type CheckName = keyof typeof checks | keyof typeof shippedChecks;
