/** Summary statistics and number formatting for benchmark samples. */
import { quantile } from '../../protocol/quantile.ts';

export interface SampleSummary {
  readonly n: number;
  readonly median: number;
  readonly p99: number;
  readonly max: number;
}

export const summariseSamples = (values: readonly number[]): SampleSummary => ({
  n: values.length,
  median: quantile(values, 0.5),
  p99: quantile(values, 0.99),
  max: quantile(values, 1),
});

/** Formats a value with two significant digits, or as an integer if it is 100 or more. */
export const formatTwoDigits = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString('en') : value.toPrecision(2);
