/**
 * A detector's counts are compared with its own history: the same time on other days, and the
 * previous week.
 */
import { expect, test } from 'vitest';
import { detectorHealth } from '../../../studies/measures/detector-health.ts';
import type { Row } from '../../../studies/measures/measure.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const FROM = Date.UTC(2026, 4, 1);

/**
 * Computes the detector health measure for five weeks of hourly counts: 12 vehicles per hour by day
 * and 4 by night, except in the `unusual` hour.
 */
const rowsWith = (unusual: { readonly at: number; readonly total: number }): Row[] => {
  const rows: Row[] = [];
  const hours = Array.from({ length: 35 * 24 }, (_, k) => FROM + k * HOUR_MS);
  const to = hours.at(-1) ?? 0;
  const { add, end } = detectorHealth.count(
    {
      device: '12',
      detectors: [],
      lastAt: () => to,
      toLocalTime: (at) => at,
      binMs: HOUR_MS,
      completeBins: () => hours,
    },
    (row) => void rows.push(row),
  );
  for (const at of hours) {
    const usual = at % DAY_MS >= 8 * HOUR_MS ? 12 : 4;
    const total = at === unusual.at ? unusual.total : usual;
    for (let k = 0; k < total; k += 1) add({ at: at + k, device: '12', code: 82, parameter: 5 });
  }
  end();
  return rows;
};

test.each([
  ['a count that is too low', 0],
  ['a count that is too high', 60],
])('%s for the time of day is an anomaly', (_, total) => {
  const at = FROM + 16 * DAY_MS + 10 * HOUR_MS;
  const rows = rowsWith({ at, total });
  // The first week is only the baseline, so it produces no rows.
  expect(rows).toHaveLength(28 * 24);
  expect(rows.filter(({ anomaly }) => anomaly)).toEqual([
    {
      TimeStamp: new Date(at),
      DeviceId: '12',
      Detector: 5,
      Total: total,
      prediction: 12,
      resid: total - 12,
      anomaly: true,
    },
  ]);
});
