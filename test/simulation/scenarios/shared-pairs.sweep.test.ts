/**
 * Simulates 30 of the 50 intersection-hours (intersections × simulated hours) of the
 * sweep. Each district has two shared intersections with two nodes each, which yields the
 * most intersection-hours per unit of CPU time.
 */
import { test } from 'vitest';
import { HalfHours } from './half-hours.ts';

const hours = new HalfHours(
  1,
  Array.from({ length: 30 }, () => ({ nodes: 4, shared: 2 })),
);

test.each(hours.rows)('%s violates no invariant', hours.run);

test('the simulations cover at least thirty hours of operation at intersections of two nodes, with every kind of fault', () => {
  hours.expectAtLeast(30);
});
