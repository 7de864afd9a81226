/**
 * Tests the traffic estimate for sensors that count vehicles without identifying them: induction
 * loops, and cameras that cover a lane segment.
 */
import { describe, expect, test } from 'vitest';
import {
  estimateTraffic as expectTraffic,
  initialEstimatorState,
} from '../../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Lamp, Lamps } from '../../../../../protocol/cabinet/lamp.ts';
import type {
  LaneReading,
  LoopReading,
  Reading,
  Sensing,
} from '../../../../../protocol/cabinet/sensor-readings.ts';
import { junction } from '../../signal-control/traffic-estimates.ts';

const stretch = (
  vehicles: number,
  queue: number,
  rest: Partial<LaneReading> = {},
): LaneReading => ({
  kind: 'lane',
  nearM: 0,
  farM: 139,
  lanes: ['W_0'],
  groups: ['a'],
  vehicles,
  queue,
  ...rest,
});
const loop = (position: LoopReading['place'], rest: Partial<LoopReading> = {}): LoopReading => ({
  kind: 'loop',
  loop: position,
  place: position,
  distanceM: position === 'stopLine' ? 2 : 69.5,
  lanes: ['W_0'],
  groups: ['a'],
  passed: 0,
  occupancy: 0,
  gapS: 100,
  ...rest,
});

interface SensorStep {
  readonly readings: Reading[];
  readonly lamps: Lamps;
}

/**
 * Returns the traffic estimate after a series of sampling intervals, each with its own sensor
 * readings and lamp states.
 */
const estimateWithLamps = (sensing: Sensing, steps: readonly SensorStep[]) => {
  let estimator = initialEstimatorState(junction);
  let last: ReturnType<typeof expectTraffic>['expected'] | undefined;
  for (const { readings, lamps } of steps) {
    const step = expectTraffic(junction, estimator, {
      read: { sensing, stepS: 1, readings },
      lamps,
    });
    estimator = step.estimator;
    last = step.expected;
  }
  return last;
};

/** Returns the traffic estimate after the given readings, with constant lamp states. */
const estimateAfter = (
  sensing: Sensing,
  steps: readonly Reading[][],
  lamps: Lamps = { a: 'red' },
) =>
  estimateWithLamps(
    sensing,
    steps.map((readings) => ({ readings, lamps })),
  );
const times = (count: number, readings: Reading[]) => Array.from({ length: count }, () => readings);
const etas = (one: ReturnType<typeof estimateAfter>) =>
  one?.lanes[0]?.vehicles.map(({ etaS }) => Math.round(etaS)) ?? [];

describe('with a camera on a lane segment', () => {
  test('an arriving vehicle is assumed to advance until it joins the queue', () => {
    expect(etas(estimateAfter('lanes', [[stretch(1, 0)]]))).toEqual([11]);
    expect(etas(estimateAfter('lanes', times(4, [stretch(1, 0)])))).toEqual([8]);
    expect(etas(estimateAfter('lanes', [...times(2, [stretch(2, 0)]), [stretch(2, 1)]]))).toEqual([
      0, 9,
    ]);
  });

  test('the first vehicle is removed when the count drops by one', () => {
    const steps = [...times(3, [stretch(2, 2)]), [stretch(1, 1)]];
    const [vehicle] = estimateAfter('lanes', steps)?.lanes[0]?.vehicles ?? [];
    expect(etas(estimateAfter('lanes', steps))).toEqual([0]);
    expect(vehicle?.waitedS).toBeGreaterThan(1);
  });

  test('vehicles on a multi-lane segment are distributed across its lanes', () => {
    const upstream = stretch(4, 0, { nearM: 100, farM: 200, lanes: ['W_0', 'W_1'] });
    const expected = estimateAfter('lanes', [[stretch(0, 0), upstream]]);
    expect(expected?.lanes.map(({ vehicles }) => vehicles.length)).toEqual([2, 2]);
  });
});

