/**
 * A node is a member (`member.ts`) with the machines that run the signals. Only these two files
 * import child machines, which communicate with each other solely through events. The one exception
 * is explained in `signal-control/mode.ts`.
 */

import type { AlarmOwner } from '../protocol/alarm-table.ts';
import type { AnyWatcher } from './district/alarms/watcher.ts';
import { memberWatchers } from './district/alarms/watchers.ts';
import { findStoredEnd } from './district/replicated-state/log-replay.ts';
import { memberInputs, memberMachines } from './member.ts';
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
import { type ChildInputs, createSupervisor, type effects, type Supervisor } from './supervisor.ts';

const { orders, calls, description, startup, reload, keys, ...earlier } = memberMachines;

/**
 * The child machines of a node by name, in the order in which they receive each event. Safety
 * depends on that order where `delivery-order.ts` says so.
 */
export const concerns = {
  ...earlier,
  coordination: coordinationMachine,
  timetable: timetableMachine,
  orders,
  calls,
  description,
  startup,
  reload,
  demand: demandMachine,
  schedule: scheduleMachine,
  holder: holderMachine,
  arrivals: arrivalsMachine,
  fallback: fallbackMachine,
  mode: modeMachine,
  phases: phasesMachine,
  witness: witnessMachine,
  keys,
} as const;

/**
 * The child machines of a node, keyed by name. These are either the defaults (`concerns`) or
 * modified copies of them.
 */
export type NodeMachines = typeof concerns;

const inputs: ChildInputs<NodeMachines> = {
  ...memberInputs,
  coordination: (node) => ({
    ...baseInput(node),
    filed: node.filedPlans,
    filedIntersections: node.filedIntersections,
  }),
  timetable: (node) => ({
    ...storedStateInput(node),
    ...intersectionInput(node),
    filed: node.filedPlans,
    filedIntersections: node.filedIntersections,
  }),
  demand: (node) => ({ ...baseInput(node), intersection: node.intersection }),
  schedule: (node) => ({ ...baseInput(node), awaitsCallStart: true }),
  holder: (node) => ({
    ...baseInput(node),
    incarnation: node.incarnation,
    filed: node.filed,
    intersection: node.intersection,
    settled: node.stored.settled?.group ?? null,
    awaitsCallStart: true,
  }),
  arrivals: ({ id, intersection, links }) => ({ id, intersection, links }),
  fallback: (node) => ({
    intersection: node.intersection,
    isEnabled: node.fallbackCycle === true,
    awaitsCallStart: true,
    plan: recoverStoredPlan(node.stored.log, node.intersection),
    storedEnd: findStoredEnd(node.stored.log),
  }),
  mode: () => undefined,
  phases: (node) => ({
    ...baseInput(node),
    ...intersectionInput(node),
    ...(node.fallbackCycle && { fallbackCycle: true }),
    awaitsCallStart: true,
    plan: recoverStoredPlan(node.stored.log, node.intersection),
    storedEnd: findStoredEnd(node.stored.log),
  }),
  witness: intersectionInput,
};

/** The machines start in the order of `concerns`, except that `timetable` precedes `coordination`. */
const startedFirst = { ...earlier, timetable: timetableMachine };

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
 * The root machine of a node. Invokes the child machines in `concerns` and the effect actors `bus`,
 * `clock`, `storage`, `wire`, `lamps` and `sensors`, which must be supplied with `provide`. If any
 * actor fails, it emits `node.failed` and enters `failSafe`. Send `node.stop` to stop the node.
 */
export const nodeMachine: NodeMachine = createSupervisor({ ...startedFirst, ...concerns }, inputs);

/** The watchers that raise a node's alarms. They receive each event in this order. */
export const nodeWatchers: Readonly<Record<Exclude<AlarmOwner, 'host'>, AnyWatcher>> = {
  ...memberWatchers,
  schedule: scheduleWatcher,
};
