/** Tests how a node serves lanes and crossings whose sensors are reported as failed or missing. */
import { expect, test } from 'vitest';
import { arrivalsMachine } from '../../../../machines/signals/vehicle-detection/arrivals.ts';
import type { Lamp } from '../../../../protocol/cabinet/lamp.ts';
import type {
  FailedSensor,
  Reading,
  SensorFrame,
} from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { crossing } from '../../../cabinet/crossing.ts';
import { MachineRunner } from '../../machine-runner.ts';

const intersection: Intersection = {
  ...crossing(),
  groups: crossing().groups.map((group) =>
    group.id === 'east' ? { ...group, kind: 'pedestrian', onCall: true } : group,
  ),
};
const VEHICLES = ['north', 'south', 'left'];

const loop = (id: string, occupancy = 0): Reading => ({
  kind: 'loop',
  loop: id,
  place: 'stopLine',
  distanceM: 0,
  lanes: [id],
  groups: [id],
  passed: 0,
  occupancy,
  gapS: occupancy > 0 ? 0 : 9,
});
const failure = (group: string, sensor = group): FailedSensor => ({
  sensor,
  fault: 'noActivity',
  reason: 'connection refused',
  lanes: [sensor],
  groups: [group],
});

const setUp = () => {
  const runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
  /** Runs an action and returns the events that it emits. */
  const collect = (action: () => void) => {
    const from = runner.emitted.length;
    action();
    return runner.emitted.slice(from).map(({ event }) => event);
  };
  const show = (east: Lamp) => collect(() => runner.send({ type: 'lamps.shown', lamps: { east } }));
  show('red');
  const read = (frame: Partial<SensorFrame>) =>
    collect(() => {
      runner.pass(1000);
      runner.send({ type: 'sensors.read', sensing: 'loops', stepS: 1, readings: [], ...frame });
    });
  const demand = (frame: Partial<SensorFrame>) =>
    read(frame).flatMap((event) =>
      event.type === 'arrivals.expected' ? event.lanes.map(({ lane }) => lane) : [],
    );
  return { read, show, demand, wait: (ms: number) => collect(() => runner.pass(ms)) };
};

const call = { type: 'lamps.input', input: 'call', group: 'east', active: true, isInternal: true };
const calls = (events: { type: string }[]) => events.filter(({ type }) => type === 'lamps.input');

test('a reported failure raises an alarm and recalls its group until it is no longer reported', () => {
  const { read, demand } = setUp();
  const frame = { readings: [loop('south')], failed: [failure('north')] };
  expect(read(frame)[0]).toMatchObject({ type: 'sensors.failed', reason: 'connection refused' });
  expect(demand(frame)).toEqual(['recall north']);
  const repaired = { readings: [loop('north'), loop('south')], failed: [] };
  expect(read(repaired)[0]).toEqual({ type: 'sensors.restored', sensor: 'north' });
  expect(demand(repaired)).toEqual([]);
});

test('a group without a sensor is on recall, without an alarm', () => {
  const events = setUp().read({ readings: [loop('south')], undetected: ['left'] });
  expect(events).toMatchObject([{ type: 'arrivals.expected', lanes: [{ lane: 'recall left' }] }]);
});

test('without any working vehicle sensor, the controller gets no estimate and runs its plan', () => {
  const { read } = setUp();
  expect(read({ undetected: VEHICLES })).toEqual([]);
  read({ readings: VEHICLES.map((id) => loop(id)) });
  const failed = VEHICLES.map((id) => failure(id));
  expect(read({ failed }).at(-1)?.type).toBe('arrivals.lost');
  expect(read({ failed })).toEqual([]);
});

test('a failed button calls its crossing at every red, until it is repaired', () => {
  const { read, show } = setUp();
  const frame = { undetected: VEHICLES, failed: [failure('east', 'people east')] };
  expect(calls([...read(frame), ...read(frame)])).toEqual([call]);
  expect([...show('green'), ...show('amber'), ...show('red'), ...show('red')]).toEqual([call]);
  read({ undetected: VEHICLES, failed: [], people: [{ group: 'east', waiting: 0 }] });
  expect([...show('green'), ...show('red')]).toEqual([]);
});

test('a button whose source falls silent calls its crossing at every red', () => {
  const { read, show, wait } = setUp();
  read({ people: [{ group: 'east', waiting: 0 }] });
  expect(calls(wait(4000))).toEqual([call]);
  expect([...show('green'), ...show('red')]).toEqual([call]);
});

test('a press that its source has placed itself is repeated only for a node that has just started', () => {
  const frame = (waiting: number) => ({ placesCalls: true, people: [{ group: 'east', waiting }] });
  const { read } = setUp();
  expect(calls([...read(frame(0)), ...read(frame(1))])).toEqual([]);
  expect(calls(setUp().read(frame(1)))).toEqual([call]);
});

test('a loop still detects vehicles if another lane has a camera', () => {
  const lanes = ['south'];
  const zone: Reading = {
    kind: 'lane',
    nearM: 0,
    farM: 50,
    lanes,
    groups: lanes,
    vehicles: 1,
    queue: 1,
  };
  expect(setUp().demand({ sensing: 'lanes', readings: [loop('north', 1), zone] })).toEqual([
    'north',
    'south',
  ]);
});
