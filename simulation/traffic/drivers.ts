/**
 * Generates demand: which vehicles enter the district when, and which way they turn. Arrivals on
 * each road are a Poisson process, and at each intersection most vehicles drive straight on. The
 * same seed and demand give the same vehicles.
 */
import type { Plan } from '../../protocol/district/plan.ts';
import { ordinaryDemand, SHARES } from './ordinary-demand.ts';
import type { Choice, Road, Roads } from './roads.ts';

/** Random numbers from 0 to less than 1, with an independent stream for each name. */
export type Chance = (name: string) => () => number;

const HOUR_MS = 3_600_000;

interface Entry {
  readonly road: Road;
  /** The road's part of the total demand. */
  readonly share: number;
  readonly draw: () => number;
  nextMs: number;
}

export class Drivers {
  /** The demand that the greens of the district serve easily. In vehicles an hour. */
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
   * Changes the demand from `nowMs` on. Pending arrivals are drawn anew, which is right because a
   * Poisson process has no memory.
   */
  demand(perHour: number, nowMs: number): void {
    this.#perHour = perHour;
    for (const entry of this.#entries) this.#next(entry, nowMs);
  }

  /** The arrivals before an instant, road by road. */
  *until(untilMs: number): Generator<{ road: Road; atMs: number }> {
    for (const entry of this.#entries) {
      while (entry.nextMs < untilMs) {
        const { road, nextMs: atMs } = entry;
        this.#next(entry, atMs);
        yield { road, atMs };
      }
    }
  }

  /** Draws the turn at the end of a road; undefined where the road leads out of the district. */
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
