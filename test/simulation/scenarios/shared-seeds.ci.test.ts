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
import { runSeed } from './shared-seeds.ts';

test.each<[number, number, boolean]>([
  [5, 4, false],
  [6, 4, true],
])(
  'a simulation of shared intersections violates no invariant (seed %i, %i nodes, bootstrapped separately: %s)',
  runSeed,
);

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
