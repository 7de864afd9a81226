/** Tests the nearest-rank quantile. */
import { expect, test } from 'vitest';
import { quantile } from '../../protocol/quantile.ts';

test.each([
  [0, 1],
  [0.25, 1],
  [0.5, 2],
  [0.51, 3],
  [1, 10],
])('quantile %d of 1, 2, 3 and 10 is %d', (fraction, expected) => {
  expect(quantile([3, 10, 1, 2], fraction)).toBe(expected);
});

test('an empty list has no quantile', () => {
  expect(quantile([], 0.5)).toBeNaN();
});
