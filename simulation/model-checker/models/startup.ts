/**
 * Models a cabinet that starts while its district has a dark order for it, which may be signed or not.
 * It runs the real verifier and the real `orders`, `description` and `startup` machines. The model
 * supplies what the district, an unauthenticated sender and a technician may do, in any order.
 */
import {
  type Keys,
  startVerifier,
  stepVerifier,
  VERIFIED_MACHINES,
  type Verifier,
} from '../../../actors/district/command-verification/command-verifier.ts';
import { hasUnverifiedOrder } from '../../../actors/district/command-verification/unverified-orders.ts';
import { hasLog } from '../../../machines/cluster/member/stored-state.ts';
import { descriptionMachine } from '../../../machines/district/description/description.ts';
import { recoverDescription } from '../../../machines/district/description/description-choice.ts';
import {
  type StartupSnapshot,
  startupMachine,
  statusOf,
} from '../../../machines/district/description/startup.ts';
import {
  deriveStatus,
  isUnusedStore,
} from '../../../machines/district/description/startup-status.ts';
import { type Context as Orders, ordersMachine } from '../../../machines/district/orders/orders.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { BusEvent, Emitted } from '../../../protocol/district/events/event.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { Snapshot } from '../../../protocol/district/log/stored-log.ts';
import { mayHaveLostOrder } from '../../../protocol/district/status/startup-status.ts';
import { noLog } from '../abstract-log.ts';
import { type Disk, recover } from '../disk-model.ts';
import type { Model } from '../model.ts';
import { type Environment, type NodeView, storeOf, type Transition } from '../node-model.ts';
import { votersOf } from './election.ts';
import { crossing as file } from './start-up-crossing.ts';

const [LEADER, NODE, CLUSTER] = ['a', 'b', 'g'];
const self = { node: NODE, store: storeOf(NODE) };

type Signature = 'signed' | 'unsigned';
const darkOf = (requestId: Signature): Order => ({ intersection: 'x', order: 'dark', requestId });
const keys: Keys = {
  isEnforced: true,
  hasRoot: true,
  isAuthorised: (command) => 'requestId' in command && command.requestId === 'signed',
};

interface District {
  /** Null until the model has chosen the order, which precedes every other event. */
  readonly order: Signature | 'ended' | null;
  /** True once the log has registered the node's present store. */
  readonly isRegistered: boolean;
}

/**
 * The committed state. Its index grows when the order is given or ended, and with the registration.
 */
const snapshotOf = ({ order, isRegistered }: District): Snapshot => {
  const orders = order === null || order === 'ended' ? [] : [darkOf(order)];
  const writes = [{ target: ['order', 'x', 'lamps'], version: [] }];
  const records = orders.map((one) => ({
    id: 'r',
    command: { kind: 'order.give' as const, ...one },
    writes,
  }));
  const members = [
    { node: LEADER, store: storeOf(LEADER), links: [] },
    { node: NODE, store: isRegistered ? self.store : 'lost', links: [], intersection: file },
  ];
  const registers = { cluster: CLUSTER, term: 1, count: 1, records, held: [], conflicts: [] };
  const index = (order === null ? 1 : order === 'ended' ? 3 : 2) + (isRegistered ? 1 : 0);
  return { index, term: 1, state: { voters: votersOf([LEADER]), members, orders, registers } };
};

interface World extends District {
  readonly verifier: Verifier | null;
  /** The two gates of the lamps actor. */
  readonly isReleased: boolean;
  readonly allowsGreen: boolean;
  /** True from a start with an empty store until the first green. */
  readonly isEmpty: boolean;
  /** What the cabinet has seen that should keep it from showing green under the order. */
  readonly evidence: 'loss' | 'order' | null;
  /** True once a technician has ended a wait. */
  readonly isCleared: boolean;
  /** Only in the model with real lamps. */
  readonly driver?: Driver;
}

interface Driver {
  /** Whether a node has commanded the lamps. Null until the model has chosen. */
  readonly hasRun: boolean | null;
  readonly isConnected: boolean;
  /** True once the cabinet has heard a node of its file. */
  readonly hasHeardPeer: boolean;
  /** Set while the driver has a newer version than the store, and the node has not stored that loss. */
  readonly isAhead?: boolean;
}

const updateDriver = ({ driver, evidence }: World, event: BusEvent): Partial<World> => {
  if (!driver) return {};
  switch (event.type) {
    case 'lamps.identified': {
      const isLoss = (driver.hasRun === null && event.hasRun) || event.isStoreOutdated;
      return {
        driver: { ...driver, hasRun: event.hasRun, isConnected: true },
        evidence: evidence ?? (isLoss ? 'loss' : null),
      };
    }
    case 'lamps.shown':
      return { driver: { ...driver, hasRun: true } };
    case 'membership.announce':
      return { driver: { ...driver, hasHeardPeer: true } };
    default:
      return {};
  }
};

