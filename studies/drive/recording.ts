/**
 * Records a run for its diagrams: lamp changes, arrivals and, for a limited period,
 * the position of every vehicle. Times are in milliseconds since the start of the scenario.
 */

import type { SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { ArrivalRecorder } from '../../simulation/traffic/arrivals-on-green.ts';
import {
  buildShownStrip,
  findGreenPeriods,
  type LampChange,
  type TimeRange,
} from '../../simulation/traffic/lamp-strip.ts';
import type { VehicleObservation } from '../../simulation/traffic/vehicle-observation.ts';

/** The positions of all vehicles at one point in time. */
export interface VehicleSnapshot {
  readonly ms: number;
  readonly sightings: readonly VehicleObservation[];
}

/** The number of arrivals, and the number of those that arrived on green. */
export interface ArrivalCounts {
  readonly arrivals: number;
  readonly onGreen: number;
}

/** Default urban speed limit, used for signal groups without a known lane. */
const DEFAULT_SPEED_MPS = 13.9;

export class Recording {
  readonly moments: VehicleSnapshot[] = [];
  readonly #arrivals: ArrivalRecorder;
  readonly #changes = new Map<string, LampChange[]>();
  readonly #span: TimeRange | undefined;
  #nowMs = 0;

  /** @param span - The period in which vehicle positions are recorded. Without it, only lamps are. */
  constructor(
    district: Pick<District, 'intersections'>,
    roads: Pick<SumoNetwork, 'edges'>,
    span?: TimeRange,
  ) {
    this.#span = span;
    this.#arrivals = new ArrivalRecorder(createSpeedLookup(district, roads));
  }

  show(intersection: string, lamps: Lamps, atMs: number): void {
    this.#changes.getOrInsert(intersection, []).push({ atMs, lamps });
  }

  observe(ms: number, sightings: readonly VehicleObservation[]): void {
    this.#nowMs = ms;
    if (!this.#span) return;
    this.#arrivals.observe(ms / 1000, sightings);
    if (ms >= this.#span.fromMs && ms <= this.#span.toMs) {
      this.moments.push({ ms, sightings });
    }
  }

  /** The period from the start of the scenario to the latest recorded step. */
  get whole(): TimeRange {
    return { fromMs: 0, toMs: this.#nowMs };
  }

  changesOf(intersection: string): readonly LampChange[] {
    return this.#changes.get(intersection) ?? [];
  }

  /**
   * Returns the sorted times at which vehicles would have reached these signal groups at free-flow
   * speed.
   */
  arrivalsAt(intersection: string, groups: readonly string[]): number[] {
    return this.#arrivals.all
      .filter((one) => one.intersection === intersection && groups.includes(one.group))
      .map(({ atS }) => atS * 1000)
      .filter((ms) => ms <= this.#nowMs)
      .sort((a, b) => a - b);
  }

  onGreen(intersection: string, groups: readonly string[], period = this.whole): ArrivalCounts {
    const greens = findGreenPeriods(
      buildShownStrip(this.changesOf(intersection), groups, this.whole),
    );
    const arrivals = this.arrivalsAt(intersection, groups).filter(
      (ms) => ms >= period.fromMs && ms <= period.toMs,
    );
    let index = 0;
    const onGreen = arrivals.filter((ms) => {
      while ((greens[index]?.toMs ?? Number.POSITIVE_INFINITY) <= ms) index += 1;
      return (greens[index]?.fromMs ?? Number.POSITIVE_INFINITY) <= ms;
    });
    return { arrivals: arrivals.length, onGreen: onGreen.length };
  }
}

export const computePercentOnGreen = ({ arrivals, onGreen }: ArrivalCounts): number =>
  arrivals > 0 ? (100 * onGreen) / arrivals : 0;

/**
 * Returns a look-up for each signal group's approach speed: the highest speed limit of its lanes.
 */
const createSpeedLookup = (
  { intersections }: Pick<District, 'intersections'>,
  { edges }: Pick<SumoNetwork, 'edges'>,
) => {
  const lanes = new Map(
    [...edges.values()].flatMap((edge) => edge.lanes.map(({ id, speedMps }) => [id, speedMps])),
  );
  const speeds = new Map(
    intersections.flatMap(({ id, groups }) =>
      groups.map(({ id: group, movements = [] }) => {
        const limits = movements.flatMap(({ from }) => lanes.get(from) ?? []);
        return [
          `${id} ${group}`,
          limits.length > 0 ? Math.max(...limits) : DEFAULT_SPEED_MPS,
        ] as const;
      }),
    ),
  );
  return (intersection: string, group: string) =>
    speeds.get(`${intersection} ${group}`) ?? DEFAULT_SPEED_MPS;
};