describe('a leading vehicle that stays stopped while its lane has green', () => {
  const both = stretch(3, 3, { groups: ['a', 'b'] });

  test('is assumed to need a different signal group after a few seconds', () => {
    const first = (seconds: number) =>
      estimateAfter('lanes', times(seconds, [both]), { a: 'green', b: 'red' })?.lanes[0]
        ?.vehicles[0];
    expect(first(2)?.groups).toHaveLength(1);
    // No vehicle has departed for three seconds, and the first vehicle has been stopped for four
    // seconds.
    expect(first(8)?.groups).toEqual(['b']);
  });

  test('is still assumed to need that signal group when all lamps are red again', () => {
    const idle = times(8, [both]).map((readings) => ({
      readings,
      lamps: { a: 'green', b: 'red' },
    }));
    const red = times(3, [both]).map((readings) => ({ readings, lamps: { a: 'red', b: 'red' } }));
    const expected = estimateWithLamps('lanes', [...idle, ...red] as SensorStep[]);
    expect(expected?.lanes[0]?.vehicles[0]?.groups).toEqual(['b']);
  });

  test('is assumed to be waiting for a gap if one of the greens is permissive', () => {
    const expected = estimateAfter('lanes', times(9, [both]), { a: 'green', b: 'greenPermissive' });
    expect(expected?.lanes[0]?.vehicles[0]?.groups).toEqual(['b']);
    expect(expected?.stuck).toEqual([]);
    expect(expected?.barred).toEqual(['b']);
  });

  test('is treated as stuck if its lane has no other signal group', () => {
    const expected = estimateAfter('lanes', times(10, [stretch(3, 3)]), { a: 'green', b: 'red' });
    expect(expected?.stuck).toEqual(['a']);
  });

  test('is treated as stuck if it is stopped far upstream of the stop line', () => {
    const far = [stretch(0, 0, { farM: 10 }), stretch(4, 2, { nearM: 30, farM: 100 })];
    expect(estimateAfter('lanes', times(10, far), { a: 'green', b: 'red' })?.stuck).toEqual(['a']);
  });

  test('is not treated as stuck while the queue is discharging', () => {
    const leaving = [6, 6, 6, 5, 5, 4, 4, 3, 3, 2, 2].map((count) => [stretch(count, count - 1)]);
    expect(estimateAfter('lanes', leaving, { a: 'green', b: 'red' })?.stuck).toEqual([]);
  });
});

describe('a departing vehicle', () => {
  test('is not confused with the next vehicle that arrives', () => {
    const steps = [...times(4, [stretch(1, 1)]), [stretch(0, 0)], [stretch(1, 0)]];
    expect(etas(estimateAfter('lanes', steps, { a: 'green' }))).toEqual([11]);
  });

  test('is not assumed during red, when a lower count indicates a lane change', () => {
    const steps = [...times(12, [stretch(2, 2)]), [stretch(1, 1)], [stretch(2, 1)]];
    expect(etas(estimateAfter('lanes', steps))).toEqual([0, 11]);
    expect(estimateAfter('lanes', steps)?.lanes[0]?.vehicles[0]?.waitedS).toBeGreaterThan(10);
  });

  test('is not assumed while a vehicle may be between two segments', () => {
    const [near, far] = [{ farM: 10 }, { nearM: 22, farM: 92 }];
    const count = (n: number, k: number) => [stretch(n, 0, near), stretch(k, 0, far)];
    const steps = [count(0, 1), count(0, 1), count(0, 0), count(1, 0)];
    expect(estimateAfter('lanes', steps, { a: 'green' })?.inside).toBe(0);
    expect(etas(estimateAfter('lanes', steps, { a: 'green' }))).toHaveLength(1);
  });

  test('counts as inside the junction for one second, or for five seconds if it may have to yield', () => {
    const gone = (seconds: number, b: Lamp) =>
      estimateAfter(
        'lanes',
        [
          ...times(4, [stretch(1, 1, { groups: ['a', 'b'] })]),
          ...times(seconds, [stretch(0, 0, { groups: ['a', 'b'] })]),
        ],
        { a: 'green', b },
      )?.inside;
    expect([gone(1, 'red'), gone(2, 'red')]).toEqual([1, 0]);
    expect([gone(1, 'greenPermissive'), gone(5, 'greenPermissive')]).toEqual([1, 1]);
    expect(gone(6, 'greenPermissive')).toBe(0);
  });
});

describe('the turning movements of arriving vehicles', () => {
  /**
   * Returns test input in which, for each of the given lamp states, one vehicle arrives and
   * departs.
   */
  const leaving = (lamps: readonly Lamps[]): SensorStep[] =>
    lamps.flatMap((now) => [
      ...times(3, [stretch(1, 1, { groups: ['a', 'b'] })]).map((readings) => ({
        readings,
        lamps: now,
      })),
      { readings: [stretch(0, 0, { groups: ['a', 'b'] })], lamps: now },
    ]);
  const queue = {
    readings: [stretch(10, 10, { groups: ['a', 'b'] })],
    lamps: { a: 'red', b: 'red' } as Lamps,
  };
  const turns = (steps: SensorStep[]) =>
    estimateWithLamps('lanes', [...steps, queue])?.lanes[0]?.vehicles.map(({ groups }) =>
      groups.join(),
    ) ?? [];
  const [onlyA, onlyB] = [
    { a: 'green', b: 'red' },
    { a: 'red', b: 'green' },
  ] as Lamps[] as [Lamps, Lamps];

  test('are split evenly until departures have been observed', () => {
    expect(turns([]).filter((group) => group === 'a')).toHaveLength(5);
  });

  test('are learned from departures while only one signal group is green', () => {
    const most = leaving(Array.from({ length: 40 }, (_, k) => (k % 5 === 0 ? onlyB : onlyA)));
    const ofA = turns(most).filter((group) => group === 'a').length;
    expect(ofA).toBeGreaterThanOrEqual(7);
    expect(ofA).toBeLessThanOrEqual(9);
  });

  test('do not change while a vehicle stays in the queue', () => {
    const first = turns([]);
    const later = estimateWithLamps('lanes', [queue, queue, queue])?.lanes[0]?.vehicles.map(
      ({ groups }) => groups.join(),
    );
    expect(later).toEqual(first);
  });
});

