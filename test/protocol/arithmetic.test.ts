/** Tests the arithmetic that all layers share. */
import { expect, test } from 'vitest';
import { remainderOf } from '../../protocol/arithmetic.ts';

test('remainderOf equals the remainder operator, also at the ends of its shortcuts', () => {
  for (const modulus of [0, 0.1, 90, 97.3, -90, Number.POSITIVE_INFINITY, Number.NaN]) {
    const factors = [0, 1e-20, 0.3, 1 - 2 ** -53, 1, 1.7, 2 - 2 ** -52, 2, 7.1];
    const values = factors.flatMap((factor) => [factor, factor * modulus, -factor * modulus]);
    expect(values.map((value) => remainderOf(value, modulus))).toEqual(
      values.map((value) => value % modulus),
    );
  }
});
