/** Runs seeded simulations of districts with eight and twelve nodes at shared intersections. */
import { expect, test } from 'vitest';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';
import { runSeed } from './shared-seeds.ts';

test.each<[number, number, boolean]>([
  [1, 12, false],
  [4, 8, true],
  [2, 12, false],
  [3, 8, false],
])(
  'a simulation of shared intersections violates no invariant (seed %i, %i nodes, bootstrapped separately: %s)',
  runSeed,
);

test('without faults, every shared intersection serves all its signal groups, and preemption calls get their green', async () => {
  const run = { seed: 1, nodes: 8, durationMs: 6 * 60_000, faults: 'none' as const, shared: true };
  const outcome = await simulate(run);
  expect(outcome).toMatchObject({ violations: [], leaderChanges: 0, groups: 1, nodes: 8 });
  // After the first minute, the two intersections show two or three greens about every twenty
  // seconds.
  expect(outcome.greens).toBeGreaterThan(40);
  expect(outcome.releases).toBeGreaterThan(0);
});
