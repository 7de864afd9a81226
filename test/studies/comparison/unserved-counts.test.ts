/** The check of a baseline's counts is stricter than GEH, and tolerates the queue of one red. */
import { expect, test } from 'vitest';
import { findUnservedCounts } from '../../../studies/comparison/unserved-counts.ts';

const MOVEMENT = {
  node: '1',
  movement: 'NBT',
  edge: 'a',
  vehicles: 1,
  meanDelayS: 0,
  p95QueueM: 0,
};

test.each([
  ['a shortfall of 12 %, which passes GEH', 1252, [156], true],
  ['the queue of one red', 1556, [42], false],
  ['a few vehicles of a small turn', 100, [19], false],
  ['one bad seed of three', 1000, [90, 20, 20], false],
  ['a mean of 5 %', 1000, [90, 40, 20], true],
])('%s', (_, countedVph, unservedBySeed, isMarked) => {
  const runs = unservedBySeed.map((unserved) => ({
    movements: [{ ...MOVEMENT, countedVph, unserved }],
  }));
  expect(findUnservedCounts(runs)).toHaveLength(Number(isMarked));
});
