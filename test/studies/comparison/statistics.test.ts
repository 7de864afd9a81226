/** Confidence intervals and paired differences over seeds. */
import { describe, expect, it } from 'vitest';
import {
  estimateChangePercent,
  estimateDifference,
  estimateMean,
} from '../../../studies/comparison/statistics.ts';

describe('study statistics', () => {
  // The quantiles are those of the NIST/SEMATECH e-Handbook of Statistical Methods, 1.3.6.7.2.
  it.each([
    [2, 12.706],
    [6, 2.571],
    [12, 2.201],
    [20, 2.093],
    [60, 2.001],
  ])('uses the t quantile for %i samples', (n, quantile) => {
    const { mean, margin } = estimateMean(Array.from({ length: n }, (_, k) => (k % 2 ? 11 : 9)));
    expect(mean).toBe(10);
    expect((margin ?? 0) * Math.sqrt(n - 1)).toBeCloseTo(quantile, 2);
  });

  it('gives no interval for a single sample', () => {
    expect(estimateMean([7])).toEqual({ n: 1, mean: 7, margin: undefined });
  });

  it('removes the variation between seeds from a paired difference', () => {
    const [before, after] = [
      [50, 100, 150],
      [40, 90, 140],
    ];
    expect(estimateDifference(before, after)).toEqual({ n: 3, mean: -10, margin: 0 });
    expect(estimateChangePercent(before, after)).toEqual({ n: 3, mean: -10, margin: 0 });
  });
});
