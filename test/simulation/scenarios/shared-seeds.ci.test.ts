/**
 * Runs seeded simulations of districts with shared intersections, clock drift, stalls, lost writes
 * and partitions.
 */
import { expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import {
  createSharedDistrict,
  generateNodeCounts,
} from '../../../simulation/district/shared-district.ts';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';
import { sized } from '../../size.ts';
import { runSeed } from './shared-seeds.ts';

test.each<[number, number, boolean]>([
  [5, 4, false],
  [6, 4, true],
  ...sized<[number, number, boolean][]>(
    [],
    [
      [1, 12, false],
      [4, 8, true],
      [2, 12, false],
      [3, 8, false],
    ],
  ),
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

test.each<[number, boolean | 4, number]>([
  [5, 4, 8],
  [5, true, 5],
  [1, true, 2],
])(
  'a district of %i nodes with `shared: %s` is rounded up to whole intersections: %i nodes',
  async (nodes, shared, made) => {
    const run = { seed: 1, nodes, durationMs: 3_000, faults: 'none' as const, shared };
    expect(await simulate(run)).toMatchObject({ nodes: made });
  },
);

test('a seed determines the number of nodes at each intersection, and every size occurs', () => {
  const mixes = Array.from({ length: 30 }, (_, seed) => generateNodeCounts(seed, 9));
  expect(generateNodeCounts(7, 9)).toEqual(generateNodeCounts(7, 9));
  for (const mix of mixes) expect(mix.reduce<number>((sum, one) => sum + one, 0)).toBe(9);
  expect(new Set(mixes.flat())).toEqual(new Set([2, 3, 4]));
});

test.each([[[2, 3, 4]], [[4]], [[2, 2]]] as const)(
  'a generated district with intersections shared by %j nodes passes district file validation',
  (mix) => {
    const result = checkDistrict(JSON.parse(JSON.stringify(createSharedDistrict(mix))));
    expect(result).toMatchObject({ district: { expect: mix.reduce<number>((a, b) => a + b, 0) } });
  },
);
