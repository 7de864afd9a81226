/** Tests the clock of an observer whose process is paused. */
import { afterEach, expect, test, vi } from 'vitest';
import { realClock } from '../../../actors/bus/clock.ts';
import { withCatchUp } from '../../../runtime/district/operator/catch-up-clock.ts';

afterEach(() => void vi.useRealTimers());

test.each([
  [0, ['cancelled', 'kept']],
  [5_000, ['kept']],
])('after a pause of %i ms, a waiting message leaves the timers %j', (pauseMs, expected) => {
  vi.useFakeTimers();
  let nowMs = 0;
  const clock = withCatchUp({ ...realClock, now: () => nowMs });
  const fired: string[] = [];
  const timer = clock.setTimeout(() => fired.push('cancelled'), 1_000);
  clock.setTimeout(() => fired.push('kept'), 1_000);
  nowMs = 1_000 + pauseMs;
  vi.advanceTimersByTime(1_000);
  clock.clearTimeout(timer);
  vi.runAllTimers();
  expect(fired).toEqual(expected);
});
