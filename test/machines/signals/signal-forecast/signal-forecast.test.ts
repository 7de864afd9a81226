/**
 * Tests which signal changes can be forecast and which cannot. `test/tools/forecasts.ci.test.ts`
 * compares forecasts with the actual lamp changes.
 */
import { describe, expect, test } from 'vitest';
import { computeNodeForecast } from '../../../../actors/district/observability/node-forecast.ts';
import type { GroupForecast } from '../../../../protocol/district/status/signal-forecast.ts';
import { call, inGreenOf, input, pass } from '../signal-control/preemption-events.ts';
import {
  type ControllerRunner,
  startController,
} from '../signal-control/two-stage-intersection.ts';

const forecast = (runner: ControllerRunner): Record<string, GroupForecast> => {
  const { value, context } = runner.snapshot;
  const stateOf = (concern: string) => (concern === 'phases' ? { value, context } : undefined);
  const groups = computeNodeForecast(stateOf, runner.nowMs) ?? [];
  return Object.fromEntries(groups.map((one) => [one.group, one]));
};

/** Stage A is green for 12 s and stage B for 20 s. Amber and red clearance take 5 s in total. */
test('without a plan, upcoming greens are forecast to a tenth of a second', () => {
  const { runner } = inGreenOf('A');
  const { a, b } = forecast(runner);
  const endMs = a?.greenEnd?.likelyMs ?? 0;
  expect(a).toMatchObject({ isGreen: true, greenEnd: { confidence: 100 } });
  expect(endMs).toBeGreaterThan(10_000);
  expect(b).toMatchObject({
    isGreen: false,
    greenStart: { likelyMs: endMs + 5000, confidence: 100 },
    greenEnd: { likelyMs: endMs + 25_000 },
  });
  expect(a?.greenStart?.likelyMs).toBe(endMs + 30_000);
});

describe('a preemption', () => {
  test('from a cabinet input has no known end, so other signal groups have no latest green start', () => {
    const { runner } = inGreenOf('A');
    runner.send(input('a', true));
    pass(runner, 1000);
    const { a, b } = forecast(runner);
    for (const change of [a?.greenEnd, b?.greenStart]) {
      expect(change?.earliestMs).toBeGreaterThan(0);
      expect(change).not.toHaveProperty('latestMs');
      expect(change).not.toHaveProperty('likelyMs');
    }
  });

  test('from the log ends no later than its expiry time', () => {
    const { runner } = inGreenOf('A');
    runner.send(call('a', { forS: 60 }));
    pass(runner, 1000);
    const { b } = forecast(runner);
    expect(b?.greenStart?.earliestMs).toBeLessThan(20_000);
    expect(b?.greenStart?.latestMs).toBeGreaterThan(64_000);
    expect(b?.greenStart?.latestMs).toBeLessThan(70_000);
  });

  test('with a delayed start makes all changes after that start uncertain', () => {
    const { runner } = inGreenOf('A');
    runner.send(call('b', { afterS: 20 }));
    pass(runner, 1000);
    const { a, b } = forecast(runner);
    expect(a?.greenEnd).toHaveProperty('latestMs');
    expect(b?.greenEnd).not.toHaveProperty('latestMs');
    expect(b?.greenEnd?.earliestMs).toBeLessThan(20_000);
  });
});

test('there is no forecast without a lamp driver', () => {
  expect(forecast(startController())).toEqual({});
});
