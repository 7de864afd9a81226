/** Tests the greens that adaptive control gives to long zones. */
import { expect, test } from 'vitest';
import { sumOf } from '../../../../protocol/arithmetic.ts';
import { listSeeds, sized } from '../../../size.ts';
import { drawZoneFaults, runZones } from './zone-run.ts';

test.each([12, 25])(
  'a zone that stays occupied holds its green to an assumed maximum of %d s, and no longer',
  (maxGreenS) => {
    const { listGreensS, violations } = runZones({
      seed: 1,
      seconds: 200,
      maxWaitS: 180,
      perHour: { main: 0, side: 400, turn: 0 },
      timing: { maxGreenS, assumedMaxGreenS: maxGreenS },
      stuck: { lane: 'main', fromS: 0 },
    });
    expect(violations).toEqual([]);
    // Without a waiting vehicle, the green rests.
    const greensS = listGreensS('main').slice(0, 4);
    expect(greensS.map(Math.ceil)).toEqual(Array(4).fill(maxGreenS));
  },
);

test('a zone without a length keeps the greens of its moving queues, unlike one that claims to be short', () => {
  const measureMeanGreenS = (lengthM: number | null) => {
    const perHour = { main: 700, side: 500, turn: 60 };
    const run = runZones({ seed: 1, seconds: 500, maxWaitS: 180, perHour, lengthM });
    const greensS = run.listGreensS('main').filter(Number.isFinite);
    return sumOf(greensS) / greensS.length;
  };
  const statedS = measureMeanGreenS(15);
  expect(measureMeanGreenS(null)).toBeGreaterThan(0.8 * statedS);
  expect(measureMeanGreenS(2)).toBeLessThan(0.6 * statedS);
});

test.each(listSeeds(0, sized(3, 63)))(
  'the faults of seed %d keep every wait within its limit',
  (seed) => {
    const run = drawZoneFaults(seed);
    const { longestWaitS, violations } = runZones(run);
    expect(violations).toEqual([]);
    expect(longestWaitS).toBeLessThanOrEqual(run.maxWaitS);
  },
);
