/**
 * Compares signal forecasts with the actual lamp changes. Every change must occur within its
 * forecast bounds, unless a later event has invalidated the forecast.
 *
 * @module-tag long
 */
import { describe, expect, test } from 'vitest';
import { CONTROLS, type Control } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { sharedTown } from '../../simulation/district/shared-town.ts';
import { town } from '../../simulation/district/town.ts';
import {
  isWithin,
  type JudgedForecast,
  judgeCity,
} from '../../tools/bench/forecasts/judged-city.ts';

const under = (control: Control): District => {
  const plain = town(3);
  return { ...plain, intersections: plain.intersections.map((one) => ({ ...one, control })) };
};

/**
 * Returns the forecasts that no later event has invalidated, and the subset whose bounds were
 * violated.
 */
const judge = (all: readonly JudgedForecast[]) => {
  const known = all.filter(({ isOvertaken }) => !isOvertaken);
  return { known, wrong: known.filter((one) => !isWithin(one)) };
};

describe('every lamp change occurs within its forecast bounds, even after preemptions and node failures', () => {
  const run = { seed: 21, minutes: 3, isTroubled: true };

  test.each(CONTROLS)('under %s control with sensors', async (control) => {
    const judged = await judgeCity({ ...run, district: under(control), isSensing: true });
    const { known, wrong } = judge(judged);
    expect(wrong).toEqual([]);
    expect(known.length).toBeGreaterThan(200);
  });

  test('under a plan without sensors, where the bounds are at most 300 ms apart', async () => {
    const calm = { ...run, isTroubled: false };
    const judged = await judgeCity({ ...calm, district: under('coordinated'), isSensing: false });
    const { known, wrong } = judge(judged);
    expect(wrong).toEqual([]);
    const widths = known.map(
      ({ expected }) => (expected.latestMs ?? Infinity) - expected.earliestMs,
    );
    expect(widths.length).toBeGreaterThan(400);
    expect(Math.max(...widths)).toBeLessThanOrEqual(300);
  });

  test('at an intersection that two nodes share', async () => {
    const judged = await judgeCity({ ...run, district: sharedTown([2]), isSensing: false });
    const { known, wrong } = judge(judged);
    expect(wrong).toEqual([]);
    expect(known.length).toBeGreaterThan(50);
  });
});
