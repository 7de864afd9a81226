/**
 * Queues vehicles at the district boundary until their entry road has space, and adds the waiting
 * time to their delay.
 */

import type { Road, TurnChoice } from './road-network.ts';
import { STEP_MS, type Vehicle } from './vehicle.ts';

interface WaitingVehicle {
  readonly atMs: number;
  readonly vehicle: Vehicle;
  readonly choice: TurnChoice | undefined;
}

export class Entrances {
  readonly #waiting = new Map<Road, WaitingVehicle[]>();

  /** Number of vehicles waiting to enter the district. */
  get count(): number {
    return [...this.#waiting.values()].reduce((sum, { length }) => sum + length, 0);
  }

  /** Queues a vehicle at the start of an entry road. */
  arrive(road: Road, arrival: WaitingVehicle): void {
    this.#waiting.getOrInsert(road, []).push(arrival);
  }

  /**
   * Admits vehicles in arrival order. The first vehicle in a queue blocks the others until there is
   * space for it.
   */
  admit(
    untilMs: number,
    enter: (vehicle: Vehicle, road: Road, choice?: TurnChoice) => boolean,
  ): void {
    for (const [road, waiting] of this.#waiting) {
      for (let first = waiting[0]; first; first = waiting[0]) {
        if (!enter(first.vehicle, road, first.choice)) break;
        first.vehicle.delayS = Math.max(0, untilMs - STEP_MS - first.atMs) / 1000;
        waiting.shift();
      }
    }
  }
}
