/** Formats durations and computes their percentiles. */
import { quantile } from '../protocol/quantile.ts';

/** Formats a duration, for example as `4 ms` or `12.3 s`. */
export const formatDuration = (ms: number): string =>
  ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;

/** Returns the sample count, the median and the 99th percentile. */
export const computePercentiles = (values: readonly number[]) => ({
  n: values.length,
  p50: Math.round(quantile(values, 0.5) * 10) / 10,
  p99: Math.round(quantile(values, 0.99) * 10) / 10,
});
