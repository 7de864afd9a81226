/** The promise about times (`promise.ci.test.ts`), on many random intersections and whole districts. */
import { describe, expect, it, vi } from 'vitest';
import { CONTROLS } from '../../../protocol/district/district.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/files/district-file.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { drawRingLayout } from '../../machines/signals/signal-control/random-rings.ts';
import { judgeDistrict } from './district-promise.ts';
import { judgeRandomRun } from './random-promise.ts';

vi.setConfig({ testTimeout: 600_000 });

const SEEDS = Array.from({ length: 20 }, (_, k) => k + 1);

describe.each(CONTROLS)('under %s control', (control) => {
  it.each(SEEDS)('the promise holds at random intersection %i', (seed) => {
    expect(judgeRandomRun({ seed, control, lengthS: 250 }).violations).toEqual([]);
  });
});

it.each(SEEDS)('the promise holds at free signal %i with rings', (seed) => {
  const layout = drawRingLayout(seed);
  expect(judgeRandomRun({ seed, control: 'actuated', lengthS: 150, layout }).violations).toEqual(
    [],
  );
});

const arterial = readDistrict(shippedDistrict);
const mixed = arterial.intersections.map((one, k) => ({
  ...one,
  control: CONTROLS[k] ?? 'coordinated',
}));

it.each([
  ['the arterial with every control', { ...arterial, intersections: mixed }],
  ['shared intersections', createSharedDistrict([2, 3])],
])('the promise holds in %s', async (_, district) => {
  for (const { violations, counts } of await judgeDistrict(district, { seed: 2, lengthS: 420 })) {
    expect(violations).toEqual([]);
    expect(counts.changes).toBeGreaterThan(20);
  }
});
