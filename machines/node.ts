/**
 * A district's node runs the cluster's machines (`member.ts`), those of the district and those of the
 * signals. This is the only list of its child machines, which communicate solely through events. The
 * exception is explained in `membership/peer.ts`.
 */

import type { AnyStateMachine, InputFrom, SnapshotFrom } from 'xstate';
import { digestOf } from '../protocol/digest.ts';
import type { AlarmOwner } from '../protocol/district/alarm-table.ts';
import type { StatusFieldName, StatusValues } from '../protocol/district/events/status-fields.ts';
import { NODE_FEATURES } from '../protocol/district/log/features.ts';
import { followsPlan } from '../protocol/district/queries.ts';
import type { AnyWatcher } from './cluster/alarms/watcher.ts';
import { findStoredEnd } from './cluster/consensus/stored-log.ts';
import { baseInput } from './cluster/member/member-input.ts';
import { hasLog } from './cluster/member/stored-state.ts';
import { districtWatchers } from './district/alarms/watchers.ts';
import { replicaMachine } from './district/consensus/replica.ts';
import { descriptionMachine } from './district/description/description.ts';
import { enrolmentMachine } from './district/description/enrolment.ts';
import { reloadMachine } from './district/description/reload.ts';
import { statusOf as reportStatus, startupMachine } from './district/description/startup.ts';
import { DISTRICT_WAIT_MS } from './district/description/startup-setup.ts';
import {
  deriveStatus,
  isUnusedStore,
  withholdsFile,
} from './district/description/startup-status.ts';
import type { NodeInput } from './district/input/node-input.ts';
import { intersectionInput, storedStateInput } from './district/input/node-input.ts';
import { findOrdersAhead } from './district/merge/carried.ts';
import { mergeMachine } from './district/merge/merge.ts';
import { callsMachine } from './district/orders/calls.ts';
import { ordersMachine } from './district/orders/orders.ts';
import { recoverOrders } from './district/orders/stored-orders.ts';
import { replayLog } from './district/replicated-state/log-replay.ts';
import { timebaseMachine } from './district/time-base/timebase.ts';
import { clusterChildren, enrolmentInput, replicaInput } from './member.ts';
import { coordinationMachine } from './signals/coordination/coordination.ts';
import { scheduleWatcher } from './signals/coordination/schedule-watcher.ts';
import { seedingMachine } from './signals/coordination/seeding.ts';
import { recoverStoredPlan } from './signals/coordination/stored-plan.ts';
import { timetableMachine } from './signals/coordination/timetable.ts';
import { fallbackMachine } from './signals/fallback/fallback.ts';
import { retimingMachine } from './signals/retiming/retiming.ts';
import { demandMachine } from './signals/shared-intersection/demand.ts';
import { holderMachine } from './signals/shared-intersection/holder.ts';
import { scheduleMachine } from './signals/shared-intersection/schedule.ts';
import { witnessMachine } from './signals/shared-intersection/witness.ts';
import { phasesMachine } from './signals/signal-control/phases.ts';
import { arrivalsMachine } from './signals/vehicle-detection/arrivals.ts';
import {
  createMissingEffect,
  createSupervisor,
  type Effects,
  type MachinesOf,
  machinesOf,
  type Supervisor,
} from './supervisor.ts';

const statusOf = ({ stored, description, waitForDistrict = false }: NodeInput) =>
  deriveStatus({ stored, agreed: description?.agreed, waitForDistrict });
const hasUnusedStore = (node: NodeInput): boolean =>
  node.mayHaveRealLamps === true && isUnusedStore(node.stored, statusOf(node));
const listStoredRoster = ({ stored }: NodeInput) =>
  replayLog(stored.log).state.members.map(({ node, store }) => ({ node, store }));

const child = <Machine extends AnyStateMachine>(
  machine: Machine,
  input: (node: NodeInput) => InputFrom<Machine>,
) => ({ machine, input });

