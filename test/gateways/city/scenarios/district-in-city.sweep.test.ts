/** Simulates a district in a city with further seeds. */
import { test } from 'vitest';
import { runSeed } from './city-seeds.ts';

test.each([2, 3, 4, 5, 6, 7, 8, 9])(
  'seed %i: the control centre receives every event once while nodes, gateways and servers fail',
  runSeed,
);
