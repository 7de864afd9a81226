/**
 * Records a run for its statistics and diagrams: lamp changes, arrivals and, for a limited period,
 * the position of every vehicle. Times are in milliseconds since the start of the scenario.
 */

import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { Arrivals } from '../../../simulation/traffic/arrivals-on-green.ts';
import {
  type Change,
  greensOf,
  type Span,
  shownStrip,
} from '../../../simulation/traffic/lamp-strip.ts';
import type { Sighting } from '../../../simulation/traffic/sighting.ts';
import type { SumoNetwork } from '../sumo-network.ts';

/** The positions of all vehicles at one point in time. */
export interface Moment {
  readonly ms: number;
  readonly sightings: readonly Sighting[];
}

/** The number of arrivals, and the number of those that arrived on green. */
export interface OnGreen {
  readonly arrivals: number;
  readonly onGreen: number;
}

/** Default urban speed limit, used for signal groups without a known lane. */
const TOWN_MPS = 13.9;

export class Recording {
  readonly moments: Moment[] = [];
  readonly #arrivals: Arrivals;
  readonly #changes = new Map<string, Change[]>();
  readonly #span: Span | undefined;
  #nowMs = 0;

  /** @param span - The period in which vehicle positions are recorded. */
  constructor(district: District, roads: Pick<SumoNetwork, 'edges'>, span?: Span) {
    this.#span = span;
    this.#arrivals = new Arrivals(speedsOf(district, roads));
  }

  show(intersection: string, lamps: Lamps, atMs: number): void {
    const changes = this.#changes.get(intersection);
    if (changes) changes.push({ atMs, lamps });
    else this.#changes.set(intersection, [{ atMs, lamps }]);
  }

  observe(ms: number, sightings: readonly Sighting[]): void {
    this.#nowMs = ms;
    this.#arrivals.observe(ms / 1000, sightings);
    if (this.#span && ms >= this.#span.fromMs && ms <= this.#span.toMs) {
      this.moments.push({ ms, sightings });
    }
  }

  /** The period from the start of the scenario to the latest recorded step. */
  get whole(): Span {
    return { fromMs: 0, toMs: this.#nowMs };
  }

  changesOf(intersection: string): readonly Change[] {
    return this.#changes.get(intersection) ?? [];
  }

  /** Returns the sorted free-flow arrival times at these signal groups. */
  arrivalsAt(intersection: string, groups: readonly string[]): number[] {
    return this.#arrivals.all
      .filter((one) => one.intersection === intersection && groups.includes(one.group))
      .map(({ atS }) => atS * 1000)
      .filter((ms) => ms <= this.#nowMs)
      .sort((a, b) => a - b);
  }

  onGreen(intersection: string, groups: readonly string[]): OnGreen {
    const greens = greensOf(shownStrip(this.changesOf(intersection), groups, this.whole));
    const arrivals = this.arrivalsAt(intersection, groups);
    let place = 0;
    const onGreen = arrivals.filter((ms) => {
      while ((greens[place]?.toMs ?? Number.POSITIVE_INFINITY) <= ms) place += 1;
      return (greens[place]?.fromMs ?? Number.POSITIVE_INFINITY) <= ms;
    });
    return { arrivals: arrivals.length, onGreen: onGreen.length };
  }

  /** Sums the arrivals, and the arrivals on green, over all signal groups. */
  total({ intersections }: District): OnGreen {
    let [arrivals, onGreen] = [0, 0];
    for (const { id, groups } of intersections) {
      for (const group of groups) {
        const one = this.onGreen(id, [group.id]);
        arrivals += one.arrivals;
        onGreen += one.onGreen;
      }
    }
    return { arrivals, onGreen };
  }
}

export const percentOf = ({ arrivals, onGreen }: OnGreen): number =>
  arrivals > 0 ? (100 * onGreen) / arrivals : 0;

/**
 * Returns a look-up for each signal group's approach speed: the highest speed limit of its lanes.
 */
const speedsOf = ({ intersections }: District, { edges }: Pick<SumoNetwork, 'edges'>) => {
  const lanes = new Map(
    [...edges.values()].flatMap((edge) => edge.lanes.map(({ id, speedMps }) => [id, speedMps])),
  );
  const speeds = new Map(
    intersections.flatMap(({ id, groups }) =>
      groups.map(({ id: group, movements = [] }) => {
        const limits = movements.flatMap(({ from }) => lanes.get(from) ?? []);
        return [`${id} ${group}`, limits.length > 0 ? Math.max(...limits) : TOWN_MPS] as const;
      }),
    ),
  );
  return (intersection: string, group: string) =>
    speeds.get(`${intersection} ${group}`) ?? TOWN_MPS;
};
