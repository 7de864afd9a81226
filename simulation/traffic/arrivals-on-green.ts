/**
 * Records when each vehicle would reach its stop line at free-flow speed, like an advance detector
 * that knows the speed limit (setback detection; Day et al. 2014, "Performance measures for traffic
 * signal systems", Purdue). The share of arrivals on green measures how well the signal timing fits
 * the traffic, regardless of queues. The measure is independent of the nodes' own sensors.
 */

import type { VehicleObservation } from './vehicle-observation.ts';

/**
 * Distance from the stop line at which vehicles are detected. A vehicle that starts closer is
 * detected at its starting position.
 */
export const SETBACK_M = 120;

export interface Arrival {
  readonly intersection: string;
  readonly group: string;
  /** Projected arrival time at the stop line, in seconds on the clock passed to `observe`. */
  readonly atS: number;
}

export class ArrivalRecorder {
  readonly all: Arrival[] = [];
  readonly #speedOf: (intersection: string, group: string) => number;
  /** The intersection at which each vehicle was last detected. */
  #detected = new Map<string, string>();

  /**
   * Takes a callback that returns the speed limit on a signal group's approach, in metres per
   * second.
   */
  constructor(speedOf: (intersection: string, group: string) => number) {
    this.#speedOf = speedOf;
  }

  /** Records new arrivals from the positions of all vehicles at one point in time. */
  observe(timeS: number, sightings: readonly VehicleObservation[]): void {
    const detected = new Map<string, string>();
    for (const { vehicle, intersection, group, distanceM } of sightings) {
      if (distanceM > SETBACK_M) continue;
      detected.set(vehicle, intersection);
      if (this.#detected.get(vehicle) === intersection) continue;
      const atS = timeS + distanceM / this.#speedOf(intersection, group);
      this.all.push({ intersection, group, atS });
    }
    this.#detected = detected;
  }
}