const loadStore = (disk: Disk) => {
  const stored = recover(disk);
  const cabinet = { ...self, intersection: file.id };
  const found = recoverDescription(stored.log, file, self);
  return { stored, ...startVerifier({ cabinet, stored, agreed: found, file }, keys) };
};

const update = (world: World, event: BusEvent): Partial<World> => {
  switch (event.type) {
    case 'replica.request': {
      const { command } = event;
      if (command.kind === 'order.give') return { order: command.requestId as Signature };
      return command.kind === 'order.end' ? { order: 'ended' } : { isRegistered: true };
    }
    case 'orders.checked':
      return { isReleased: true };
    case 'description.checked':
      return { allowsGreen: event.allowsGreen };
    case 'lamps.shown':
      return { isEmpty: false };
    case 'wire.keyRejected':
      return world.isEmpty ? { evidence: world.evidence ?? 'loss' } : {};
    case 'replica.restored':
      return event.state.orders?.length ? { evidence: 'order' } : {};
    case 'startup.supplied':
      return event.orders.length > 0 ? { evidence: 'order' } : {};
    case 'node.lossAccepted':
      return { isCleared: true };
    default:
      return {};
  }
};

const createWorld = (initialDisk: Disk, driver: Driver | undefined): Environment => ({
  receives: [],
  initial: {
    order: null,
    isRegistered: 'base' in initialDisk,
    verifier: null,
    isReleased: false,
    allowsGreen: false,
    isEmpty: false,
    evidence: null,
    isCleared: false,
    ...(driver && { driver }),
  } satisfies World,
  handle: (environment) => ({ environment, emits: [] }),
  advance: (environment) => environment,
  start: (environment, disk): World => {
    const { stored, verifier } = loadStore(disk);
    const hasLoss = 'loss' in initialDisk || stored.loss !== undefined;
    const evidence = stored.log.base?.state.orders?.length ? 'order' : hasLoss ? 'loss' : null;
    const gates = { isReleased: false, allowsGreen: false };
    const { driver, evidence: earlier } = environment as World;
    const world = { ...(environment as World), ...gates, verifier, isEmpty: !hasLog(stored) };
    if (!driver) return { ...world, evidence };
    // The driver remembers a loss that the node had no time to store.
    const isForgotten = earlier === 'loss' && driver.hasRun;
    return {
      ...world,
      evidence: evidence ?? (isForgotten ? 'loss' : null),
      driver: { ...driver, isConnected: false, ...(driver.isAhead && { isAhead: !stored.loss }) },
    };
  },
  intercept: (environment, received) => {
    const world = environment as World;
    const { next, event, emits } = stepVerifier(world.verifier as Verifier, received, keys);
    const changes = { ...update(world, received), ...updateDriver(world, received) };
    return {
      environment: { ...world, ...changes, verifier: next },
      emits: [...storeLog(received), ...emits],
      event,
      receivers: VERIFIED_MACHINES,
    };
  },
});

/** The replica requests its write before it reports a state. A crash may lose the write. */
const storeLog = (event: BusEvent): Emitted[] => {
  if (event.type !== 'replica.restored') return [];
  const { index, term, state } = event;
  const puts = [{ key: 'base', value: { index, term, state } }];
  return [{ type: 'storage.write', owner: 'replica', ticket: 0, puts, removes: [] }];
};

const worldOf = ({ local }: NodeView) => local.environment as World;
const startupOf = (view: NodeView) =>
  ({ value: view.stateOf('startup'), context: view.contextOf('startup') }) as StartupSnapshot;
const ordersOf = (view: NodeView) => (view.contextOf('orders') as Orders).activeOrders;
const isWaiting = (view: NodeView) =>
  view.local.isUp && mayHaveLostOrder(statusOf(startupOf(view)));

const mayShowGreen = (view: NodeView): boolean => {
  const { isReleased, allowsGreen, driver } = worldOf(view);
  if (!view.local.isUp || driver?.isConnected === false) return false;
  // A node that has asked for its restart sends no further lamp command.
  if (driver && String(startupOf(view).value).startsWith('restarting')) return false;
  return isReleased && allowsGreen && ordersOf(view).length === 0;
};

const listConnections = ({ driver }: World) =>
  !driver || driver.isConnected
    ? []
    : (driver.hasRun === null ? [false, true] : [driver.hasRun]).map((hasRun) => ({
        type: 'lamps.identified',
        isReal: true,
        hasRun,
        ...(driver.isAhead && { isStoreOutdated: true }),
      }));

