/** Summary statistics and number formatting for benchmark samples. */

export interface SampleSummary {
  readonly n: number;
  readonly median: number;
  readonly p99: number;
  readonly max: number;
}

/** Returns the value at this quantile (0 to 1) without interpolation, or NaN for an empty list. */
export const percentile = (values: readonly number[], quantile: number): number => {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * quantile))] ?? Number.NaN;
};

export const summariseSamples = (values: readonly number[]): SampleSummary => ({
  n: values.length,
  median: percentile(values, 0.5),
  p99: percentile(values, 0.99),
  max: percentile(values, 1),
});

/** Formats a value with two significant digits, or as an integer if it is 100 or more. */
export const formatTwoDigits = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString('en') : value.toPrecision(2);
