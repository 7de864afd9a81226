/**
 * Confidence intervals for traffic studies. The seeds of a study are independent samples, and there
 * are few of them, so the intervals use Student's t distribution.
 */
import { sumOf } from '../../protocol/arithmetic.ts';

export interface Estimate {
  readonly n: number;
  readonly mean: number;
  /** Half the width of the 95 % confidence interval of the mean. Undefined for a single sample. */
  readonly margin: number | undefined;
}

/** The 97.5th percentile of Student's t distribution for 1 to 10 degrees of freedom. */
const T_QUANTILES = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228];
const NORMAL_QUANTILE = 1.96;

/** Beyond the table, the Cornish-Fisher expansion is accurate to 0.003. */
const tQuantileOf = (degrees: number): number =>
  T_QUANTILES[degrees - 1] ?? NORMAL_QUANTILE + 2.372 / degrees + 2.823 / degrees ** 2;

export const computeMean = (values: readonly number[]): number => sumOf(values) / values.length;

export const estimateMean = (values: readonly number[]): Estimate => {
  const n = values.length;
  const mean = computeMean(values);
  if (n < 2) return { n, mean, margin: undefined };
  const variance = values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (n - 1);
  return { n, mean, margin: tQuantileOf(n - 1) * Math.sqrt(variance / n) };
};

/** Estimates the mean of `after - before`. Values with the same index come from the same seed. */
export const estimateDifference = (before: readonly number[], after: readonly number[]): Estimate =>
  estimateMean(after.map((value, k) => value - (before[k] ?? Number.NaN)));

/** Estimates the paired difference as a percentage of the mean of `before`, which must not be 0. */
export const estimateChangePercent = (
  before: readonly number[],
  after: readonly number[],
): Estimate => {
  const { n, mean, margin } = estimateDifference(before, after);
  const scale = 100 / computeMean(before);
  return { n, mean: mean * scale, margin: margin === undefined ? undefined : margin * scale };
};

/** A change is significant if its 95 % interval excludes zero. */
export const isSignificant = ({ mean, margin }: Estimate): boolean =>
  margin !== undefined && Math.abs(mean) > margin;

export interface Comparison {
  readonly before: Estimate;
  readonly after: Estimate;
  readonly change: Estimate;
  /** Undefined if the figure was 0 before. */
  readonly percent: Estimate | undefined;
}

/** Uses the seeds for which both lists have a value. Returns undefined if there are none. */
export const comparePaired = (
  beforeValues: readonly (number | undefined)[],
  afterValues: readonly (number | undefined)[],
): Comparison | undefined => {
  const values = beforeValues.flatMap((before, k) => {
    const after = afterValues[k];
    return before === undefined || after === undefined ? [] : [{ before, after }];
  });
  if (values.length === 0) return undefined;
  const [before, after] = [values.map((one) => one.before), values.map((one) => one.after)];
  return {
    before: estimateMean(before),
    after: estimateMean(after),
    change: estimateDifference(before, after),
    percent: before.some((value) => value > 0) ? estimateChangePercent(before, after) : undefined,
  };
};
