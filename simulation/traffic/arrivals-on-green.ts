/**
 * Records when each vehicle would reach its stop line if nothing held it up, like an advance
 * detector that knows the speed limit (setback detection; Day et al. 2014, "Performance measures
 * for traffic signal systems", Purdue). The share of arrivals during green shows how well the
 * signals fit the traffic, whatever queue is there. It does not depend on what the nodes sense.
 */

import type { Sighting } from './sighting.ts';

/**
 * Vehicles are detected at this distance from the stop line, or where they start if that is nearer.
 * In metres.
 */
const SETBACK_M = 120;

export interface Arrival {
  readonly intersection: string;
  readonly group: string;
  /** In seconds of the clock that `observe` is called with. */
  readonly atS: number;
}

export class Arrivals {
  readonly all: Arrival[] = [];
  readonly #speedOf: (intersection: string, group: string) => number;
  /** The intersection at which each vehicle was detected last. */
  #noticed = new Map<string, string>();

  /** `speedOf`: the speed limit of a group's approach, in metres a second. */
  constructor(speedOf: (intersection: string, group: string) => number) {
    this.#speedOf = speedOf;
  }

  /** Takes the sightings of all vehicles at one instant. */
  observe(timeS: number, sightings: readonly Sighting[]): void {
    const noticed = new Map<string, string>();
    for (const { vehicle, intersection, group, distanceM } of sightings) {
      if (distanceM > SETBACK_M) continue;
      noticed.set(vehicle, intersection);
      if (this.#noticed.get(vehicle) === intersection) continue;
      const atS = timeS + distanceM / this.#speedOf(intersection, group);
      this.all.push({ intersection, group, atS });
    }
    this.#noticed = noticed;
  }
}
