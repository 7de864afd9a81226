/** Test districts for the queue model, and a helper that runs the model with fixed-time signals. */
import { fileURLToPath } from 'node:url';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import {
  createDistrict,
  createSignalGroup,
} from '../../../simulation/district/generated-district.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { QueueModel } from '../../../simulation/traffic/queue-model.ts';
import type { StopLineCrossing } from '../../../simulation/traffic/vehicle.ts';
import { type FixedLamps, fixedLamps } from './fixed-lamps.ts';

export const readBundledDistrict = (name: 'arterial' | 'shared'): District =>
  readDistrict(fileURLToPath(new URL(`../../../districts/${name}.json`, import.meta.url)));

/** Creates a west-to-east street through `count` intersections, without side streets. */
export const street = (count: number, lengthM = 150): District => {
  const indices = Array.from({ length: count }, (_, k) => k);
  return {
    ...createDistrict(count),
    intersections: indices.map(
      (k): Intersection => ({
        id: `x${k}`,
        node: `n${k}`,
        position: [k * lengthM, 0],
        groups: [
          {
            ...createSignalGroup('W-s'),
            movements: [{ link: 0, from: `x${k}.W`, to: `x${k}.E`, direction: 's' }],
          },
        ],
        conflicts: [],
        yields: [],
        stages: [{ id: 'we', green: ['W-s'] }],
      }),
    ),
    links: indices
      .slice(1)
      .map((k): Link => ({ from: `x${k - 1}`, to: `x${k}`, lengthM, speedMps: 15 })),
    timing: lan(),
  };
};

export interface TrafficRunOptions {
  readonly district: District;
  readonly seed?: number;
  readonly perHour?: number;
  readonly greenMs?: number;
}

export interface TrafficRun {
  readonly model: QueueModel;
  readonly lamps: ReadonlyMap<string, FixedLamps>;
  /**
   * Runs the model for `seconds`. After each second, calls `each` with the vehicles that passed a
   * stop line.
   */
  run(seconds: number, each?: (passings: readonly StopLineCrossing[]) => void): void;
}

/** Sets up a queue model of a district under fixed-time control. It runs for up to two hours. */
export const createTrafficRun = ({
  district,
  seed = 1,
  perHour,
  greenMs = 12_000,
}: TrafficRunOptions): TrafficRun => {
  const model = modelOf({ district, seed, ...(perHour !== undefined && { perHour }) });
  const [plan] = district.plans;
  const lamps = new Map(
    district.intersections.map((one) => [
      one.id,
      fixedLamps(one, { untilMs: 7_200_000, greenMs, ...(plan && { plan }) }),
    ]),
  );
  const shown = new Map<string, number>();
  return {
    model,
    lamps,
    run(seconds, each) {
      for (let second = 0; second < seconds; second += 1) {
        for (const [id, { changes }] of lamps) {
          let next = shown.get(id) ?? 0;
          for (let one = changes[next]; one && one.atMs <= model.nowMs; one = changes[next]) {
            model.setLamps(id, one.lamps, one.atMs);
            next += 1;
          }
          shown.set(id, next);
        }
        const passings = model.step();
        each?.(passings);
      }
    },
  };
};

export const modelOf = ({
  district,
  seed = 1,
  perHour,
}: Omit<TrafficRunOptions, 'greenMs'>): QueueModel => {
  const { intersections, links, plans } = district;
  const chance = (name: string) => createRandom(seed, name).next;
  return new QueueModel({ intersections, links, plans, random: chance, perHour, startMs: 0 });
};
