/** One seed of the time base's simulation. The sweep runs 200. */
import { expect, test } from 'vitest';
import { runBadNights } from './bad-night.ts';

test('the greens end on time through midnight, daylight saving time and random faults', async () => {
  const { problems, counts, cases } = await runBadNights(6);
  expect(problems).toEqual([]);
  expect(Math.min(...Object.values({ ...counts, ...cases }))).toBeGreaterThan(0);
});
