/**
 * The detector health measure: finds bins in which a detector's count is anomalous, which may
 * indicate a faulty detector. Each count is compared with the median of the preceding week,
 * adjusted for time-of-day and day-of-week seasonality. The parameters are the defaults of Oregon
 * DOT's packages.
 */

import { DETECTOR_ON } from '../../formats/event-log/event-codes.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import { Bins } from './bins.ts';
import type { Measure } from './measure.ts';
import { median, SlidingMedian } from './median.ts';

const DAY_MS = 86_400_000;
const WEEK_MS = 7 * DAY_MS;
/** The one-week rolling window must contain detector counts for at least this length of time. */
const WINDOW_DATA_MS_MIN = 5 * DAY_MS;
/** Minimum number of days required to estimate the typical count for a time of day. */
const DAYS_MIN = 7;
/** The anomaly threshold, in standard deviations of the residuals. */
const ANOMALY_Z_SCORE = 3.5;
const EPSILON = 1e-8;

interface BinCount {
  readonly bin: number;
  /** The local time of the bin, which traffic follows. */
  readonly at: number;
  readonly total: number;
}

interface DecomposedCount extends BinCount {
  readonly resid: number;
  readonly prediction: number;
}

export const detectorHealth: Measure = {
  name: 'detector_health',
  title: 'detector counts that are anomalous for the time of day and day of week',
  columns: ['TimeStamp', 'DeviceId', 'Detector', 'Total', 'resid', 'prediction', 'anomaly'],
  codes: [DETECTOR_ON],
  isBinned: true,
  daysMin: 2 * DAYS_MIN,
  count: ({ device, binMs, completeBins, toLocalTime }, emit) => {
    const totals = new Bins(binMs, () => ({ count: 0 }));
    const detectors = new Set<number>();
    return {
      add: ({ at, parameter }) => {
        detectors.add(parameter);
        totals.at(at, parameter).count += 1;
      },
      end: () => {
        for (const Detector of [...detectors].sort((one, other) => one - other)) {
          // Include bins without actuations, with a count of zero.
          const counts = completeBins().map((bin) => ({
            bin,
            at: toLocalTime(bin),
            total: totals.at(bin, Detector).count,
          }));
          const decomposed = decompose(counts, binMs);
          const isAnomaly = createAnomalyTest(decomposed.map(({ resid }) => resid));
          for (const { bin, total, resid, prediction } of decomposed) {
            emit({
              TimeStamp: new Date(bin),
              DeviceId: device,
              Detector,
              Total: total,
              resid,
              prediction,
              anomaly: isAnomaly(resid),
            });
          }
        }
      },
    };
  },
};

/**
 * Computes the expected value and the residual of each detector count. Counts from the first week
 * are used only as the baseline.
 */
const decompose = (counts: readonly BinCount[], binMs: number): DecomposedCount[] => {
  const window = new SlidingMedian();
  const begin = counts[0]?.at ?? 0;
  let first = 0;
  const detrended = counts.flatMap(({ bin, at, total }) => {
    window.add(total);
    for (let old = counts[first]; old && old.at < at - WEEK_MS; old = counts[first]) {
      window.remove(old.total);
      first += 1;
    }
    const level = window.median();
    const isCounted = window.size >= WINDOW_DATA_MS_MIN / binMs;
    return at < begin + WEEK_MS ? [] : [{ bin, at, total, level, isCounted, rest: total - level }];
  });
  const byTime = Map.groupBy(detrended, ({ at }) => at % DAY_MS);
  const dailySeasonality = computeMedians(byTime, ({ rest }) => rest);
  const weeklySeasonality = computeMedians(
    Map.groupBy(detrended, ({ at }) => at % WEEK_MS),
    ({ at, rest }) => rest - (dailySeasonality.get(at % DAY_MS) ?? 0),
  );
  return detrended
    .filter(({ at, isCounted }) => isCounted && (byTime.get(at % DAY_MS)?.length ?? 0) >= DAYS_MIN)
    .map(({ bin, at, total, level, rest }) => {
      const seasonality =
        (dailySeasonality.get(at % DAY_MS) ?? 0) + (weeklySeasonality.get(at % WEEK_MS) ?? 0);
      return {
        bin,
        at,
        total,
        resid: rest - seasonality,
        prediction: Math.max(0, level + seasonality),
      };
    });
};

const computeMedians = <Item>(
  groups: ReadonlyMap<number, readonly Item[]>,
  numberOf: (item: Item) => number,
): Map<number, number> =>
  new Map([...groups].map(([key, items]) => [key, median(items.map((item) => numberOf(item)))]));

const createAnomalyTest = (values: readonly number[]): ((value: number) => boolean) => {
  const mean = sumOf(values) / values.length;
  const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
  const deviation = Math.sqrt(squares / (values.length - 1));
  return (value) => Math.abs(value - mean) / (deviation + EPSILON) > ANOMALY_Z_SCORE;
};