/** The machines that keep a district's log, and its time. */
const earlier = {
  contract: clusterChildren.contract,
  membership: child(clusterChildren.membership.machine, (node) => ({
    ...clusterChildren.membership.input(node),
    features: node.features ?? NODE_FEATURES,
    ...(node.intersection && {
      intersection: { id: node.intersection.id, digest: digestOf(node.intersection) },
    }),
  })),
  genesis: child(clusterChildren.genesis.machine, (node) => ({
    ...clusterChildren.genesis.input(node),
    // Like an observer, a node that waits for its district only joins an existing cluster.
    isObserver: node.isObserver || node.waitForDistrict === true || withholdsFile(statusOf(node)),
  })),
  merge: child(mergeMachine, (node) => ({
    ...baseInput(node),
    district: node.district,
    ...(node.intersection && !node.isObserver && { intersection: node.intersection.id }),
    status: statusOf(node),
    stored: node.stored,
  })),
  detector: clusterChildren.detector,
  election: clusterChildren.election,
  replica: child(replicaMachine, (node) => ({
    ...replicaInput(node),
    stored: node.stored.log,
    planIds: node.planFile.plans?.map(({ id }) => id) ?? [],
    ...(node.omitsHistory && { omitsHistory: true }),
  })),
  progress: clusterChildren.progress,
  lease: clusterChildren.lease,
  enrolment: child(enrolmentMachine, (node) => ({
    ...enrolmentInput(node),
    intersection: node.agreed ?? node.intersection,
    status: statusOf(node),
    // Plans cover only this district, so links that cross its border are not written to the log.
    links: node.links.filter((link) => !('district' in link)),
    features: node.features ?? NODE_FEATURES,
  })),
  electorate: clusterChildren.electorate,
  timekeeper: clusterChildren.timekeeper,
  timebase: child(timebaseMachine, (node) => ({
    ...storedStateInput(node),
    timing: node.contract.timing,
    followsPlan: followsPlan(node.intersection ?? {}),
  })),
};

/**
 * The child machines of a node with their inputs, in the order in which they receive each event.
 * Safety depends on that order where `delivery-order.ts` says so.
 */
const nodeChildren = {
  ...earlier,
  coordination: child(coordinationMachine, (node) => ({
    ...baseInput(node),
    file: node.planFile,
  })),
  timetable: child(timetableMachine, (node) => ({
    ...storedStateInput(node),
    ...intersectionInput(node),
    file: node.planFile,
  })),
  retiming: child(retimingMachine, ({ id }) => ({ id })),
  seeding: child(seedingMachine, ({ id, planFile }) => ({ id, file: planFile })),
  orders: child(ordersMachine, (node) => ({
    id: node.id,
    countdowns: node.stored.orders ?? {},
    intersection: node.intersection,
    ...(node.stored.added && { hasAdded: true }),
    ...(node.forcedMsMax !== undefined && { forcedMsMax: node.forcedMsMax }),
    stored:
      node.storedOrders ??
      findOrdersAhead(node.stored) ??
      recoverOrders(node.stored.log, node.intersection),
  })),
  calls: child(callsMachine, (node) => ({
    id: node.id,
    intersection: node.intersection?.id ?? null,
    isObserver: node.isObserver,
    storedEnd: findStoredEnd(node.stored.log),
  })),
  description: child(
    descriptionMachine,
    ({ id, store, incarnation, intersection, description, stored }) => ({
      id,
      store,
      incarnation,
      file: intersection,
      isRetired: stored.isRetired === true,
      ...description,
    }),
  ),
  startup: child(startupMachine, (node) => ({
    ...intersectionInput(node),
    district: node.district,
    store: node.store,
    incarnation: node.incarnation,
    peers: node.peers ?? [],
    hasStoredLog: hasLog(node.stored),
    countdowns: node.stored.orders ?? {},
    storedRoster: listStoredRoster(node),
    status: statusOf(node),
    hasUnverifiedOrder: node.hasUnverifiedOrder === true,
    districtWaitMs: node.districtWaitMs ?? DISTRICT_WAIT_MS,
    ...(hasUnusedStore(node) && { isUnused: true }),
  })),
  reload: child(reloadMachine, () => undefined),
  demand: child(demandMachine, (node) => ({ ...baseInput(node), intersection: node.intersection })),
  schedule: child(scheduleMachine, (node) => ({ ...baseInput(node), awaitsCallStart: true })),
  holder: child(holderMachine, (node) => ({
    ...baseInput(node),
    incarnation: node.incarnation,
    filed: node.filed,
    intersection: node.intersection,
    settled: node.stored.settled?.group ?? null,
    awaitsCallStart: true,
  })),
  arrivals: child(arrivalsMachine, ({ id, intersection, links }) => ({ id, intersection, links })),
  fallback: child(fallbackMachine, (node) => ({
    intersection: node.intersection,
    isEnabled: node.fallbackCycle === true,
    awaitsCallStart: true,
    plan: recoverStoredPlan(node.stored.log, node.intersection),
    storedEnd: findStoredEnd(node.stored.log),
  })),
  phases: child(phasesMachine, (node) => ({
    ...baseInput(node),
    ...intersectionInput(node),
    ...(node.fallbackCycle && { fallbackCycle: true }),
    awaitsCallStart: true,
    plan: recoverStoredPlan(node.stored.log, node.intersection),
    storedEnd: findStoredEnd(node.stored.log),
  })),
  witness: child(witnessMachine, intersectionInput),
  keys: clusterChildren.keys,
};

