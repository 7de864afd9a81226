/**
 * Seeds of larger cities with shared intersections, with clock drift, stalls, lost writes and
 * partitions. The tests in `hours-*.test.ts` run for hours of virtual time, and `npm run soak` for
 * as long as you like.
 */
import { expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { drawSharers, sharedTown } from '../../../simulation/district/shared-town.ts';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';

const MINUTES = 4;

const SEED = 'seed %i of %i nodes at shared intersections violates nothing (founded apart: %s)';

const runSeed = async (seed: number, nodes: number, apart: boolean) => {
  const run = { seed, nodes, durationMs: MINUTES * 60_000, faults: 'heavy' as const };
  const outcome = await simulate({ ...run, shared: true, apart });
  const again = `greenwave simulate --seed ${seed} --nodes ${nodes} --minutes ${MINUTES} --faults heavy --shared${apart ? ' --apart' : ''}`;
  expect(outcome.violations, again).toEqual([]);
  expect(outcome.intersectionHours).toBeGreaterThan(((nodes / 4) * MINUTES) / 60);
  expect(outcome.crashes).toBeGreaterThan(0);
};

test.each<[number, number, boolean]>([
  [5, 4, false],
  [6, 4, true],
])(SEED, { tags: ['long', 'repeated'], timeout: 90_000 }, runSeed);

test.each<[number, number, boolean]>([
  [1, 12, false],
  [2, 12, false],
  [3, 8, false],
  [4, 8, true],
])(SEED, { tags: 'long', timeout: 90_000 }, runSeed);

test('without faults every shared intersection serves all its groups, and preemption calls get their green', {
  tags: 'long',
  timeout: 90_000,
}, async () => {
  const run = { seed: 1, nodes: 8, durationMs: 6 * 60_000, faults: 'none' as const, shared: true };
  const outcome = await simulate(run);
  expect(outcome).toMatchObject({ violations: [], leaderChanges: 0, groups: 1, nodes: 8 });
  // After the first minute, two intersections have two or three greens in about every twenty
  // seconds.
  expect(outcome.greens).toBeGreaterThan(40);
  expect(outcome.releases).toBeGreaterThan(0);
});

test.each<[number, boolean | 4, number]>([
  [5, 4, 8],
  [5, true, 5],
  [1, true, 2],
])(
  'a city of %i nodes, shared by %s, is rounded to whole intersections: %i nodes',
  async (nodes, shared, made) => {
    const run = { seed: 1, nodes, durationMs: 3_000, faults: 'none' as const, shared };
    expect(await simulate(run)).toMatchObject({ nodes: made });
  },
  60_000,
);

test('a seed draws the number of nodes of each intersection, and every number occurs', () => {
  const mixes = Array.from({ length: 30 }, (_, seed) => drawSharers(seed, 9));
  expect(drawSharers(7, 9)).toEqual(drawSharers(7, 9));
  for (const mix of mixes) expect(mix.reduce<number>((sum, one) => sum + one, 0)).toBe(9);
  expect(new Set(mixes.flat())).toEqual(new Set([2, 3, 4]));
});

test.each([[[2, 3, 4]], [[4]], [[2, 2]]] as const)(
  'a generated town of intersections shared by %j nodes passes the checks of a district file',
  (mix) => {
    const result = checkDistrict(JSON.parse(JSON.stringify(sharedTown(mix))));
    expect(result).toMatchObject({ district: { expect: mix.reduce<number>((a, b) => a + b, 0) } });
  },
);
