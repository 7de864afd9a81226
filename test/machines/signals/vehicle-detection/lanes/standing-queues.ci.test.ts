/** Tests what vehicle detection measures of a queue: its discharge, and what blocks it. */

import { describe, expect, test } from 'vitest';
import { arrivalsMachine } from '../../../../../machines/signals/vehicle-detection/arrivals.ts';
import type { Lamps } from '../../../../../protocol/cabinet/lamp.ts';
import type {
  LoopReading,
  Reading,
  Sensing,
  VehicleReading,
} from '../../../../../protocol/cabinet/sensor-readings.ts';
import { MachineRunner, only } from '../../../machine-runner.ts';
import { junction } from '../../signal-control/traffic-estimates.ts';

type Source = (second: number) => Reading[];

const loop = (id: string, passed: number, occupancy: number, gapS = 0): LoopReading => ({
  kind: 'loop',
  place: 'stopLine',
  loop: id,
  distanceM: 2,
  lanes: [id],
  groups: [id],
  passed,
  occupancy,
  gapS,
});
const advance = (passed: number, gapS: number): LoopReading => ({
  ...loop('a', passed, 0, gapS),
  place: 'advance',
  loop: 'a-advance',
  distanceM: 70,
});
const car = (k: number, rest: Partial<VehicleReading> = {}): Reading => ({
  kind: 'vehicle',
  place: 'approach',
  vehicle: `v${k}`,
  lane: 'a',
  group: 'a',
  distanceM: 1,
  speedMps: 0,
  ...rest,
});

/** Returns a function that feeds readings for some seconds, and returns the last estimate. */
const startDetection = (sensing: Sensing, intersection = junction) => {
  const runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
  return (seconds: number, lamps: Lamps, source: Source) => {
    runner.send({ type: 'lamps.shown', lamps: { a: 'red', b: 'red', ...lamps } });
    for (let second = 0; second < seconds; second += 1) {
      runner.pass(1000);
      runner.send({ type: 'sensors.read', sensing, stepS: 1, readings: source(second) });
    }
    return only(
      runner.emitted.map(({ event }) => event),
      'arrivals.expected',
    ).at(-1);
  };
};

test.each([
  ['all', 6, false],
  ['half', 12, true],
])(
  'if an advance loop counts %s of the vehicles (one in %i s), more are assumed: %s',
  (_, everyS, isAssumed) => {
    const run = startDetection('loops');
    run(120, { a: 'green' }, (second) => [
      second % 6 === 5 ? loop('a', 1, 0.5) : loop('a', 0, 0, (second % 6) + 1),
      advance(second % everyS === 0 ? 1 : 0, second % everyS),
    ]);
    const queue = run(30, {}, () => [loop('a', 0, 1), advance(0, 9)])?.lanes[0]?.vehicles ?? [];
    expect(queue.length > 2).toBe(isAssumed);
  },
);

test('a slow vehicle on a loop does not block its lane, but one that stays does', () => {
  const run = startDetection('loops');
  run(10, { a: 'green' }, (second) => [loop('a', second % 2, 0.5)]);
  const cover = () => run(3, { a: 'green' }, () => [loop('a', 0, 1)])?.stuck;
  expect([cover(), cover()]).toEqual([[], ['a']]);
});

describe.each<[Sensing, Source]>([
  ['loops', (second) => [loop('a', second % 5 === 2 ? 1 : 0, 1)]],
  ['vehicles', (second) => [car(Math.floor(second / 5))]],
])('with %s, a queue that loses a vehicle every 5 s', (sensing, source) => {
  const measure = (seconds: number, lamps: Lamps) =>
    startDetection(sensing)(seconds, lamps, source)?.lanes[0]?.permissive;

  test('gradually sets the headway of a permissive green', () => {
    expect(measure(20, { a: 'greenPermissive' })?.headwayS).toBeCloseTo(3, 0);
    expect(measure(400, { a: 'greenPermissive' })?.headwayS).toBeCloseTo(5, 0);
  });

  test('does not blame a permissive green if a protected one is as slow', () => {
    const run = startDetection(sensing);
    run(100, { a: 'green' }, source);
    const expected = run(100, { a: 'greenPermissive' }, source);
    expect(expected?.lanes[0]?.permissive?.headwayS).toBeCloseTo(2, 0);
  });

  test('sets none during a protected green', () => {
    expect(measure(20, { a: 'green' })).toBeUndefined();
  });
});

test('a vehicle behind a waiting turn needs the protected turn, and its exit is not blocked', () => {
  const source = () => [car(1, { place: 'inside', group: 'b' }), car(2)];
  const expected = startDetection('vehicles')(8, { a: 'green', b: 'greenPermissive' }, source);
  expect(expected).toMatchObject({ stuck: [], barred: ['b'] });
  expect(expected?.lanes[0]?.vehicles.map(({ groups }) => groups)).toEqual([['b'], ['a']]);
});

test('the estimate says when a waiting signal group will be overdue', () => {
  const expected = startDetection('vehicles')(20, {}, () => [car(1)]);
  expect(expected?.due).toEqual([{ group: 'a', inS: 100 }]);
});

test('a lane stays blocked for longer after each unused green, until its vehicle moves', () => {
  const run = startDetection('vehicles');
  const measureBlockedS = () => {
    run(7, { a: 'green' }, () => [car(1)]);
    const reds = Array.from({ length: 60 }, () => run(1, {}, () => [car(1)]));
    return 1 + reds.filter((expected) => expected?.stuck.includes('a')).length;
  };
  expect(Array.from({ length: 4 }, measureBlockedS)).toEqual([8, 16, 32, 48]);
  run(1, { a: 'green' }, () => [car(1, { speedMps: 2 })]);
  expect(measureBlockedS()).toBe(8);
});
