/** Tests that the sensors of the queue model produce valid readings that agree with the traffic. */
import { Compile } from 'typebox/compile';
import { expect, test } from 'vitest';
import {
  type Read,
  readSchema,
  SENSING,
  type Sensing,
} from '../../../protocol/cabinet/sensor-readings.ts';
import { QueueSensors } from '../../../simulation/traffic/queue-sensors.ts';
import { driven, shipped } from './driven-districts.ts';

const district = shipped('arterial');
const isRead = Compile(readSchema);

/** Runs the model for `seconds` and returns the readings of all intersections for each second. */
const readings = (sensing: Sensing, seconds: number) => {
  const { model, run } = driven({ district, perHour: 3000 });
  const sensors = new QueueSensors(model, sensing);
  const said: Map<string, Read>[] = [];
  let passed = 0;
  run(seconds, (passings) => {
    passed += passings.length;
    said.push(sensors.read(passings));
  });
  return { model, said, passed };
};

test.each(SENSING)('readings of %s match the schema at every intersection', (sensing) => {
  const { said } = readings(sensing, 60);
  for (const reads of said) {
    expect([...reads.keys()].sort()).toEqual(district.intersections.map(({ id }) => id).sort());
    for (const read of reads.values()) expect(isRead.Check(read)).toBe(true);
  }
});

test('loops at the stop lines count each passing vehicle once', () => {
  const { said, passed } = readings('loops', 300);
  const counts = said.flatMap((reads) =>
    [...reads.values()].flatMap(({ readings: all }) =>
      all.map((one) => (one.kind === 'loop' && one.place === 'stopLine' ? one.passed : 0)),
    ),
  );
  expect(passed).toBeGreaterThan(200);
  expect(counts.reduce((sum, count) => sum + count, 0)).toBe(passed);
});

test('on and off edges of each loop alternate, and each passing vehicle causes both', () => {
  const { said, passed } = readings('loops', 300);
  const on = new Map<string, number>();
  let left = 0;
  for (const reads of said) {
    for (const { edges = [] } of reads.values()) {
      for (const { loop, isOn, agoS } of edges) {
        expect(agoS).toBeGreaterThanOrEqual(0);
        on.set(loop, (on.get(loop) ?? 0) + (isOn ? 1 : -1));
        if (!isOn && loop.startsWith('stopLine')) left += 1;
      }
    }
  }
  expect([...on.values()].every((count) => count === 0 || count === 1)).toBe(true);
  // Some vehicles have crossed the stop line while their rear is still on the loop.
  expect(passed - left).toBeGreaterThanOrEqual(0);
  expect(passed - left).toBeLessThan(10);
});

test('lane and vehicle readings report the same vehicles, all within 200 m', () => {
  const count = (sensing: Sensing) => {
    const last = readings(sensing, 150).said.at(-1) ?? new Map<string, Read>();
    return [...last].map(([id, { readings: all }]) => [
      id,
      all.reduce((sum, one) => sum + (one.kind === 'lane' ? one.vehicles : 1), 0),
    ]);
  };
  expect(count('lanes')).toEqual(count('vehicles'));
  const { said } = readings('vehicles', 150);
  const far = said.flatMap((reads) => [...reads.values()].flatMap((read) => read.readings));
  for (const one of far) {
    if (one.kind === 'vehicle') expect(one.distanceM).toBeLessThanOrEqual(200);
  }
  expect(far.length).toBeGreaterThan(1000);
});
