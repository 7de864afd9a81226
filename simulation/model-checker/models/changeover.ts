/**
 * Models the changeover of a shared intersection. Two nodes run the real `description` and `reload`
 * machines, on a log that applies the real commands (`oracle-log.ts`). A node may crash at any time,
 * which also stands for the restart that it requests, and then replays the log from its start.
 *
 * The model is untimed and assumes the worst about leases: every state that permits grants gives
 * both nodes a lease that never expires. Only loading a description discards a driver's sequence.
 */
import { assign, emit, setup } from 'xstate';
import { validateNoChangeover } from '../../../machines/district/commands/changeovers.ts';
import {
  type Context as Description,
  descriptionMachine,
} from '../../../machines/district/description/description.ts';
import { reloadMachine } from '../../../machines/district/description/reload.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { BusEvent, Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import type { AbstractLog } from '../abstract-log.ts';
import type { Model } from '../model.ts';
import { type Environment, type NodeView, storeOf } from '../node-model.ts';
import { votersOf } from './election.ts';
import { createOracleLog, logMachine, type OracleLog } from './oracle-log.ts';

const nodes = ['a', 'b'];

/** The descriptions differ in their amber time, which serves as their version number. */
const describe = (version: number): Intersection => ({
  id: 'x',
  position: [0, 0],
  nodes: { west: 'a', north: 'b' },
  groups: ['west', 'north'].map((id) => ({
    id,
    kind: 'vehicle',
    minGreenS: 5,
    maxGreenS: 9,
    amberS: version,
    redClearanceS: 1,
  })),
  conflicts: [['west', 'north']],
  yields: [],
  stages: ['west', 'north'].map((id) => ({ id, green: [id] })),
});
const versionOf = (intersection: Intersection | undefined): number =>
  intersection?.groups[0]?.amberS ?? 0;

const base: State = {
  voters: votersOf(nodes),
  members: nodes.map((node) => ({
    node,
    store: storeOf(node),
    links: [],
    intersection: describe(1),
  })),
};

interface Leaseholder {
  /** The version of the description in the applied state. */
  readonly version: number;
  readonly hasLease: boolean;
}

/** Replaces `holder`: sends a sequence whenever it has a lease, with the version as its `ticket`. */
const eagerLeaseholder = setup({
  types: {} as {
    context: Leaseholder;
    events: FactOf<'replica.committed' | 'replica.restored' | 'lamps.ready'>;
    emitted: Emitted;
  },
  actions: {
    readState: assign(({ event }) => {
      const state = 'state' in event && event.state;
      if (!state) return {};
      const hasLease = validateNoChangeover(state, 'x').length === 0;
      return { version: versionOf(descriptionOf(state, 'x')), hasLease };
    }),
    sendSequence: emit(({ context: { version, hasLease } }) => ({
      type: 'lamps.show' as const,
      notAfterMs: 0,
      timelines: {},
      ...(hasLease && { ticket: version }),
    })),
  },
}).createMachine({
  id: 'leases',
  context: { version: 1, hasLease: false },
  on: {
    'replica.committed': { actions: ['readState', 'sendSequence'] },
    'replica.restored': { actions: ['readState', 'sendSequence'] },
    'lamps.ready': { actions: 'sendSequence' },
  },
});

/** A lamp driver, and the gate of its node's lamps actor. The numbers are versions. */
interface Cabinet {
  readonly loaded: number;
  /** The version of the lease behind the driver's sequence, if it holds one. */
  readonly sequence: number | null;
  readonly running: number;
  readonly connection: 'none' | 'differs' | 'loading' | 'ready';
  readonly allowsGreen: boolean;
}

const updateCabinet = (cabinet: Cabinet, event: BusEvent): Partial<Cabinet> => {
  switch (event.type) {
    case 'node.fileChanged':
      return { running: versionOf(event.intersection), connection: 'none', allowsGreen: false };
    case 'description.checked':
      return { allowsGreen: event.allowsGreen };
    case 'lamps.ready':
      return { connection: 'ready' };
    case 'reload.requested':
      return cabinet.connection === 'differs' ? { connection: 'loading' } : {};
    case 'lamps.compared':
      return event.needsReload
        ? { connection: 'differs' }
        : { connection: 'none', loaded: cabinet.running, sequence: null };
    case 'lamps.show':
      return cabinet.connection === 'ready' && cabinet.allowsGreen
        ? { sequence: event.ticket ?? cabinet.sequence }
        : {};
    default:
      return {};
  }
};

const cabinets: Environment = {
  receives: [
    'node.fileChanged',
    'description.checked',
    'lamps.ready',
    'reload.requested',
    'lamps.compared',
    'lamps.show',
    'replica.committed',
  ],
  initial: {
    loaded: 1,
    sequence: 1,
    running: 1,
    connection: 'none',
    allowsGreen: false,
  } satisfies Cabinet,
  handle: (environment, event) => {
    const cabinet = environment as Cabinet;
    return {
      environment: { ...cabinet, ...updateCabinet(cabinet, event) },
      emits: [...storeChange(cabinet, event), ...compareAtStart(cabinet, event)],
    };
  },
  advance: (environment) => environment,
};

const compareAtStart = ({ loaded }: Cabinet, event: BusEvent): Emitted[] =>
  event.type === 'node.fileChanged' && versionOf(event.intersection) !== loaded
    ? [{ type: 'lamps.compared', needsReload: true }]
    : [];

