/** Runs seeds of the simulation of members that come and go. */
import { expect, test } from 'vitest';
import { listSeeds, sized } from '../../size.ts';
import { runChurn } from './random-churn.ts';

const SEEDS = sized([2, 3], listSeeds(1, 500));
const reached = new Set<string>();

test.each(SEEDS)('members keep a leader while they come and go (seed %i)', async (seed) => {
  const counts = await runChurn(seed);
  for (const [kind, count] of Object.entries(counts)) if (count > 0) reached.add(kind);
});

test('the seeds reach commits, and at full size also dead clusters and merges', () => {
  const kinds = sized(['commits'], ['commits', 'abandonments', 'merges']);
  expect([...reached]).toEqual(expect.arrayContaining(kinds));
});
