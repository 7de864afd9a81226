/** A node that restarts without its sensors treats them as failed. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { createActor, SimulatedClock } from 'xstate';
import type { OpenSensors } from '../../actors/district/io/sensors.ts';
import { arrivalsMachine } from '../../machines/signals/vehicle-detection/arrivals.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import { hasWiringTable, withExpectedSensors } from '../../runtime/district/expected-sensors.ts';
import { temporaryFolder } from '../cabinet/quick-district.ts';
import { intersection } from '../gateways/inputs/fixtures.ts';

const vehicles: SensorFrame = {
  sensing: 'loops',
  stepS: 1,
  readings: [],
  undetected: ['north', 'south', 'left'],
};
const button = { ...vehicles, people: [{ group: 'east', waiting: 0 }] };
/** A call at the start, the alarm, and a call after the next walk. */
const FAILED = ['call east', 'lost', 'call east'];

/** Runs for 5 s, with a frame each second if there is one, and then ends a walk. */
const boot = async (data: string, frame?: SensorFrame, { isExpected = false } = {}) => {
  const clock = new SimulatedClock();
  const actor = createActor(arrivalsMachine, {
    clock,
    input: { id: 'n1', intersection, links: [] },
  }).start();
  const emitted: string[] = [];
  actor.on('lamps.input', ({ group }) => emitted.push(`call ${group}`));
  actor.on('arrivals.lost', () => emitted.push('lost'));
  let publish = (_: SensorFrame) => {};
  const socket: OpenSensors = (_, listener) => {
    publish = listener;
    return { close: () => {} };
  };
  const open = withExpectedSensors(socket, {
    data,
    isExpected,
    groups: () => intersection.groups,
    report: expect.fail,
  });
  open({ node: 'n1', intersection: intersection.id }, (read) =>
    actor.send({ type: 'sensors.read', ...read, at: clock.now() }),
  );
  await Promise.resolve();
  for (let k = 0; k < 5; k += 1) {
    clock.increment(1000);
    if (frame) publish(frame);
  }
  actor.send({ type: 'lamps.shown', lamps: { east: 'red' }, at: clock.now() });
  if (frame)
    await vi.waitFor(() => JSON.parse(readFileSync(join(data, 'SENSORS'), 'utf8')), {
      interval: 5,
      timeout: 10_000,
    });
  return emitted;
};

test.each([
  ['a button that is gone', button, undefined, FAILED],
  ['a button that is back', button, button, ['call east']],
  ['vehicle sensors that are gone', vehicles, undefined, ['lost']],
  ['no sensors', undefined, undefined, []],
])('a restart with %s', async (_, before, after, expected) => {
  const data = temporaryFolder();
  expect(await boot(data, before)).toEqual([]);
  expect(await boot(data, after)).toEqual(expected);
});

test('declared sensors are failed even if they have never reported', async () => {
  expect(await boot(temporaryFolder(), undefined, { isExpected: true })).toEqual(FAILED);
});

test('a truncated record puts every crossing on recall', async () => {
  const data = temporaryFolder();
  writeFileSync(join(data, 'SENSORS'), '');
  expect(await boot(data)).toEqual(FAILED);
});

test('a declared button is failed even if only other sensors have reported', async () => {
  const data = temporaryFolder();
  await boot(data, vehicles);
  expect(await boot(data, undefined, { isExpected: true })).toEqual(FAILED);
});

test('even a malformed wiring table declares the sensors of its intersection', () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'x1.wiring.json'), '{');
  const file = join(folder, 'town.json');
  expect(['x1', 'x2'].map((id) => hasWiringTable(file, id))).toEqual([true, false]);
});
