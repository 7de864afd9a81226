/**
 * Tests the maximum preemption delay stated in `docs/traffic-control.md` against a simulation of
 * the bundled example district.
 *
 * @module-tag long
 */
import { expect, test } from 'vitest';
import { readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import { preemptionBoundMs } from '../../tools/bench/preemption/bound.ts';
import { exceedsBound, simulatePreemptions } from '../../tools/bench/preemption/simulated-calls.ts';

const district = readDistrict(shippedDistrict);

test('the preemption bounds of the shipped district match the documentation', () => {
  expect(district.intersections.map(preemptionBoundMs)).toEqual([
    20_400, 16_400, 16_400, 20_400, 18_400, 20_400,
  ]);
});

test('the bound includes red-amber and one second of red in both stage changes', () => {
  const timing = { minGreenS: 5, maxGreenS: 20, amberS: 3, redClearanceS: 0, redAmberS: 2 };
  expect(preemptionBoundMs({ groups: [{ id: 'a', kind: 'vehicle', ...timing }] })).toBe(17_400);
});

test.each([
  ['on time', 10_005, 5, false],
  ['late', 10_006, 5, true],
  ['never green', Number.POSITIVE_INFINITY, 5, true],
  ['never committed', 0, Number.POSITIVE_INFINITY, true],
])('a call that is %s is classified correctly', (_, responseMs, latencyMs, isExceeded) => {
  const sample = { intersection: 'x', group: 'a', boundMs: 10_000, latencyMs, responseMs };
  expect(exceedsBound(sample)).toBe(isExceeded);
});

test('every vehicle signal group of the shipped district turns green within the bound', async () => {
  const samples = await simulatePreemptions(district, 1);
  expect(samples).toHaveLength(38);
  expect(samples.filter(exceedsBound)).toEqual([]);
  // At least one preemption call must have waited for both a minimum green and a stage change.
  expect(Math.max(...samples.map(({ responseMs }) => responseMs))).toBeGreaterThan(10_000);
}, 60_000);