/**
 * The child machines of a node, keyed by name. These are either the defaults (`nodeMachines`) or
 * modified copies of them.
 */
export type NodeMachines = MachinesOf<typeof nodeChildren>;

/** The child machines of a node by name, in the order in which they receive each event. */
export const nodeMachines: NodeMachines = machinesOf(nodeChildren);

/** Returns the snapshot of a machine, or undefined if the machine is not running. */
export type GetSnapshot = <Name extends keyof NodeMachines>(
  machine: Name,
) => SnapshotFrom<NodeMachines[Name]> | undefined;

/** The machines start in the same order, except that `timetable` precedes `coordination`. */
const startedFirst = { ...earlier, timetable: nodeChildren.timetable };

const cabinetEffects = {
  outputs: { lamps: createMissingEffect<NodeInput>('lamps') },
  inputs: { sensors: createMissingEffect<NodeInput>('sensors') },
};

type Implementations = Parameters<Supervisor<NodeInput>['provide']>[0];

/** `setup` cannot infer actors from a type parameter, so this restores their names and types. */
export interface NodeMachine extends Supervisor<NodeInput> {
  provide(
    implementations: Omit<Implementations, 'actors'> & {
      actors?: Partial<
        NodeMachines &
          Effects<NodeInput> &
          typeof cabinetEffects.outputs &
          typeof cabinetEffects.inputs
      >;
    },
  ): NodeMachine;
}

/**
 * The root machine of a node. Invokes its child machines and the effect actors `bus`,
 * `clock`, `storage`, `wire`, `lamps` and `sensors`, which must be supplied with `provide`. If any
 * actor fails, it emits `node.failed` and enters `failSafe`. Send `node.stop` to stop the node.
 */
export const nodeMachine: NodeMachine = createSupervisor<NodeInput>(
  { ...startedFirst, ...nodeChildren },
  cabinetEffects,
);

/** The watchers that raise a node's alarms. They receive each event in this order. */
export const nodeWatchers: Readonly<Record<Exclude<AlarmOwner, 'host'>, AnyWatcher>> = {
  ...districtWatchers,
  schedule: scheduleWatcher,
};

type StatusReaders = {
  readonly [Name in StatusFieldName]: (stateOf: GetSnapshot) => StatusValues[Name];
};

/** Reads each field of `status-fields.ts` from a node's machines. Undefined omits the field. */
export const statusReaders: StatusReaders = {
  startup: (stateOf) => {
    const startup = stateOf('startup');
    return startup?.context.intersection ? reportStatus(startup) : undefined;
  },
  // A node that steers a controller of another make has no context in `phases`.
  cycle: (stateOf) => stateOf('phases')?.context?.mode.cycle,
};
