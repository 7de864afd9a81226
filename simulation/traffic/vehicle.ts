/**
 * The vehicles of the queue model, and the measured constants of driving with their sources.
 *
 * They are not shared with `machines/intersection-model/lane-groups.ts`, though some are equal:
 * those are what the controllers assume about traffic. A change of that assumption must not change
 * the traffic that the controllers are measured by.
 */
import type { Lane, Turn } from './roads.ts';

/** The step of the model. In milliseconds. */
export const STEP_MS = 1000;
/** The distance from front to front in a queue. In metres. */
export const JAM_M = 7.5;
/** Saturation flow of one lane (Highway Capacity Manual, ch. 19, rounded). */
export const SATURATION_PER_H = 1800;
export const HEADWAY_MS = 3_600_000 / SATURATION_PER_H;
/** Start-up lost time of a queue (ibid.). In milliseconds. */
export const LOST_MS = 2000;
/** Critical gap of a permissive left turn (ibid.). In seconds. */
export const GAP_S = 4.5;
/** The headway where no direction has priority. In milliseconds. */
export const ALL_WAY_MS = 2500;
/** A slower vehicle counts as standing, as for every sensor of the model. In metres a second. */
export const STANDING_MPS = 1.39;

export interface Vehicle {
  readonly id: number;
  lane: Lane;
  /** The turn at the end of the road; undefined on a road out of the district. */
  turn: Turn | undefined;
  /** The position of its front, from the beginning of the road. In metres. */
  m: number;
  /** In the last step. In metres a second. */
  speedMps: number;
  /** The delay so far, with the wait for room to enter. In seconds. */
  delayS: number;
  /** The last step in which it moved or entered. */
  step: number;
}

/** A vehicle that passed a stop line. */
export interface Passing {
  readonly vehicle: Vehicle;
  readonly turn: Turn;
  /** The exact instant. In milliseconds. */
  readonly atMs: number;
}

/** A lane and its vehicles, the first one first. */
export interface Queue {
  readonly lane: Lane;
  readonly vehicles: Vehicle[];
  /** When the last vehicle passed the stop line. */
  passedMs: number;
  /** The position, before this step, of the vehicle that passed in it. */
  passedM: number | undefined;
  /** Whether the first vehicle waits because there is no room ahead. */
  isBlocked: boolean;
}
