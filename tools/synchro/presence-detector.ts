/** Turns samples of the vehicles in a stop-line zone into the readings of a presence loop. */
import type { LoopReading } from '../../protocol/cabinet/sensor-readings.ts';

export class PresenceDetector {
  readonly lane: string;
  readonly #groups: readonly string[];
  #vehicles: readonly string[] = [];
  #gapS = 0;
  #interval = { passed: 0, occupiedS: 0, totalS: 0 };

  constructor(lane: string, groups: readonly string[]) {
    this.lane = lane;
    this.#groups = groups;
  }

  sample(vehicles: readonly string[], stepS: number): void {
    const isOccupied = vehicles.length > 0;
    this.#interval.passed += this.#vehicles.filter((id) => !vehicles.includes(id)).length;
    this.#interval.occupiedS += isOccupied ? stepS : 0;
    this.#interval.totalS += stepS;
    this.#gapS = isOccupied ? 0 : this.#gapS + stepS;
    this.#vehicles = vehicles;
  }

  /** Returns the reading for the samples since the previous one. */
  read(): LoopReading {
    const { passed, occupiedS, totalS } = this.#interval;
    this.#interval = { passed: 0, occupiedS: 0, totalS: 0 };
    return {
      kind: 'loop',
      loop: this.lane,
      place: 'stopLine',
      distanceM: 0,
      lanes: [this.lane],
      groups: [...this.#groups],
      passed,
      occupancy: occupiedS / totalS,
      gapS: this.#gapS,
    };
  }
}
