/** Tests how `greenwave status` formats the predicted times to green. */

import { expect, test } from 'vitest';
import { formatTimesToGreen } from '../../../cli/output/times-to-green.ts';
import type { GroupForecast } from '../../../protocol/district/status/signal-forecast.ts';
import { advanceForecast } from '../../../runtime/district/operator/district-status.ts';

const likely = (earliestMs: number, latestMs: number, likelyMs: number) => ({
  earliestMs,
  latestMs,
  likelyMs,
  confidence: 90,
});

const forecast: readonly GroupForecast[] = [
  { group: 'S', isGreen: false, greenStart: { earliestMs: 12_000 } },
  { group: 'N', isGreen: false, greenStart: likely(20_000, 30_000, 24_000) },
  { group: 'E-l', isGreen: false, greenStart: likely(8_900, 9_100, 9_000) },
  { group: 'W-l', isGreen: false, greenStart: likely(8_900, 9_100, 9_000) },
  { group: 'W', isGreen: true, greenStart: likely(40_000, 40_000, 40_000) },
  { group: 'walk', isGreen: false },
];

test('waiting signal groups are listed earliest first, and uncertain times are marked', () => {
  expect(formatTimesToGreen(forecast)).toBe('E-l W-l 9 s, S after 12 s, N about 24 s');
});

test('elapsed time is subtracted from every prediction, and no time is negative', () => {
  expect(formatTimesToGreen(advanceForecast(forecast, 10_000))).toBe(
    'E-l W-l 0 s, S after 2 s, N about 14 s',
  );
});
