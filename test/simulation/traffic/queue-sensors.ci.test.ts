/** Tests that the sensors of the queue model produce valid readings that agree with the traffic. */
import { Compile } from 'typebox/compile';
import { expect, test } from 'vitest';
import {
  SENSING,
  type Sensing,
  type SensorFrame,
  sensorFrameSchema,
} from '../../../protocol/cabinet/sensor-readings.ts';
import { QueueSensors } from '../../../simulation/traffic/queue-sensors.ts';
import { createTrafficRun, readBundledDistrict } from './driven-districts.ts';

const district = readBundledDistrict('arterial');
const isRead = Compile(sensorFrameSchema);

/** Runs the model for `seconds` and returns the readings of all intersections for each second. */
const readings = (sensing: Sensing, seconds: number) => {
  const { model, run } = createTrafficRun({ district, perHour: 3000 });
  const sensors = new QueueSensors(model, sensing);
  const frames: Map<string, SensorFrame>[] = [];
  let passed = 0;
  run(seconds, (passings) => {
    passed += passings.length;
    frames.push(sensors.read(passings));
  });
  return { model, frames, passed };
};

test.each(SENSING)('readings of %s match the schema at every intersection', (sensing) => {
  const { frames } = readings(sensing, 60);
  for (const reads of frames) {
    expect([...reads.keys()].sort()).toEqual(district.intersections.map(({ id }) => id).sort());
    for (const read of reads.values()) expect(isRead.Check(read)).toBe(true);
  }
});

test('loops at the stop lines count each passing vehicle once', () => {
  const { frames, passed } = readings('loops', 300);
  const counts = frames.flatMap((reads) =>
    [...reads.values()].flatMap(({ readings: all }) =>
      all.map((one) => (one.kind === 'loop' && one.place === 'stopLine' ? one.passed : 0)),
    ),
  );
  expect(passed).toBeGreaterThan(200);
  expect(counts.reduce((sum, count) => sum + count, 0)).toBe(passed);
});

test('on and off edges of each loop alternate, and each passing vehicle causes both', () => {
  const { frames, passed } = readings('loops', 300);
  const on = new Map<string, number>();
  let left = 0;
  for (const reads of frames) {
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
    const last = readings(sensing, 150).frames.at(-1) ?? new Map<string, SensorFrame>();
    return [...last].map(([id, { readings: all }]) => [
      id,
      all.reduce((sum, one) => sum + (one.kind === 'lane' ? one.vehicles : 1), 0),
    ]);
  };
  expect(count('lanes')).toEqual(count('vehicles'));
  const { frames } = readings('vehicles', 150);
  const far = frames.flatMap((reads) => [...reads.values()].flatMap((read) => read.readings));
  for (const one of far) {
    if (one.kind === 'vehicle') expect(one.distanceM).toBeLessThanOrEqual(200);
  }
  expect(far.length).toBeGreaterThan(1000);
});
