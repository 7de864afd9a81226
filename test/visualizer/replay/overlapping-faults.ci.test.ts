/** Judges every replay of simulations with overlapping faults. */
import { expect, test } from 'vitest';
import { listSeeds, sized } from '../../size.ts';
import { simulateOverlappingFaults } from './overlapping-faults.ts';
import { judgeReplays, listReplays } from './shown-replays.ts';

test.each(sized([5, 321, 1025, 1037, 1080, 1249], listSeeds(1001, 300)))(
  'every replay of seed %i is true',
  async (seed) => {
    const { opening, lines } = await simulateOverlappingFaults(seed);
    const replays = listReplays(opening, lines);
    expect(replays.length).toBeGreaterThan(sized(2, 0));
    expect(judgeReplays(replays, lines)).toEqual([]);
  },
);
