/**
 * Compares signal forecasts with the actual lamp changes. Every change must occur within its
 * forecast bounds, unless a later event has invalidated the forecast.
 *
 * @module-tag long
 */
import { describe, expect, test } from 'vitest';
import { CONTROLS, type Control } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { createSharedDistrict } from '../../simulation/district/shared-district.ts';
import {
  evaluateForecasts,
  type ForecastOutcome,
  isWithinBounds,
} from '../../tools/bench/forecasts/forecast-evaluation.ts';

const createDistrictWith = (control: Control): District => {
  const plain = createDistrict(3);
  return { ...plain, intersections: plain.intersections.map((one) => ({ ...one, control })) };
};

/**
 * Returns the forecasts that no later event has invalidated, and the subset whose bounds were
 * violated.
 */
const classifyForecasts = (all: readonly ForecastOutcome[]) => {
  const known = all.filter(({ isDisturbed }) => !isDisturbed);
  return { known, wrong: known.filter((one) => !isWithinBounds(one)) };
};

describe('every lamp change occurs within its forecast bounds, even after preemptions and node failures', () => {
  const run = { seed: 21, minutes: 3, hasDisturbances: true };

  test.each(CONTROLS)('under %s control with sensors', async (control) => {
    const forecasts = await evaluateForecasts({
      ...run,
      district: createDistrictWith(control),
      isSensing: true,
    });
    const { known, wrong } = classifyForecasts(forecasts);
    expect(wrong).toEqual([]);
    expect(known.length).toBeGreaterThan(200);
  });

  test('under a plan without sensors, where the bounds are at most 300 ms apart', async () => {
    const calm = { ...run, hasDisturbances: false };
    const forecasts = await evaluateForecasts({
      ...calm,
      district: createDistrictWith('coordinated'),
      isSensing: false,
    });
    const { known, wrong } = classifyForecasts(forecasts);
    expect(wrong).toEqual([]);
    const widths = known.map(
      ({ expected }) => (expected.latestMs ?? Infinity) - expected.earliestMs,
    );
    expect(widths.length).toBeGreaterThan(400);
    expect(Math.max(...widths)).toBeLessThanOrEqual(300);
  });

  test('at an intersection that two nodes share', async () => {
    const forecasts = await evaluateForecasts({
      ...run,
      district: createSharedDistrict([2]),
      isSensing: false,
    });
    const { known, wrong } = classifyForecasts(forecasts);
    expect(wrong).toEqual([]);
    expect(known.length).toBeGreaterThan(50);
  });
});
