/** Runs seeds of the time base's simulation. */
import { expect, test } from 'vitest';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { listSeeds, sized } from '../../size.ts';
import { runBadNights } from './bad-night.ts';

/** Only a batch of seeds is sure to reach every situation. Seed 6 does so alone. */
const BATCHES = sized(
  [[6]],
  listSeeds(0, 20).map((k) => listSeeds(10 * k + 1, 10)),
);

test.for(BATCHES.map((seeds) => ({ seeds })))(
  'the greens end on time through midnight, daylight saving time and random faults (seeds $seeds)',
  async ({ seeds }) => {
    const verdicts = [];
    for (const seed of seeds) verdicts.push({ seed, ...(await runBadNights(seed)) });
    expect(verdicts.flatMap(({ problems }) => problems)).toEqual([]);
    for (const kind of ['led', 'leaderless', 'inStep'] as const)
      expect(sumOf(verdicts.map(({ counts }) => counts[kind])), kind).toBeGreaterThan(sized(0, 10));
    for (const { counts, cases } of verdicts.filter(({ seed }) => seed === 6))
      expect(Object.values({ ...counts, ...cases })).not.toContain(0);
  },
);
