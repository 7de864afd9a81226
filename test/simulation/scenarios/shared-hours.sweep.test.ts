/**
 * About five intersection-hours of heavy faults, covering every size of shared intersection and
 * every kind of fault. `shared-pairs` and `shared-mixed` run fifty more hours.
 */
import { test } from 'vitest';
import { HalfHours } from './half-hours.ts';

const hours = new HalfHours(201, [
  { nodes: 4, shared: 2 },
  { nodes: 4, shared: 2, apart: true },
  { nodes: 5, shared: true },
  { nodes: 5, shared: true, apart: true },
  { nodes: 4, shared: 4 },
  { nodes: 4, shared: 4, apart: true },
]);

test.each(hours.rows)('%s violates no invariant', hours.run);

test('the simulations cover at least four hours of operation at intersections of two to four nodes, with every kind of fault', () => {
  hours.expectAtLeast(4);
});
