/**
 * Holds vehicles at the edge of the district until their road has room, and counts their waiting
 * time.
 */

import type { Choice, Road } from './roads.ts';
import { STEP_MS, type Vehicle } from './vehicle.ts';

interface Waiting {
  readonly atMs: number;
  readonly vehicle: Vehicle;
  readonly choice: Choice | undefined;
}

export class Entrances {
  readonly #waiting = new Map<Road, Waiting[]>();

  /** How many vehicles wait. */
  get count(): number {
    return [...this.#waiting.values()].reduce((sum, { length }) => sum + length, 0);
  }

  /** A vehicle arrives at the beginning of a road. */
  arrive(road: Road, one: Waiting): void {
    const waiting = this.#waiting.get(road);
    if (waiting) waiting.push(one);
    else this.#waiting.set(road, [one]);
  }

  /**
   * Vehicles enter in the order of their arrival; the first one holds up the others until it has
   * room.
   */
  letIn(untilMs: number, enter: (vehicle: Vehicle, road: Road, choice?: Choice) => boolean): void {
    for (const [road, waiting] of this.#waiting) {
      for (let first = waiting[0]; first; first = waiting[0]) {
        if (!enter(first.vehicle, road, first.choice)) break;
        first.vehicle.delayS = Math.max(0, untilMs - STEP_MS - first.atMs) / 1000;
        waiting.shift();
      }
    }
  }
}
