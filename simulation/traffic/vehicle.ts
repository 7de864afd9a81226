/**
 * Vehicle types of the queue model, and empirical traffic flow constants with their sources.
 *
 * The constants are deliberately not shared with `machines/signals/intersection-model/lane-groups.ts`,
 * although some values are equal. That module holds the controllers' assumptions about traffic, and
 * changing an assumption must not change the traffic against which the controllers are evaluated.
 */
import type { Lane, Turn } from './road-network.ts';

/** Duration of one simulation step. */
export const STEP_MS = 1000;
/** Jam spacing: the front-to-front distance between vehicles in a queue. */
export const JAM_SPACING_M = 7.5;
/** Saturation flow of one lane (Highway Capacity Manual, ch. 19, rounded). */
export const SATURATION_PER_H = 1800;
export const HEADWAY_MS = 3_600_000 / SATURATION_PER_H;
/** Start-up lost time of a queue (Highway Capacity Manual, ch. 19). */
export const START_UP_LOST_TIME_MS = 2000;
/** Critical gap for a permissive left turn (Highway Capacity Manual, ch. 19). */
export const CRITICAL_GAP_S = 4.5;
/** Headway between vehicles at an all-way stop. */
export const ALL_WAY_HEADWAY_MS = 2500;
/** Speed below which a vehicle counts as stopped. All simulated sensors use this threshold. */
export const STOPPED_SPEED_MPS = 1.39;

export interface Vehicle {
  readonly id: number;
  lane: Lane;
  /**
   * The turn that the vehicle will take at the end of its road. Undefined on a road that leaves the
   * district.
   */
  turn: Turn | undefined;
  /** Position of the vehicle's front, in metres from the start of the road. */
  m: number;
  /** The vehicle's speed during the last step. */
  speedMps: number;
  /** The vehicle's accumulated delay, including the time it waited to enter the district. */
  delayS: number;
  /** The number of the last simulation step in which the vehicle moved or entered a lane. */
  step: number;
}

/** A vehicle's crossing of a stop line. */
export interface StopLineCrossing {
  readonly vehicle: Vehicle;
  readonly turn: Turn;
  /** Exact time at which the vehicle crossed the stop line. */
  readonly atMs: number;
}

/** A lane and its vehicles, ordered from front to back. */
export interface Queue {
  readonly lane: Lane;
  readonly vehicles: Vehicle[];
  /** Time at which the most recent vehicle crossed the lane's stop line. */
  passedMs: number;
  /**
   * If a vehicle crossed the stop line during this simulation step, its position at the start of
   * the step. Otherwise undefined.
   */
  passedM: number | undefined;
  /** True if the first vehicle is waiting because the road ahead has no space. */
  isBlocked: boolean;
}
