/**
 * Represents faults as plain data, so that a failing run can be printed, replayed and minimised.
 * Every fault has a start time, and most end automatically after a duration.
 */
import type { Faults as Weather } from '../../transport/memory.ts';
import type { City } from '../district/city.ts';
import { canLoseDisk } from './survivable-losses.ts';

/** A fault without its start time and duration. */
export type FaultAction =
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
  | { readonly kind: 'weather'; readonly weather: Partial<Weather> };

/** A fault with its start time and duration, in virtual milliseconds. */
export type Fault = FaultAction & { readonly atMs: number; readonly forMs: number };

/** The amount by which a host's wall clock is set back when the host loses its disk. */
const SET_BACK_MS = 600_000;
const noNetworkFaults: Partial<Weather> = {
  lossRatio: 0,
  duplicationRatio: 0,
  reorderRatio: 0,
  latencyMsMin: 0.2,
  latencyMsMax: 1,
};

/** Schedules faults in a simulation. */
export const inject = (city: City, faults: readonly Fault[]): void => {
  for (const fault of faults) {
    city.at(fault.atMs, () => {
      const end = begin(city, fault);
      city.at(fault.atMs + fault.forMs, end);
    });
  }
};

/** Starts a fault and returns a function that ends it. */
const begin = (city: City, fault: Fault): (() => void) => {
  switch (fault.kind) {
    case 'crash': {
      const { node, silent, lost } = fault;
      city.kill(node, { silent });
      return () => city.restart(node, { lost });
    }
    case 'wipe': {
      const { node } = fault;
      city.kill(node);
      // Set the wall clock back, so that the node cannot derive a newer incarnation number from it.
      city.setWall(node, city.place(node).wallAheadMs - SET_BACK_MS);
      // Decide at restart whether to wipe the disk, because the cluster's ability to survive the
      // loss changes over time.
      return () =>
        city.whenAwake(node, () => city.restart(node, { wipe: canLoseDisk(city, node) }));
    }
    case 'leave':
      city.stop(fault.node);
      return () => city.restart(fault.node);
    case 'stall':
      city.stall(fault.node, fault.forMs);
      return endsByItself;
    case 'suspend':
      city.suspend(fault.node, fault.forMs);
      return endsByItself;
    case 'slowDisk':
      city.slow(fault.node, fault.times);
      return () => city.slow(fault.node, 1);
    case 'drift':
      city.drift(fault.node, fault.ppm);
      return endsByItself;
    case 'cut':
      for (const [from, to] of fault.ways) city.cut(from, to);
      return () => {
        for (const [from, to] of fault.ways) city.mend(from, to);
      };
    case 'partition': {
      const { sides } = fault;
      city.partition(sides);
      return () => city.reunite(sides);
    }
    case 'weather':
      city.weather(fault.weather);
      return () => city.weather(noNetworkFaults);
  }
};

const endsByItself = () => {};
