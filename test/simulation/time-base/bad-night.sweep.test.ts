/** Two hundred seeds of the time base's simulation. */
import { expect, test } from 'vitest';
import { runBadNights } from './bad-night.ts';

const BATCH = 10;

test.for(Array.from({ length: 20 }, (_, k) => k * BATCH + 1))(
  'the greens end on time through midnight, daylight saving time and random faults: ten seeds from %i',
  async (first) => {
    const verdicts = [];
    for (let seed = first; seed < first + BATCH; seed += 1) verdicts.push(await runBadNights(seed));
    expect(verdicts.flatMap(({ problems }) => problems)).toEqual([]);
    for (const kind of ['led', 'leaderless', 'inStep'] as const)
      expect(
        verdicts.reduce((sum, { counts }) => sum + counts[kind], 0),
        kind,
      ).toBeGreaterThan(10);
  },
);
