/**
 * Generates traffic demand: when vehicles enter the district and which way they turn. Arrivals on
 * each entry road follow a Poisson process, and most vehicles go straight at each intersection. The
 * same seed and demand produce the same vehicles.
 */
import type { Plan } from '../../protocol/district/plan.ts';
import { ordinaryDemand, SHARES } from './ordinary-demand.ts';
import type { Choice, Road, Roads } from './roads.ts';

/** Returns an independent stream of random numbers in [0, 1) for each name. */
export type Chance = (name: string) => () => number;

const HOUR_MS = 3_600_000;

interface Entry {
  readonly road: Road;
  /** The entry road's share of the total demand. */
  readonly share: number;
  readonly draw: () => number;
  nextMs: number;
}

export class Drivers {
  /**
   * The baseline demand in vehicles per hour, which the district's green times serve without
   * growing queues.
   */
  readonly ordinaryPerHour: number;
  readonly #entries: Entry[];
  readonly #turns: () => number;
  #perHour = 0;

  constructor(roads: Roads, plan: Plan | undefined, chance: Chance) {
    const { perHour, shares } = ordinaryDemand(roads, plan);
    this.ordinaryPerHour = perHour;
    this.#turns = chance('turns');
    this.#entries = roads.entries.map((road, k) => ({
      road,
      share: shares[k] ?? 0,
      draw: chance(`arrivals ${road.id}`),
      nextMs: Number.POSITIVE_INFINITY,
    }));
  }

  get perHour(): number {
    return this.#perHour;
  }

  /**
   * Changes the demand from `nowMs` onwards. Resampling the pending arrivals is valid because a
   * Poisson process is memoryless.
   */
  demand(perHour: number, nowMs: number): void {
    this.#perHour = perHour;
    for (const entry of this.#entries) this.#next(entry, nowMs);
  }

  /** Yields the vehicle arrivals before `untilMs`, grouped by entry road. */
  *until(untilMs: number): Generator<{ road: Road; atMs: number }> {
    for (const entry of this.#entries) {
      while (entry.nextMs < untilMs) {
        const { road, nextMs: atMs } = entry;
        this.#next(entry, atMs);
        yield { road, atMs };
      }
    }
  }

  /**
   * Samples the turn that a vehicle takes at the end of a road. Returns undefined if the road
   * leaves the district.
   */
  choice(road: Road): Choice | undefined {
    const { choices } = road;
    if (choices.length === 0) return undefined;
    const total = choices.reduce((sum, { direction }) => sum + SHARES[direction], 0);
    let left = this.#turns() * total;
    for (const choice of choices) {
      left -= SHARES[choice.direction];
      if (left < 0) return choice;
    }
    return choices.at(-1);
  }

  #next(entry: Entry, fromMs: number): void {
    const perMs = (this.#perHour * entry.share) / HOUR_MS;
    entry.nextMs = perMs > 0 ? fromMs - Math.log(1 - entry.draw()) / perMs : Infinity;
  }
}
