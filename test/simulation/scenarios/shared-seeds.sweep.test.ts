/** Runs seeded simulations of districts with eight and twelve nodes at shared intersections. */
import { test } from 'vitest';
import { runSeed } from './shared-seeds.ts';

test.each<[number, number, boolean]>([
  [1, 12, false],
  [4, 8, true],
  [2, 12, false],
  [3, 8, false],
])(
  'a simulation of shared intersections violates no invariant (seed %i, %i nodes, bootstrapped separately: %s)',
  { timeout: 90_000 },
  runSeed,
);
