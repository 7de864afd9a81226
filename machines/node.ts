/**
 * A node is a member (`member.ts`) with the machines that run the signals. These two files are the
 * only lists of its child machines, which communicate with each other solely through events. The
 * exceptions are explained in `signal-control/mode.ts` and `membership/peer.ts`.
 */

import type { SnapshotFrom } from 'xstate';
import type { AlarmOwner } from '../protocol/district/alarm-table.ts';
import type { StatusFieldName, StatusValues } from '../protocol/district/events/status-fields.ts';
import type { AnyWatcher } from './cluster/alarms/watcher.ts';
import { districtWatchers } from './district/alarms/watchers.ts';
import { statusOf } from './district/description/startup.ts';
import { findStoredEnd } from './district/replicated-state/log-replay.ts';
import { memberChildren } from './member.ts';
import { baseInput, intersectionInput, storedStateInput } from './node-input.ts';
import { coordinationMachine } from './signals/coordination/coordination.ts';
import { scheduleWatcher } from './signals/coordination/schedule-watcher.ts';
import { recoverStoredPlan } from './signals/coordination/stored-plan.ts';
import { timetableMachine } from './signals/coordination/timetable.ts';
import { fallbackMachine } from './signals/fallback/fallback.ts';
import { demandMachine } from './signals/shared-intersection/demand.ts';
import { holderMachine } from './signals/shared-intersection/holder.ts';
import { scheduleMachine } from './signals/shared-intersection/schedule.ts';
import { witnessMachine } from './signals/shared-intersection/witness.ts';
import { modeMachine } from './signals/signal-control/mode.ts';
import { phasesMachine } from './signals/signal-control/phases.ts';
import { arrivalsMachine } from './signals/vehicle-detection/arrivals.ts';
import {
  child,
  createSupervisor,
  type effects,
  type MachinesOf,
  machinesOf,
  type Supervisor,
} from './supervisor.ts';

const { orders, calls, description, startup, reload, keys, ...earlier } = memberChildren;

/**
 * The child machines of a node with their inputs, in the order in which they receive each event.
 * Safety depends on that order where `delivery-order.ts` says so.
 */
const nodeChildren = {
  ...earlier,
  coordination: child(coordinationMachine, (node) => ({
    ...baseInput(node),
    filed: node.filedPlans,
    filedIntersections: node.filedIntersections,
  })),
  timetable: child(timetableMachine, (node) => ({
    ...storedStateInput(node),
    ...intersectionInput(node),
    filed: node.filedPlans,
    filedIntersections: node.filedIntersections,
  })),
  orders,
  calls,
  description,
  startup,
  reload,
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
  mode: child(modeMachine, () => undefined),
  phases: child(phasesMachine, (node) => ({
    ...baseInput(node),
    ...intersectionInput(node),
    ...(node.fallbackCycle && { fallbackCycle: true }),
    awaitsCallStart: true,
    plan: recoverStoredPlan(node.stored.log, node.intersection),
    storedEnd: findStoredEnd(node.stored.log),
  })),
  witness: child(witnessMachine, intersectionInput),
  keys,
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

type Implementations = Parameters<Supervisor['provide']>[0];

/** `setup` cannot infer actors from a type parameter, so this restores their names and types. */
export interface NodeMachine extends Supervisor {
  provide(
    implementations: Omit<Implementations, 'actors'> & {
      actors?: Partial<NodeMachines & typeof effects>;
    },
  ): NodeMachine;
}

/**
 * The root machine of a node. Invokes its child machines and the effect actors `bus`,
 * `clock`, `storage`, `wire`, `lamps` and `sensors`, which must be supplied with `provide`. If any
 * actor fails, it emits `node.failed` and enters `failSafe`. Send `node.stop` to stop the node.
 */
export const nodeMachine: NodeMachine = createSupervisor({ ...startedFirst, ...nodeChildren });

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
    return startup?.context.intersection ? statusOf(startup) : undefined;
  },
};
