/**
 * Property test of actuation. Signals are imported from random timing sheets and run with random
 * traffic, and an independent oracle judges their lamps by their detectors.
 */
import { test } from 'vitest';
import { listSeeds, sized } from '../../../size.ts';
import { expectActuation, expectKeptCycle } from './timing-sheet-run.ts';

/** An even seed gives a free signal, and an odd one a coordinated signal. */
const FREE_SEEDS = sized(
  [0, 8, 26, 34],
  listSeeds(0, 150).map((k) => 2 * k),
);
const COORDINATED_SEEDS = sized(
  [1, 3, 21],
  FREE_SEEDS.map((seed) => seed + 1),
);

test.each([
  ['free', FREE_SEEDS],
  ['coordinated', COORDINATED_SEEDS],
])('imported %s signals behave as their timing sheets say', (_, seeds) => {
  expectActuation(seeds, sized(1, 15));
});

test.each([
  [77, 'the sheet ends a turn in a shared lane first, and no lane shows the driving side'],
  [119, 'a permitted turn is forced off before its oncoming phase'],
  [434, 'a crossing of the resting stage has used half of the waiting limit'],
  [486, 'a permitted turn is extended beside a phase on maximum recall'],
])('the signal of seed %d behaves as its timing sheet says, although %s', (seed) =>
  expectActuation([seed], 0),
);

test('on fast roads, adaptive control is safe and shows one amber in each cycle', () => {
  expectKeptCycle(COORDINATED_SEEDS);
});
