/** Estimates the share of drivers that ambers catch in a dilemma zone that no sensor covers. */
import { expect, test } from 'vitest';
import { diagnoseSensors } from '../../../../../machines/signals/vehicle-detection/readings/sensor-diagnostics.ts';
import {
  initialDilemmaExposure,
  updateDilemmaExposure,
} from '../../../../../machines/signals/vehicle-detection/unseen/dilemma-exposure.ts';
import type { SensorFrame } from '../../../../../protocol/cabinet/sensor-readings.ts';
import { fromStages, vehicles } from '../../signal-control/dual-ring.ts';

const FLOW_PER_S = 0.3;
const movements = [{ link: 0, from: 'main', to: 'out', direction: 's' }];

/** Returns the mean share in the second of two hours, in which a green ends once in each cycle. */
const estimateShare = ({ cycleS = 100, speedMps = 20, loopM = 0 }) => {
  const groups = [vehicles('main', { speedMps, movements }), vehicles('side')];
  const intersection = {
    ...fromStages(groups, { stages: ['main', 'side'] }),
    lanes: [{ id: 'main', speedMps }],
  };
  const loop = { lanes: ['main'], groups: ['main'], passed: 1, occupancy: 0.1, gapS: 0 };
  const place = loopM > 0 ? 'advance' : 'stopLine';
  const read: SensorFrame = {
    sensing: 'loops',
    stepS: 1,
    readings: [{ kind: 'loop', loop: 'l', place, distanceM: loopM, ...loop }],
  };
  const expected = { flows: [{ group: 'main', perS: FLOW_PER_S }] };
  const diagnosis = diagnoseSensors([], read, { lamps: {}, forcedAmong: () => new Set() });
  let exposure = initialDilemmaExposure;
  let sum: number | undefined;
  for (let s = 0; s < 7200; s += 1) {
    const lamps = { main: s % cycleS < cycleS / 2 ? 'green' : 'red' } as const;
    const observation = { read, lamps, expected, diagnosis, observedS: 600 };
    const update = updateDilemmaExposure(exposure, intersection, observation);
    exposure = update.exposure;
    const share = update.estimate.dilemma?.share;
    if (s >= 3600 && share !== undefined) sum = (sum ?? 0) + share;
  }
  return sum === undefined ? undefined : sum / 3600;
};

test.each([
  ['3 s in each cycle', { cycleS: 100 }, 0.03],
  ['twice as many with half the cycle', { cycleS: 50 }, 0.06],
  ['as many with a loop that covers only part of the zone', { loopM: 70 }, 0.03],
])('ambers catch the arrivals of %s', (_, street, share) => {
  expect(estimateShare(street)).toBeCloseTo(share, 3);
});

test.each([
  ['a slow road', { speedMps: 14 }],
  ['an approach whose advance loop covers the zone', { loopM: 110 }],
])('%s has no estimate', (_, street) => {
  expect(estimateShare(street)).toBeUndefined();
});
