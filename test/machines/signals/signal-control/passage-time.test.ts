/** Tests the passage time on a lane whose only sensor is a stop-line loop. */
import { expect, test } from 'vitest';
import { hasActuation } from '../../../../machines/signals/signal-control/actuated/actuation.ts';
import {
  estimateTraffic,
  initialEstimatorState,
} from '../../../../machines/signals/vehicle-detection/traffic-estimate.ts';
import type { LoopReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import { junction } from './traffic-estimates.ts';

const emptyLoop = (place: LoopReading['place'], gapS: number): LoopReading => ({
  kind: 'loop',
  loop: place,
  place,
  distanceM: place === 'advance' ? 70 : 0,
  lanes: ['W_0'],
  groups: ['a'],
  passed: 0,
  occupancy: 0,
  gapS,
});

const findExtendedGroups = (readings: LoopReading[], passageS: number): string[] => {
  const { expected } = estimateTraffic(junction, initialEstimatorState(junction), {
    read: { sensing: 'loops', stepS: 1, readings },
    lamps: { a: 'green' },
  });
  return junction.groups
    .filter((group) => hasActuation(expected, { ...group, passageS }))
    .map(({ id }) => id);
};

test.each([
  { passageS: 3, gapS: 2, extended: ['a'] },
  { passageS: 3, gapS: 2.5, extended: [] },
  { passageS: 5, gapS: 2.5, extended: ['a'] },
])('a gap of $gapS s with a passage time of $passageS s extends $extended', (row) => {
  expect(findExtendedGroups([emptyLoop('stopLine', row.gapS)], row.passageS)).toEqual(row.extended);
});

test('a departed vehicle does not extend the green of a lane with an advance loop', () => {
  expect(findExtendedGroups([emptyLoop('stopLine', 1), emptyLoop('advance', 9)], 3)).toEqual([]);
});
