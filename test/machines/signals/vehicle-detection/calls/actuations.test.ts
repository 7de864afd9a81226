/** Tests which signal groups a loop extends. */
import { expect, test } from 'vitest';
import { describeActuations } from '../../../../../machines/signals/vehicle-detection/calls/actuations.ts';
import { diagnoseSensors } from '../../../../../machines/signals/vehicle-detection/readings/sensor-diagnostics.ts';
import type { SensorFrame } from '../../../../../protocol/cabinet/sensor-readings.ts';
import { crossing, fromStages, vehicles } from '../../signal-control/dual-ring.ts';

const intersection = fromStages(
  [
    vehicles('through', { movements: [{ link: 0, from: 'W_0', to: 'E', direction: 's' }] }),
    vehicles('left', { movements: [{ link: 1, from: 'W_1', to: 'N', direction: 'l' }] }),
    crossing('walk'),
  ],
  { stages: ['through+left', 'walk'] },
);

const list = (frame: Partial<SensorFrame>, { isForced = false } = {}) => {
  const diagnosis = diagnoseSensors(
    [],
    { sensing: 'loops', stepS: 1, readings: [], ...frame },
    { lamps: {}, forcedAmong: (sensors) => new Set(isForced ? sensors : []) },
  );
  return describeActuations(intersection, diagnosis.read, diagnosis).actuations ?? [];
};

test.each([
  ['stopLine', ['through', 'left'], ['through', 'left']],
  ['advance', ['through', 'left'], ['through']],
  ['advance', ['left'], ['left']],
] as const)('a %s loop for %j extends %j', (place, groups, extended) => {
  const loop = { kind: 'loop', loop: 'd', place, distanceM: 0, passed: 0, occupancy: 0 } as const;
  const readings = [{ ...loop, lanes: ['W_0'], groups: [...groups], gapS: 1 }];
  expect(list({ readings })).toEqual([{ groups: extended, gapS: 1 }]);
});

test('of the failed sensors, only a vehicle detector that is stuck on and not overridden extends', () => {
  const stuck = { sensor: 'd', lanes: ['W_0'], groups: ['through'], fault: 'maxPresence' as const };
  const button = { sensor: 'people walk', lanes: ['people walk'], groups: ['walk'] };
  expect(list({ failed: [stuck] })).toEqual([{ groups: ['through'], gapS: 0 }]);
  expect(list({ failed: [stuck] }, { isForced: true })).toEqual([]);
  expect(list({ failed: [{ ...stuck, fault: 'noActivity' }] })).toEqual([]);
  expect(list({ failed: [{ ...stuck, ...button }] })).toEqual([]);
});