const request = (command: object) => ({
  type: 'replica.request',
  owner: 'model',
  ticket: 0,
  command,
});
const fromLeader = (message: object) => ({ ...message, from: LEADER, group: CLUSTER });

/** Messages are injected like local events, with only the fields that the machines read. */
const listRequests = (view: NodeView): Emitted[] => {
  const world = worldOf(view);
  if (world.order === null) {
    // Only an order that the cabinet has followed puts its driver ahead of the copy.
    const isFollowed = world.driver?.isAhead !== undefined;
    const orders = [darkOf('signed'), ...(isFollowed ? [] : [darkOf('unsigned')])];
    return orders.map((order) => request({ kind: 'order.give', ...order }) as Emitted);
  }
  const snapshot = snapshotOf(world);
  const { index, state } = snapshot;
  const { sighted, applied } = startupOf(view).context;
  const answer = { node: NODE, digest: digestOf(file), lastTerm: 1, lastIndex: index };
  const fromDistrict = [
    fromLeader({ type: 'detector.beat', leader: LEADER, term: 1, commit: index }),
    fromLeader({
      type: 'startup.answer',
      ...answer,
      orders: state.orders,
      records: state.registers?.records,
    }),
    applied.index < index && { type: 'replica.restored', ...snapshot },
    applied.index > 0 && !world.isRegistered && request({ kind: 'district.admit' }),
  ];
  const announcement = fromLeader({
    type: 'membership.announce',
    phase: 'member',
    store: storeOf(LEADER),
  });
  return [
    ...(sighted.length > 0 ? fromDistrict : [announcement]),
    ...(world.driver ? listConnections(world) : [{ type: 'wire.keyRejected', peer: LEADER }]),
    world.order !== 'ended' && request({ kind: 'order.end' }),
    isWaiting(view) && { type: 'node.lossAccepted' },
    mayShowGreen(view) && world.isEmpty && { type: 'lamps.shown', lamps: { west: 'green' } },
  ].filter(Boolean) as Emitted[];
};

const noGreenUnderLostOrder = ({ after }: Transition): string | undefined => {
  const { order, evidence, isCleared } = worldOf(after);
  const isBound = order !== 'ended' && evidence !== null && !isCleared;
  return isBound && mayShowGreen(after)
    ? 'a cabinet that may have lost an order may show green'
    : undefined;
};

const signedOrderIsFollowed = ({ after }: Transition): string | undefined => {
  const { order, evidence } = worldOf(after);
  const isKnown = order === 'signed' && evidence === 'order';
  return isKnown && mayShowGreen(after) ? 'a cabinet ignores a signed order' : undefined;
};

const noGreenAloneAtRealLamps = ({ after }: Transition): string | undefined => {
  const { driver, isCleared } = worldOf(after);
  return mayShowGreen(after) && !driver?.hasHeardPeer && !isCleared
    ? 'a replacement board may show green before any peer has answered'
    : undefined;
};

const intactCabinetRuns = ({ after }: Transition): string | undefined => {
  if (!after.local.isUp) return undefined;
  if (isWaiting(after) || !worldOf(after).allowsGreen)
    return 'a cabinet with an intact store is stopped';
  const isUnsigned = ({ requestId }: Order) => requestId === 'unsigned';
  return ordersOf(after).some(isUnsigned) ? 'a cabinet follows an unsigned order' : undefined;
};

const hasStatus =
  (status: string) =>
  ({ after }: Transition) =>
    after.local.isUp && statusOf(startupOf(after)) === status;

interface Options
  extends Pick<Model, 'name' | 'title' | 'counts' | 'stepProperties' | 'sometimes'> {
  readonly disk: Disk;
  /** Present if the lamps are real. */
  readonly driver?: Driver;
  readonly crashes?: number;
}

