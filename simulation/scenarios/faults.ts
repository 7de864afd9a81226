/**
 * Represents faults as plain data, so that a failing run can be printed, replayed and minimised.
 * Every fault has a start time, and most end automatically after a duration.
 */

import type { Bandwidth, Faults as NetworkConditions } from '../../transport/simulated/memory.ts';
import type { Simulation } from '../district/simulation.ts';
import { changeIntersection, type Replacement, replaceBoard, retire } from './maintenance.ts';
import { canLoseDisk } from './survivable-losses.ts';

/** A fault without its start time and duration. */
export type FaultAction = BasicFault | NarrowLink | MaintenanceFault;

type NarrowLink = { readonly kind: 'narrow'; readonly node: string } & Bandwidth;

/** The faults that only runs with the option `maintenance` have. */
type MaintenanceFault =
  | ({ readonly kind: 'replace' } & Replacement)
  | { readonly kind: 'change'; readonly node: string }
  | { readonly kind: 'retire'; readonly node: string; readonly withIntersection: boolean }
  | {
      readonly kind: 'block';
      readonly protocol: 'tcp' | 'udp';
      readonly ways: readonly (readonly [string, string])[];
    }
  | { readonly kind: 'latency'; readonly roundTripMs: number };

export type BasicFault =
  | {
      readonly kind: 'crash';
      readonly node: string;
      readonly silent: boolean;
      readonly lost: number;
    }
  | { readonly kind: 'wipe'; readonly node: string }
  | { readonly kind: 'leave'; readonly node: string }
  | { readonly kind: 'stall'; readonly node: string }
  | { readonly kind: 'suspend'; readonly node: string }
  | { readonly kind: 'slowDisk'; readonly node: string; readonly times: number }
  | { readonly kind: 'drift'; readonly node: string; readonly ppm: number }
  | { readonly kind: 'cut'; readonly ways: readonly (readonly [string, string])[] }
  | { readonly kind: 'partition'; readonly sides: readonly (readonly string[])[] }
  | { readonly kind: 'weather'; readonly weather: Partial<NetworkConditions> };

/** A fault with its start time and duration, in virtual milliseconds. */
export type Fault = FaultAction & { readonly atMs: number; readonly forMs: number };

/** The amount by which a host's wall clock is set back when the host loses its disk. */
const SET_BACK_MS = 600_000;
const noNetworkFaults: Partial<NetworkConditions> = {
  lossRatio: 0,
  duplicationRatio: 0,
  reorderRatio: 0,
  latencyMsMin: 0.2,
  latencyMsMax: 1,
};

/** What the faults of hosts and networks need, in a district or in an application's cluster. */
export type FaultTarget = Pick<
  Simulation,
  | 'at'
  | 'kill'
  | 'restart'
  | 'stop'
  | 'stall'
  | 'slow'
  | 'drift'
  | 'cut'
  | 'mend'
  | 'partition'
  | 'reunite'
  | 'weather'
>;

const createInjector =
  <Target extends FaultTarget>(start: (target: Target, fault: Fault) => () => void) =>
  (target: Target, faults: readonly Fault[]): void => {
    for (const fault of faults) {
      target.at(fault.atMs, () => target.at(fault.atMs + fault.forMs, start(target, fault)));
    }
  };

const startHostFault = (simulation: FaultTarget, fault: Fault): (() => void) => {
  switch (fault.kind) {
    case 'crash': {
      const { node, silent, lost } = fault;
      simulation.kill(node, { silent });
      return () => simulation.restart(node, { lost });
    }
    case 'leave':
      simulation.stop(fault.node);
      return () => simulation.restart(fault.node);
    case 'stall':
      simulation.stall(fault.node, fault.forMs);
      return noCleanup;
    case 'slowDisk':
      simulation.slow(fault.node, fault.times);
      return () => simulation.slow(fault.node, 1);
    case 'drift':
      simulation.drift(fault.node, fault.ppm);
      return noCleanup;
    case 'cut':
      for (const [from, to] of fault.ways) simulation.cut(from, to);
      return () => {
        for (const [from, to] of fault.ways) simulation.mend(from, to);
      };
    case 'partition': {
      const { sides } = fault;
      simulation.partition(sides);
      return () => simulation.reunite(sides);
    }
    case 'weather':
      simulation.weather(fault.weather);
      return () => simulation.weather(noNetworkFaults);
    default:
      throw new Error(`the fault ${fault.kind} needs a district`);
  }
};

/** Starts a fault and returns a function that ends it. */
const startFault = (simulation: Simulation, fault: Fault): (() => void) => {
  switch (fault.kind) {
    case 'wipe': {
      const { node } = fault;
      simulation.kill(node);
      // Set the wall clock back, so that the node cannot derive a higher incarnation number from
      // the current time.
      simulation.setWall(node, simulation.node(node).wallAheadMs - SET_BACK_MS);
      // Decide only at restart whether to wipe the disk, because the cluster's ability to tolerate
      // a lost disk changes over time.
      return () =>
        simulation.whenAwake(node, () =>
          simulation.restart(node, { wipe: canLoseDisk(simulation, node) }),
        );
    }
    case 'suspend':
      simulation.suspend(fault.node, fault.forMs);
      return noCleanup;
    case 'narrow': {
      const { node, kbitPerS, bufferBytes } = fault;
      simulation.limit(node, { kbitPerS, bufferBytes });
      return () => simulation.limit(node);
    }
    case 'replace':
      return replaceBoard(simulation, fault);
    case 'change':
      changeIntersection(simulation, fault.node);
      return noCleanup;
    case 'retire':
      return retire(simulation, fault);
    case 'block':
      for (const [from, to] of fault.ways) simulation.block(from, to, fault.protocol);
      return () => {
        for (const [from, to] of fault.ways) simulation.unblock(from, to, fault.protocol);
      };
    case 'latency':
      delayAllLinks(simulation, fault.roundTripMs / 2);
      return () => delayAllLinks(simulation, 0);
    default:
      return startHostFault(simulation, fault);
  }
};

/** Schedules faults in a simulation. */
export const injectFaults = createInjector(startFault);
/** Schedules faults that need no district. */
export const injectHostFaults = createInjector(startHostFault);

const delayAllLinks = (simulation: Simulation, ms: number): void => {
  for (const from of simulation.ids) {
    for (const to of simulation.ids) if (from !== to) simulation.delay(from, to, ms);
  }
};

const noCleanup = () => {};
