/**
 * Random traffic for one intersection: a queue of vehicles at each signal group, and push buttons.
 * Groups range from empty to oversaturated, so greens are skipped, gap out and max out.
 */
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Reading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import { pick, type Random } from '../../any-intersection.ts';

const ARRIVALS_PER_S = [0, 0.005, 0.03, 0.1, 0.7];
const DEPARTURES_PER_S = 0.5;
const QUEUE_MAX = 6;
const SPACING_M = 7;

interface Approach {
  readonly group: Group;
  readonly perS: number;
  readonly queue: string[];
}

export class RandomTraffic {
  readonly #random: Random;
  readonly #approaches: readonly Approach[];
  readonly #sensing: 'vehicles' | 'lanes';
  #vehicles = 0;

  constructor(random: Random, { groups }: Intersection) {
    this.#random = random;
    this.#approaches = groups.map((group) => ({
      group,
      perS: pick(random, ARRIVALS_PER_S),
      queue: [],
    }));
    this.#sensing = pick(random, ['vehicles', 'vehicles', 'lanes'] as const);
  }

  /** Advances one second. Returns the readings, the pressed buttons and the queued groups. */
  step(lamps: Lamps): { frame: SensorFrame; pressed: string[]; queued: string[] } {
    const random = this.#random;
    const pressed: string[] = [];
    for (const { group, perS, queue } of this.#approaches) {
      if (isGreen(lamps[group.id]) && random() < DEPARTURES_PER_S) queue.shift();
      if (random() >= perS) continue;
      this.#vehicles += 1;
      if (group.kind === 'pedestrian') pressed.push(group.id);
      else if (queue.length < QUEUE_MAX) queue.push(`v${this.#vehicles}`);
    }
    const roads = this.#approaches.filter(({ group }) => group.kind !== 'pedestrian');
    const readings = roads.flatMap((road) => this.#read(road, isGreen(lamps[road.group.id])));
    return {
      frame: { sensing: this.#sensing, stepS: 1, readings },
      pressed,
      queued: roads.filter(({ queue }) => queue.length > 0).map(({ group }) => group.id),
    };
  }

  #read({ group: { id, movements }, queue }: Approach, isMoving: boolean): Reading[] {
    const lane = movements?.[0]?.from ?? `${id}_0`;
    if (this.#sensing === 'lanes') {
      const counts = { vehicles: queue.length, queue: isMoving ? 0 : queue.length };
      return [{ kind: 'lane', nearM: 0, farM: 200, lanes: [lane], groups: [id], ...counts }];
    }
    const common = { kind: 'vehicle', lane, group: id } as const;
    const readings = queue.map(
      (vehicle, k): Reading => ({
        kind: 'vehicle',
        lane,
        group: id,
        vehicle,
        place: 'approach',
        distanceM: 1 + k * SPACING_M,
        speedMps: isMoving ? 5 : 0,
      }),
    );
    if (this.#random() < 0.03)
      readings.push({
        ...common,
        vehicle: `${id} inside`,
        place: 'inside',
        distanceM: 0,
        speedMps: 0,
      });
    return readings;
  }
}
