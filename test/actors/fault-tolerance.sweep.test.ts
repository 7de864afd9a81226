/** Further seeds for the tolerance that `status` promises. */
import { test } from 'vitest';
import { expectPromisedTolerance } from './fault-tolerance.ts';

const seeds = Array.from({ length: 30 }, (_, k) => 100 + k);

test.each([3, 4, 5].flatMap((count) => seeds.map((seed) => [count, seed] as const)))(
  '%i nodes survive the promised failures with the blocked links of seed %i',
  (count, seed) => expectPromisedTolerance(count, seed),
);
