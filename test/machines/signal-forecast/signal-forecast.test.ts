/**
 * What can be said of signals ahead, and what cannot. `test/tools/forecasts.test.ts` compares
 * forecasts with what lamps then do.
 */
import { describe, expect, test } from 'vitest';
import { nodeForecast } from '../../../actors/observability/node-forecast.ts';
import type { GroupForecast } from '../../../protocol/signal-forecast.ts';
import { call, inGreenOf, input, pass } from '../signal-control/preemption-events.ts';
import { type Playing, played } from '../signal-control/two-stage-intersection.ts';

const forecast = (play: Playing): Record<string, GroupForecast> => {
  const { value, context } = play.snapshot;
  const stateOf = (concern: string) => (concern === 'phases' ? { value, context } : undefined);
  const groups = nodeForecast(stateOf, play.nowMs) ?? [];
  return Object.fromEntries(groups.map((one) => [one.group, one]));
};

/** A green of A lasts 12 s and one of B 20 s. Amber and red clearance take 5 s. */
test('without a plan, the greens to come are known to the tenth of a second', () => {
  const { play } = inGreenOf('A');
  const { a, b } = forecast(play);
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
  test('of the cabinet has no end that is known, and so the others have no latest green', () => {
    const { play } = inGreenOf('A');
    play.hear(input('a', true));
    pass(play, 1000);
    const { a, b } = forecast(play);
    for (const change of [a?.greenEnd, b?.greenStart]) {
      expect(change?.earliestMs).toBeGreaterThan(0);
      expect(change).not.toHaveProperty('latestMs');
      expect(change).not.toHaveProperty('likelyMs');
    }
  });

  test('of the district ends at its time or earlier', () => {
    const { play } = inGreenOf('A');
    play.hear(call('a', { forS: 60 }));
    pass(play, 1000);
    const { b } = forecast(play);
    expect(b?.greenStart?.earliestMs).toBeLessThan(20_000);
    expect(b?.greenStart?.latestMs).toBeGreaterThan(64_000);
    expect(b?.greenStart?.latestMs).toBeLessThan(70_000);
  });

  test('that is announced leaves nothing certain after its beginning', () => {
    const { play } = inGreenOf('A');
    play.hear(call('b', { afterS: 20 }));
    pass(play, 1000);
    const { a, b } = forecast(play);
    expect(a?.greenEnd).toHaveProperty('latestMs');
    expect(b?.greenEnd).not.toHaveProperty('latestMs');
    expect(b?.greenEnd?.earliestMs).toBeLessThan(20_000);
  });
});

test('nothing is known of lamps that no driver shows', () => {
  expect(forecast(played())).toEqual({});
});
