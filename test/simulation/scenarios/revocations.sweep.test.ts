/** Runs further seeds of `revocations.ci.test.ts`. */
import { expect, test } from 'vitest';
import { runRevocations } from './revocation-field.ts';

const runs = Array.from({ length: 40 }, (_, k) => ({
  seed: 10 + k,
  nodes: 3 + (k % 2),
  incidents: 3,
}));

test.each(runs)('a revoked key never works again (seed $seed, $nodes nodes)', async (run) => {
  expect((await runRevocations(run)).violations).toEqual([]);
});
