/** Tests what vehicle detection measures of a queue: its age, its discharge, and what blocks it. */

import { describe, expect, test } from 'vitest';
import { arrivalsMachine } from '../../../machines/vehicle-detection/arrivals.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type {
  Reading,
  Sensing,
  VehicleReading,
} from '../../../protocol/cabinet/sensor-readings.ts';
import { MachineRunner, only } from '../machine-runner.ts';
import { junction } from '../signal-control/traffic-estimates.ts';

type Source = (second: number) => Reading[];

const loop = (id: string, passed: number, occupancy: number, gapS = 0): Reading => ({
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

test('the queue at a loop lasts across greens, until a gap ends it', () => {
  const run = startDetection('loops');
  const stand = () => run(20, {}, () => [loop('a', 0, 1)])?.lanes[0]?.queueAgeS;
  expect(stand()).toBe(20);
  run(10, { a: 'green' }, (second) => [loop('a', second % 2, 0.5)]);
  expect(stand()).toBe(50);
  run(5, { a: 'green' }, (second) => [loop('a', 0, 0, second)]);
  expect(stand()).toBe(20);
});

describe.each<[Sensing, Source]>([
  ['loops', (second) => [loop('a', second % 5 === 2 ? 1 : 0, 1)]],
  ['vehicles', (second) => [car(Math.floor(second / 5))]],
])('with %s, a queue that loses a vehicle every 5 s', (sensing, source) => {
  const measure = (seconds: number, lamps: Lamps) =>
    startDetection(sensing)(seconds, lamps, source)?.lanes[0]?.permissive;

  test('gradually sets the headway of a permissive green', () => {
    expect(measure(10, { a: 'greenPermissive' })?.headwayS).toBeCloseTo(3, 0);
    expect(measure(200, { a: 'greenPermissive' })?.headwayS).toBeCloseTo(5, 0);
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