/** Stores a new description as the replica would. A crash may lose the write. */
const storeChange = ({ running }: Cabinet, event: BusEvent): Emitted[] => {
  if (event.type !== 'replica.committed' || event.command.kind !== 'district.admit') return [];
  const value = { version: versionOf(event.command.intersection), index: event.index };
  if (value.version <= running) return [];
  return [
    {
      type: 'storage.write',
      owner: 'log',
      ticket: 0,
      puts: [{ key: 'agreed', value }],
      removes: [],
    },
  ];
};

const readAgreed = (disk: Readonly<Record<string, unknown>>) => {
  const { version = 1, index = 0 } = (disk['agreed'] ?? {}) as { version?: number; index?: number };
  return { intersection: describe(version), index, term: 1 };
};

const cabinetOf = ({ local }: NodeView) => local.environment as Cabinet;

/** A driver connects, or completes a load, after an arbitrary delay. */
const listDriverEvents = (view: NodeView): Emitted[] => {
  if (!view.local.isUp) return [];
  const { connection } = cabinetOf(view);
  if (connection === 'loading') return [{ type: 'lamps.compared', needsReload: false }];
  return connection === 'none' ? [{ type: 'lamps.ready' }] : [];
};

const createLog = ({ bounds, applyCommand = apply }: Options): AbstractLog => {
  const entriesMax = bounds.requests * (1 + nodes.length);
  const oracle = createOracleLog({
    leader: 'a',
    base,
    termMax: 1,
    candidates: [],
    entriesMax,
    requestsMax: 1,
  });
  const withState = (event: Emitted, { entries }: OracleLog): Emitted => {
    if (event.type !== 'replica.committed') return event;
    const applied = entries.slice(0, event.index);
    return {
      ...event,
      state: applied.reduce((state, { command }) => applyCommand(state, command), base),
    };
  };
  return {
    ...oracle,
    offers: (log, view) =>
      [
        ...oracle.offers(log, view).map(({ event }) => withState(event, log as OracleLog)),
        ...listDriverEvents(view),
      ].map((event) => ({ event, fault: null })),
    positionOf: (view) => `${oracle.positionOf(view)} ${cabinetOf(view).connection}`,
  };
};

const requestChange = (version: number): Emitted => ({
  type: 'replica.request',
  owner: 'client',
  ticket: 1,
  command: {
    kind: 'district.admit',
    node: 'a',
    store: storeOf('a'),
    links: [],
    intersection: describe(version + 1),
    change: { id: `to-${version + 1}`, from: digestOf(describe(version)) },
  },
});

const findViolation = (summaries: readonly unknown[]): string | undefined => {
  const holding = (summaries as Pick<Cabinet, 'loaded' | 'sequence'>[]).filter(
    ({ sequence }) => sequence !== null,
  );
  if (holding.some(({ loaded, sequence }) => loaded !== sequence)) {
    return 'a driver runs a lease that was granted under another description';
  }
  return new Set(holding.map(({ loaded }) => loaded)).size > 1
    ? 'greens of two descriptions may meet'
    : undefined;
};

interface Options extends Pick<Model, 'name' | 'title' | 'bounds' | 'counts'> {
  /** Replaces the replicated state machine, so that a test can plant a fault in it. */
  readonly applyCommand?: typeof apply;
}

/** Each client request is one change. */
export const changeoverModel = (options: Options): Model => ({
  ...options,
  setup: {
    machines: {
      log: logMachine,
      description: descriptionMachine,
      reload: reloadMachine,
      leases: eagerLeaseholder,
    },
    nodes,
    inputs: (id, disk) => {
      const agreed = readAgreed(disk);
      return {
        description: { id, store: storeOf(id), incarnation: 1, file: agreed.intersection, agreed },
      };
    },
    startEvents: (_, disk) => [
      { type: 'node.fileChanged', intersection: readAgreed(disk).intersection },
      // The worst case: a driver shows red although its sequence has a later green.
      { type: 'lamps.shown', lamps: { west: 'red', north: 'red' } },
      { type: 'membership.settled' },
      { type: 'election.elected', leader: 'a', term: 1 },
      { type: 'replica.restored', index: 0, term: 1, state: base },
    ],
    environment: cabinets,
  },
  abstractLog: createLog(options),
  limits: [
    'leases never expire, and the length of the all-red interval is not checked',
    'every change is to a new description with the same nodes, which both drivers can load',
    'one leader, and one confirmation in flight; a restart counts as a crash',
  ],
  mayFire: (_, { id }) => id.includes('.clearance.'),
  requests: (view) =>
    view.local.node === 'a'
      ? [requestChange((view.contextOf('leases') as Leaseholder).version)]
      : [],
  stepProperties: [],
  summary: (view) => {
    const { loaded, sequence } = cabinetOf(view);
    return { loaded, sequence };
  },
  invariant: findViolation,
  sometimes: {
    'a driver runs a lease of the last description': ({ after }) =>
      cabinetOf(after).sequence === options.bounds.requests + 1,
    'a node replays a state with leases of an earlier description': ({ after }) =>
      cabinetOf(after).loaded > 1 &&
      (after.contextOf('leases') as Leaseholder | undefined)?.version === 1,
    'a driver holds an old sequence after the other node has confirmed': ({ after }) =>
      cabinetOf(after).sequence === 1 &&
      (after.contextOf('description') as Description | undefined)?.changeover?.waiting.length === 1,
  },
});

export const changeover = changeoverModel({
  name: 'changeover',
  title: 'two nodes at one intersection, two changes of its description, with crashes',
  bounds: { crashes: 4, drops: 0, duplicates: 0, timeouts: 4, beats: 0, requests: 2, letters: 1 },
  counts: { states: 122_459, transitions: 454_649, depth: 44 },
});
