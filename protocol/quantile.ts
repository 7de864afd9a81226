/** The sample quantile that reports, charts and benchmarks share. */

/**
 * Returns the nearest-rank quantile (Hyndman and Fan 1996, definition 1), or NaN for an empty list.
 * A `fraction` of 0 gives the minimum, and 1 the maximum.
 */
export const quantile = (values: readonly number[], fraction: number): number => {
  const rank = Math.max(1, Math.ceil(fraction * values.length));
  return values.toSorted((a, b) => a - b)[rank - 1] ?? Number.NaN;
};
