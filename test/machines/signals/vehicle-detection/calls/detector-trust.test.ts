/** Tests which sensors let a signal group with `skipWithoutCall` be skipped. */
import { expect, test } from 'vitest';
import {
  initialDetectorTrust,
  updateDetectorTrust,
} from '../../../../../machines/signals/vehicle-detection/calls/detector-trust.ts';
import { programCapacitiesOf } from '../../../../../machines/signals/vehicle-detection/flows/program-capacity.ts';
import { diagnoseSensors } from '../../../../../machines/signals/vehicle-detection/readings/sensor-diagnostics.ts';
import type { Reading, SensorFrame } from '../../../../../protocol/cabinet/sensor-readings.ts';
import type { Group } from '../../../../../protocol/district/district.ts';
import { fromStages, vehicles } from '../../signal-control/dual-ring.ts';

const from = (...lanes: string[]) => ({
  movements: lanes.map((lane, link) => ({ link, from: lane, to: 'out' })),
});
const build = (rest: Partial<Group> = {}) =>
  fromStages(
    [
      vehicles('through', from('N_0')),
      vehicles('left', { skipWithoutCall: true, ...from('N_1', 'N_2'), ...rest }),
    ],
    { stages: ['through', 'left'] },
  );

const zone = (...lanes: string[]): Reading => {
  return { kind: 'lane', lanes, groups: ['left'], nearM: 0, farM: 50, vehicles: 1, queue: 0 };
};
const tracked = (lane: string): Reading => {
  const position = { place: 'approach', distanceM: 20, speedMps: 5 } as const;
  return { kind: 'vehicle', vehicle: lane, lane, group: 'left', ...position };
};
const advance: Reading = {
  kind: 'loop',
  loop: 'advance',
  place: 'advance',
  distanceM: 80,
  lanes: ['N_1', 'N_2'],
  groups: ['left'],
  passed: 1,
  occupancy: 0.2,
  gapS: 0,
};
const both = [zone('N_1'), zone('N_2')];

const isTrusted = (fields: Partial<SensorFrame>, { group = {}, isPartial = false } = {}) => {
  const frame = { sensing: 'lanes' as const, stepS: 1, readings: both, ...fields };
  const diagnosis = diagnoseSensors([], frame, { lamps: {}, forcedAmong: () => new Set() });
  const update = { at: 1000, diagnosis, detected: [], isPartial };
  const { trusted } = updateDetectorTrust(build(group), initialDetectorTrust, update);
  return trusted.some(({ untilMs }) => untilMs > 1000);
};

test.each<[string, Partial<SensorFrame>]>([
  ['a camera zone on each lane', {}],
  ['one zone across both lanes', { readings: [zone('N_1', 'N_2')] }],
  ['zones that have other names for both lanes', { readings: [zone('a'), zone('b')] }],
  ['a tracker on each lane', { sensing: 'vehicles', readings: ['N_1', 'N_2'].map(tracked) }],
])('a group is skipped once a vehicle was seen by %s', (_, frame) => {
  expect(isTrusted(frame)).toBe(true);
});

test.each<[string, Partial<SensorFrame>]>([
  ['a camera has never reported one of its lanes', { readings: [zone('N_1')] }],
  ['the same holds under other names', { readings: [zone('a')] }],
  [
    'a tracker saw its vehicle only on another group’s lane',
    { sensing: 'vehicles', readings: ['N_0', 'N_1'].map(tracked) },
  ],
  ['it has only an advance loop', { sensing: 'loops', readings: [advance] }],
  ['the source says that a lane has no sensor', { undetected: ['left'] }],
  [
    'the source reports a failure',
    { failed: [{ sensor: 'advance', fault: 'noActivity', lanes: [], groups: ['left'] }] },
  ],
])('a group is not skipped if %s', (_, frame) => {
  expect(isTrusted(frame)).toBe(false);
});

test('a group is not skipped on recall, or if only some vehicles are seen', () => {
  expect(isTrusted({}, { group: { recall: 'minimum' } })).toBe(false);
  expect(isTrusted({}, { isPartial: true })).toBe(false);
});

test('adaptive control presumes traffic behind the silent sensor of a skipped group', () => {
  expect(programCapacitiesOf(build()).map(({ group }) => group)).toContain('left');
});
