/**
 * Property test of actuation. Signals are imported from random timing sheets and run with random
 * traffic, and an independent oracle judges their lamps by their detectors. The sweep runs more seeds.
 */
import { test } from 'vitest';
import { expectActuation, expectKeptCycle } from './timing-sheet-run.ts';

test.each([
  ['free', [0, 8, 26, 34]],
  ['coordinated', [1, 3, 21]],
])('imported %s signals behave as their timing sheets say', (_, seeds) => {
  expectActuation(seeds, 1);
});

test.each([
  [434, 'a crossing of the resting stage has used half of the waiting limit'],
  [486, 'a permitted turn is extended beside a phase on maximum recall'],
])('the signal of seed %d behaves as its timing sheet says, although %s', (seed) =>
  expectActuation([seed], 0),
);

test('on fast roads, adaptive control is safe and shows one amber in each cycle', () => {
  expectKeptCycle([1, 3, 21]);
});
