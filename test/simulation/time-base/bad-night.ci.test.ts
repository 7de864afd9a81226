/** One seed of the time base's simulation. The sweep runs 200. */
import { expect, test } from 'vitest';
import { runBadNights } from './bad-night.ts';

test('the greens end on time through midnight, daylight saving time and random faults', async () => {
  const { problems, counts } = await runBadNights(1);
  expect(problems).toEqual([]);
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(0);
});
