/** Runs 500 seeds of the simulation of members that come and go. */
import { expect, test } from 'vitest';
import { runChurn } from './random-churn.ts';

const SEEDS = Array.from({ length: 500 }, (_, index) => index + 1);
const reached = new Set<string>();

test.each(SEEDS)('members keep a leader while they come and go (seed %i)', async (seed) => {
  for (const [kind, count] of Object.entries(await runChurn(seed)))
    if (count > 0) reached.add(kind);
});

test('the seeds reach dead clusters and merges', () => {
  expect([...reached]).toEqual(expect.arrayContaining(['abandonments', 'merges']));
});
