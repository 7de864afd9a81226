/** The measurement of adaptive control counts and compares as its description says. */
import { expect, test } from 'vitest';
import { countInDilemmaZone } from '../../tools/bench/control/dilemma-zone.ts';
import { fromStages, vehicles } from '../machines/signal-control/dual-ring.ts';

const count = ({ distanceM = 80, speedMps = 20, limitMps = 20, direction = 's' }) => {
  const movements = [{ link: 0, from: 'in_0', to: 'out_0', direction }];
  const lanes = [{ id: 'in_0', speedMps: limitMps }];
  const intersection = fromStages([vehicles('a', { movements })], { stages: ['a'] }, { lanes });
  const sightings = [{ vehicle: 'v', intersection: 'x', group: 'a', distanceM, speedMps }];
  const changes = (['green', 'amber', 'amber', 'red'] as const).map((a, k) => ({
    atMs: 1000 * k + 500,
    lamps: { a },
  }));
  const moments = [0, 1000, 2000, 3000].map((ms) => ({ ms, sightings }));
  return countInDilemmaZone({ moments, changesOf: () => changes }, [intersection]);
};

test.each([
  [{}, 1],
  [{ distanceM: 45 }, 0],
  [{ distanceM: 115 }, 0],
  [{ distanceM: 40, speedMps: 10 }, 0],
  [{ limitMps: 15 }, 0],
  [{ direction: 'l' }, 0],
])('a vehicle with %j is in the dilemma zone %i times', (vehicle, expected) => {
  expect(count(vehicle)).toBe(expected);
});