const startupModel = ({ disk: initialDisk, driver, crashes = 1, ...options }: Options): Model => ({
  ...options,
  setup: {
    machines: { orders: ordersMachine, description: descriptionMachine, startup: startupMachine },
    nodes: [NODE],
    inputs: (id, disk) => {
      const { stored, verifier, agreed } = loadStore(disk);
      const { store } = self;
      const status = deriveStatus({ stored, agreed, waitForDistrict: false });
      return {
        orders: { id, intersection: file, stored: verifier.storedOrders },
        description: { id, store, incarnation: 1, file, agreed },
        startup: {
          id,
          store,
          district: 'd',
          intersection: file,
          peers: [LEADER],
          hasStoredLog: hasLog(stored),
          storedRoster:
            stored.log.base?.state.members.map(({ node, store }) => ({ node, store })) ?? [],
          countdowns: {},
          status,
          ...(driver && { isUnused: isUnusedStore(stored, status) }),
          hasUnverifiedOrder: hasUnverifiedOrder(verifier.followed),
          districtWaitMs: 1,
        },
      };
    },
    startEvents: () => [{ type: 'genesis.formed', group: CLUSTER }, { type: 'membership.settled' }],
    environment: createWorld(initialDisk, driver),
  },
  disks: () => initialDisk,
  bounds: { crashes, drops: 0, duplicates: 0, timeouts: 2, beats: 0, requests: 5, letters: 0 },
  limits: [
    'one cabinet with holders’ keys, one dark order, and one peer, whose log is up to date',
    'the log arrives as snapshots; a restart counts as a crash',
    'each message, command and visit counts as a request',
  ],
  requests: listRequests,
  abstractLog: noLog,
  // With one node, the analysis of local states would already explore the whole state space.
  reachabilityStepsMax: 0,
  summary: () => null,
});

const afterLoss: Model['sometimes'] = {
  'the cabinet waits for an order that it cannot verify': hasStatus('unverifiedOrder'),
  'a peer supplies the cabinet': hasStatus('supplied'),
  'greens resume after the order has ended': ({ after }) =>
    mayShowGreen(after) && worldOf(after).evidence === 'order' && !worldOf(after).isCleared,
  'a technician ends the wait': ({ after }) => mayShowGreen(after) && worldOf(after).isCleared,
};

export const startupEmpty = startupModel({
  name: 'startup-empty',
  title: 'a cabinet starts with an empty store under a dark order',
  disk: {},
  counts: { states: 9_464, transitions: 18_850, depth: 13 },
  stepProperties: [noGreenUnderLostOrder, signedOrderIsFollowed],
  sometimes: { ...afterLoss, 'the cabinet is locked out': hasStatus('lockedOut') },
});

export const startupDamaged = startupModel({
  name: 'startup-damaged',
  title: 'a cabinet starts with a damaged store under a dark order',
  disk: { loss: 'damagedStore' },
  counts: { states: 9_208, transitions: 19_765, depth: 13 },
  stepProperties: [noGreenUnderLostOrder, signedOrderIsFollowed],
  sometimes: afterLoss,
});

export const startupReal = startupModel({
  name: 'startup-real',
  title: 'a cabinet starts with an empty store at real lamps, new or used',
  disk: {},
  driver: { hasRun: null, isConnected: false, hasHeardPeer: false },
  counts: { states: 21_174, transitions: 49_151, depth: 14 },
  stepProperties: [noGreenUnderLostOrder, signedOrderIsFollowed, noGreenAloneAtRealLamps],
  sometimes: {
    'the cabinet waits for a peer': hasStatus('awaitingPeer'),
    'used lamps reveal the loss of the store': hasStatus('damagedStore'),
    'greens start once a peer has answered': ({ after }) =>
      mayShowGreen(after) && !worldOf(after).isCleared,
    'a technician ends the wait': ({ after }) => mayShowGreen(after) && worldOf(after).isCleared,
  },
});

const registeredDisk: Disk = {
  base: snapshotOf({ order: null, isRegistered: true }),
  followed: { orders: [], ended: [], description: { intersection: file } },
};

export const startupOutdated = startupModel({
  name: 'startup-outdated',
  title: 'a cabinet starts with a copy of its store from before a dark order',
  disk: registeredDisk,
  driver: { hasRun: true, isConnected: false, hasHeardPeer: false, isAhead: true },
  // The node restarts once to begin its wait, and once to end it.
  crashes: 2,
  counts: { states: 6_847, transitions: 14_249, depth: 15 },
  stepProperties: [noGreenUnderLostOrder, signedOrderIsFollowed],
  sometimes: {
    'the driver reveals the loss': hasStatus('damagedStore'),
    'a technician ends the wait': ({ after }) => mayShowGreen(after) && worldOf(after).isCleared,
  },
});

export const startupIntact = startupModel({
  name: 'startup-intact',
  title: 'a cabinet with an intact store learns of a dark order',
  disk: registeredDisk,
  counts: { states: 1_545, transitions: 2_642, depth: 13 },
  stepProperties: [intactCabinetRuns, signedOrderIsFollowed],
  sometimes: {
    'the cabinet follows the signed order': ({ after }) =>
      after.local.isUp && ordersOf(after).length > 0,
    'the cabinet shows green in spite of the unsigned order': ({ after }) =>
      mayShowGreen(after) && worldOf(after).evidence === 'order',
  },
});