describe('loops', () => {
  test('count vehicles in at the upstream loop and out at the stop line', () => {
    const come = [loop('stopLine'), loop('advance', { passed: 1 })];
    const none = [loop('stopLine'), loop('advance')];
    expect(etas(estimateAfter('loops', [come, none]))).toEqual([4]);
    const gone = [loop('stopLine', { passed: 1, gapS: 0 }), loop('advance')];
    expect(etas(estimateAfter('loops', [come, ...times(5, none), gone]))).toEqual([]);
  });

  test('detect a vehicle that is stopped at the stop line, regardless of the count', () => {
    const occupied = [loop('stopLine', { occupancy: 1, gapS: 0 }), loop('advance')];
    expect(etas(estimateAfter('loops', [occupied]))).toEqual([0]);
  });

  test('drop a vehicle that was counted in but never reached the stop line', () => {
    const come = [loop('stopLine'), loop('advance', { passed: 1 })];
    const none = [loop('stopLine'), loop('advance')];
    expect(etas(estimateAfter('loops', [come, ...times(12, none)]))).toEqual([]);
  });

  test('mark a group overdue 90 s after a counted vehicle goes missing, because it may be waiting between loops', () => {
    const quiet = [loop('stopLine'), loop('advance')];
    const came = [loop('stopLine'), loop('advance', { passed: 1 })];
    expect(estimateAfter('loops', times(120, quiet))?.overdue).toEqual([]);
    expect(estimateAfter('loops', [came, ...times(89, quiet)])?.overdue).toEqual([]);
    expect(estimateAfter('loops', [came, ...times(90, quiet)])?.overdue).toEqual(['a']);
    const served = [
      ...[came, ...times(30, quiet)].map((readings) => ({ readings, lamps: { a: 'red' as Lamp } })),
      { readings: quiet, lamps: { a: 'green' as Lamp } },
      ...times(120, quiet).map((readings) => ({ readings, lamps: { a: 'red' as Lamp } })),
    ];
    expect(estimateWithLamps('loops', served)?.overdue).toEqual([]);
  });

  test('detect a queue that reaches the upstream loop', () => {
    const full = [
      loop('stopLine', { occupancy: 1, gapS: 0 }),
      loop('advance', { occupancy: 1, gapS: 0 }),
    ];
    // A queue is assumed only after the loop has been occupied for three seconds, because a single
    // vehicle may stop on it briefly.
    expect(etas(estimateAfter('loops', times(2, full)))).toHaveLength(1);
    expect(etas(estimateAfter('loops', times(3, full)))).toHaveLength(9);
  });

  test('drop all counted vehicles together if none reaches the stop line', () => {
    const come = [loop('stopLine'), loop('advance', { passed: 3 })];
    const none = [loop('stopLine'), loop('advance')];
    expect(etas(estimateAfter('loops', [come, ...times(9, none)]))).toHaveLength(3);
    expect(etas(estimateAfter('loops', [come, ...times(10, none)]))).toEqual([]);
  });

  describe('an upstream loop that covers several lanes', () => {
    const lines = (first: Partial<LoopReading>, second: Partial<LoopReading>) => [
      loop('stopLine', { loop: 'l0', lanes: ['W_0'], ...first }),
      loop('stopLine', { loop: 'l1', lanes: ['W_1'], ...second }),
    ];
    const upstream = (passed: number) => loop('advance', { lanes: ['W_0', 'W_1'], passed });

    test('distributes arrivals in proportion to earlier departures', () => {
      const busy = times(60, [...lines({ passed: 1, gapS: 0 }, {}), upstream(1)]);
      const expected = estimateAfter('loops', [...busy, [...lines({}, {}), upstream(10)]], {
        a: 'green',
      });
      expect(expected?.lanes.find(({ lane }) => lane === 'W_0')?.vehicles.length).toBeGreaterThan(
        8,
      );
    });
  });
});
