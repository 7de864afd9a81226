/** The benchmark's oracle for the errors of an estimate. */
import { expect, test } from 'vitest';
import type { LoopReading } from '../../protocol/cabinet/sensor-readings.ts';
import {
  addEstimateErrors,
  createQueueObserver,
  type EstimateErrors,
} from '../../tools/bench/control/estimate-errors.ts';
import { fromStages, vehicles } from '../machines/signals/signal-control/dual-ring.ts';

test('a vehicle is queued from its first stop, also after it has moved up', () => {
  const movements = [{ link: 3, from: 'W_2', to: 'N_0', direction: 'l' }];
  const intersection = fromStages([vehicles('left', { movements })], { stages: ['(left)'] });
  const observe = createQueueObserver(intersection);
  const place = { intersection: 'x', group: 'left', link: 3, distanceM: 10 };
  const see = (timeS: number, speedsMps: readonly number[]) =>
    observe(
      speedsMps.map((speedMps, k) => ({ ...place, vehicle: `${k}`, speedMps })),
      timeS,
    );
  see(10, [0, 9, 9]);
  const queues = see(40, [3, 0, 9]);
  const lanes = [{ lane: 'W_2', vehicles: [{ groups: ['left'], etaS: 0, waitedS: 12 }] }];
  const errors: EstimateErrors = {};
  const sample = { lamps: { left: 'red' }, estimate: { lanes }, queues } as const;
  addEstimateErrors(errors, intersection, { ...sample, frame: { readings: [] } });
  const sums = {
    ...{ samples: 1, queue: 2, queueBias: -1, queueError: 1 },
    ...{ waitS: 30, waitBiasS: -18, waitErrorS: 18 },
  };
  expect(errors).toEqual({ 'Left turn that yields|Amber or red': sums, 'All turn bays|Any': sums });
});

test.each([
  [80, undefined],
  [100, { samples: 1, queue: 3, queueBias: -2 }],
])('with a loop at 90 m, a queue of %i m gives its approach the errors %o', (reachM, expected) => {
  const movements = [0, 1].map((link) => ({ link, from: `W_${link}`, to: 'E_0', direction: 's' }));
  const intersection = fromStages([vehicles('main', { movements })], { stages: ['main'] });
  const stopped = { intersection: 'x', group: 'main', speedMps: 0 };
  const queues = createQueueObserver(intersection)(
    [1, reachM, 1].map((distanceM, k) => ({
      ...stopped,
      vehicle: `${k}`,
      link: k >> 1,
      distanceM,
    })),
    0,
  );
  const loop: LoopReading = {
    kind: 'loop',
    loop: 'advance',
    place: 'advance',
    distanceM: 90,
    lanes: ['W_0'],
    groups: ['main'],
    passed: 0,
    occupancy: 0,
    gapS: 0,
  };
  const lanes = [{ lane: 'W_0', vehicles: [{ groups: ['main'], etaS: 0, waitedS: 1 }] }];
  const errors: EstimateErrors = {};
  const sample = { lamps: {}, frame: { readings: [loop] }, estimate: { lanes }, queues };
  addEstimateErrors(errors, intersection, sample);
  expect(errors['Whole approach, queue beyond its loop|Any']).toEqual(
    expected && expect.objectContaining(expected),
  );
  expect(errors).not.toHaveProperty(['All turn bays|Any']);
});
