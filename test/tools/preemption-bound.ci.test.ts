/**
 * Tests the maximum preemption delay stated in `docs/operate/preemption.md` against a simulation of
 * the bundled example district.
 */
import { expect, test } from 'vitest';
import { readDistrict, shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { preemptionBoundMs } from '../../tools/bench/preemption/bound.ts';
import { exceedsBound, simulatePreemptions } from '../../tools/bench/preemption/simulated-calls.ts';
import { junction } from '../protocol/district/junction.ts';

const district = readDistrict(shippedDistrict);

test('the preemption bounds of the shipped district match the documentation', () => {
  expect(district.intersections.map(preemptionBoundMs)).toEqual([
    16_400, 12_400, 12_400, 16_400, 13_400, 16_400,
  ]);
});

test.each([
  ['the pedestrian clearance', junction(), 5_000 + 11_000],
  ['red-amber, twice', junction({}, { side: { redAmberS: 2 } }), 7_000 + 13_000],
  ['the matrix', junction({ intergreensS: { side: { main: 14 } } }), 5_000 + 14_000],
  ['a minimum red', junction({}, { main: { minRedS: 12 } }), 5_000 + 15_000],
])('the bound includes %s', (_, intersection, greenAndChangeMs) => {
  expect(preemptionBoundMs(intersection)).toBe(greenAndChangeMs + 400);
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
  const samples = await simulatePreemptions(district, 2);
  expect(samples).toHaveLength(38);
  expect(samples.filter(exceedsBound)).toEqual([]);
  // At least one preemption call must have waited for both a minimum green and a stage change.
  expect(Math.max(...samples.map(({ responseMs }) => responseMs))).toBeGreaterThan(10_000);
});
