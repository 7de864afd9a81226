/** Runs further seeds with heavy faults. */

import { test } from 'vitest';
import { runApart, runHeavy } from './heavy-seeds.ts';

test.each([3, 4, 5, 6, 7, 8])(
  'seed %i violates no invariant with five nodes and three minutes of heavy faults',
  (seed) => runHeavy(seed),
);
test.each([10, 11, 12, 13])(
  'seed %i violates no invariant under heavy faults without multicast',
  (seed) => runHeavy(seed, { seedPeers: true }),
);
test.each([2, 3])(
  'seed %i ends with one cluster when six nodes bootstrap separately under heavy faults',
  runApart,
);
