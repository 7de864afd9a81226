/**
 * Simulates 20 of the 50 intersection-hours (intersections × simulated hours) of the
 * sweep. A district has either shared intersections with two and three nodes, or one shared
 * intersection with four nodes. Some districts bootstrap as separate clusters.
 */
import { test } from 'vitest';
import { type HalfHour, HalfHours } from './half-hours.ts';

const some = (length: number, half: HalfHour): HalfHour[] =>
  Array.from({ length }, (_, k) => ({ ...half, apart: k % 4 === 3 }));

const hours = new HalfHours(101, [
  ...some(16, { nodes: 5, shared: true }),
  ...some(8, { nodes: 4, shared: 4 }),
]);

test.each(hours.rows)('%s violates no invariant', hours.run);

test('the simulations cover at least twenty hours of operation at intersections of two to four nodes, with every kind of fault', () => {
  hours.expectAtLeast(20);
});
