/**
 * Generates traffic demand: when vehicles enter the district and which way they turn. Arrivals on
 * each entry road follow a Poisson process, and most vehicles go straight at each intersection. The
 * same seed and demand produce the same vehicles.
 */
import type { Plan } from '../../protocol/district/plan.ts';
import { estimateBaselineDemand, TURN_SHARES } from './baseline-demand.ts';
import type { Road, RoadNetwork, TurnChoice } from './road-network.ts';

/** Returns an independent stream of random numbers in [0, 1) for each name. */
export type RandomStreams = (name: string) => () => number;

const HOUR_MS = 3_600_000;

interface EntryRoad {
  readonly road: Road;
  /** The entry road's share of the total demand. */
  readonly share: number;
  readonly nextRandom: () => number;
  nextMs: number;
}

export class DemandGenerator {
  /**
   * The baseline demand in vehicles per hour, which the district's green times serve without
   * growing queues.
   */
  readonly ordinaryPerHour: number;
  readonly #entries: EntryRoad[];
  readonly #nextTurnRandom: () => number;
  #perHour = 0;

  constructor(roads: RoadNetwork, plan: Plan | undefined, random: RandomStreams) {
    const { perHour, shares } = estimateBaselineDemand(roads, plan);
    this.ordinaryPerHour = perHour;
    this.#nextTurnRandom = random('turns');
    this.#entries = roads.entries.map((road, k) => ({
      road,
      share: shares[k] ?? 0,
      nextRandom: random(`arrivals ${road.id}`),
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
  setDemand(perHour: number, nowMs: number): void {
    this.#perHour = perHour;
    for (const entry of this.#entries) this.#scheduleNextArrival(entry, nowMs);
  }

  /** Yields the vehicle arrivals before `untilMs`, grouped by entry road. */
  *arrivalsUntil(untilMs: number): Generator<{ road: Road; atMs: number }> {
    for (const entry of this.#entries) {
      while (entry.nextMs < untilMs) {
        const { road, nextMs: atMs } = entry;
        this.#scheduleNextArrival(entry, atMs);
        yield { road, atMs };
      }
    }
  }

  /**
   * Samples the turn that a vehicle takes at the end of a road. Returns undefined if the road
   * leaves the district.
   */
  sampleTurn(road: Road): TurnChoice | undefined {
    const { choices } = road;
    if (choices.length === 0) return undefined;
    const total = choices.reduce((sum, { direction }) => sum + TURN_SHARES[direction], 0);
    let remaining = this.#nextTurnRandom() * total;
    for (const choice of choices) {
      remaining -= TURN_SHARES[choice.direction];
      if (remaining < 0) return choice;
    }
    return choices.at(-1);
  }

  #scheduleNextArrival(entry: EntryRoad, fromMs: number): void {
    const perMs = (this.#perHour * entry.share) / HOUR_MS;
    entry.nextMs = perMs > 0 ? fromMs - Math.log(1 - entry.nextRandom()) / perMs : Infinity;
  }
}
