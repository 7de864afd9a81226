/** Repeats golden journals and seeded simulations on XState's own interpreter, which real nodes use. */
import '../../by-xstate.ts';
import '../scenarios/scenarios.test.ts';
import '../scenarios/far-behind.ci.test.ts';
import '../../xstate-tools/compiler/interpreter-choice.test.ts';
import { test } from 'vitest';
import { listSeeds, sized } from '../../size.ts';
import { runApart, runHeavy } from '../scenarios/heavy-seeds.ts';
import { runSeed } from '../scenarios/shared-seeds.ts';

test.each(listSeeds(1, sized(1, 13)))('seed %i violates no invariant under heavy faults', (seed) =>
  runHeavy(seed, { seedPeers: seed > 8 }),
);

test.each(listSeeds(1, sized(1, 3)))('seed %i merges nodes that bootstrap separately', runApart);

test.each(listSeeds(5, sized(1, 2)))('seed %i keeps shared intersections safe', (seed) =>
  runSeed(seed, 4, seed === 6),
);
