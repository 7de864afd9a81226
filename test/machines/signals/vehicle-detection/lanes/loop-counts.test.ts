/**
 * Tests how vehicles are counted when they change lanes between the upstream induction loop and the
 * stop line.
 */
import { describe, expect, test } from 'vitest';
import {
  estimateTraffic,
  initialEstimatorState,
} from '../../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Lamp } from '../../../../../protocol/cabinet/lamp.ts';
import type { LoopReading } from '../../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../../protocol/district/district.ts';
import { junction } from '../../signal-control/traffic-estimates.ts';

const lane = (id: string, approach: string) => ({ id, speedMps: 13.9, approach });
const sideBySide: Intersection = { ...junction, lanes: [lane('W_0', 'W'), lane('W_1', 'W')] };
const apart: Intersection = { ...junction, lanes: [lane('W_0', 'W'), lane('W_1', 'X')] };

/**
 * The vehicles counted on each of the two lanes in one sampling interval: `came` at the upstream
 * loops, and `left` at the stop line.
 */
interface Counted {
  readonly came?: readonly [number, number];
  readonly left?: readonly [number, number];
  /** For each lane, true if a vehicle is stopped at the stop line. */
  readonly stopped?: readonly [boolean, boolean];
}

const readings = ({ came = [0, 0], left = [0, 0], stopped = [false, false] }: Counted) =>
  ['W_0', 'W_1'].flatMap((id, k): LoopReading[] => {
    const rest = { kind: 'loop' as const, lanes: [id], groups: ['a'] };
    const isStopped = stopped[k] === true;
    return [
      {
        ...rest,
        loop: `line ${id}`,
        place: 'stopLine',
        distanceM: 2,
        passed: left[k] ?? 0,
        occupancy: isStopped ? 1 : 0,
        gapS: isStopped || left[k] ? 0 : 100,
      },
      {
        ...rest,
        loop: `far ${id}`,
        place: 'advance',
        distanceM: 69.5,
        passed: came[k] ?? 0,
        occupancy: 0,
        gapS: 100,
      },
    ];
  });

/** Returns the number of vehicles on each lane after the given one-second steps. */
const vehiclesAfter = (intersection: Intersection, steps: readonly Counted[], lamp: Lamp) => {
  let estimator = initialEstimatorState(intersection);
  let lanes: { lane: string; vehicles: unknown[] }[] = [];
  for (const step of steps) {
    const now = estimateTraffic(intersection, estimator, {
      read: { sensing: 'loops', stepS: 1, readings: readings(step) },
      lamps: { a: lamp },
    });
    estimator = now.estimator;
    lanes = now.expected.lanes;
  }
  return ['W_0', 'W_1'].map((id) => lanes.find(({ lane }) => lane === id)?.vehicles.length ?? 0);
};

describe('a vehicle that was expected on another lane', () => {
  const come = { came: [3, 0] } as const;
  const leave = { left: [0, 1] } as const;

  test('is removed from that lane when it leaves', () => {
    expect(vehiclesAfter(sideBySide, [come, leave], 'green')).toEqual([2, 0]);
    expect(vehiclesAfter(apart, [come, leave], 'green')).toEqual([3, 0]);
  });
});

test('a lane never holds more vehicles than fit between its loops, regardless of the count', () => {
  const steps = Array.from(
    { length: 60 },
    (): Counted => ({ came: [1, 0], stopped: [true, true] }),
  );
  expect(vehiclesAfter(sideBySide, steps, 'red')[0]).toBe(10);
});

describe('a counted queue that the stop-line loop does not detect', () => {
  const queueAfter = (vehicles: number, seconds: number, lamp: Lamp) => {
    const silence = Array.from({ length: seconds }, (): Counted => ({}));
    return vehiclesAfter(apart, [{ came: [vehicles, 0] }, ...silence], lamp)[0];
  };

  test('is kept at red, because its first vehicle may have been missed', () => {
    expect(queueAfter(8, 60, 'red')).toBe(8);
  });

  test('loses one vehicle per second of green once it is overdue, and then ends', () => {
    const queues = [9, 10, 11, 12, 15].map((seconds) => queueAfter(8, seconds, 'green'));
    expect(queues).toEqual([8, 7, 6, 5, 0]);
  });

  test('is discarded at red if its few vehicles may all have turned off', () => {
    expect(queueAfter(3, 12, 'red')).toBe(0);
  });
});
