/** Judges every replay of a few simulations with overlapping faults. The sweep has 300. */
import { expect, test } from 'vitest';
import { simulateOverlappingFaults } from './overlapping-faults.ts';
import { judgeReplays, listReplays } from './shown-replays.ts';

test.each([5, 321, 1025, 1037, 1080, 1249])('every replay of seed %i is true', async (seed) => {
  const { opening, lines } = await simulateOverlappingFaults(seed);
  const replays = listReplays(opening, lines);
  expect(replays.length).toBeGreaterThan(2);
  expect(judgeReplays(replays, lines)).toEqual([]);
});
