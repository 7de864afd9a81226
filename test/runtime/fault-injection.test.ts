/** Tests `SkewedClock`, which simulates a host whose clock drifts. */
import { expect, test } from 'vitest';
import type { Clock } from '../../actors/bus/clock.ts';
import { SkewedClock } from '../../runtime/fault-injection.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';

const createSkewedClock = () => {
  const reference = new VirtualClock(1_000);
  return { reference, clock: new SkewedClock(reference as unknown as Clock) };
};

test('the clock drifts at the configured rate, and stays continuous and monotonic when the rate changes', () => {
  const { reference, clock } = createSkewedClock();
  expect(clock.now()).toBe(1_000);
  clock.drift(2_000);
  expect(clock.now()).toBe(1_000);
  reference.run(11_000);
  expect(clock.now()).toBeCloseTo(11_020, 6);
  clock.drift(0);
  reference.run(12_000);
  expect(clock.now()).toBeCloseTo(12_020, 6);
});

test('timers follow the skewed time even if the drift changes, and cleared timers do not fire', () => {
  const { reference, clock } = createSkewedClock();
  const fired: number[] = [];
  clock.drift(5_000);
  clock.setTimeout(() => fired.push(clock.now()), 10_000);
  clock.clearTimeout(clock.setTimeout(() => fired.push(-1), 500));
  reference.run(2_000);
  clock.drift(-5_000);
  reference.run(20_000);
  expect(fired).toHaveLength(1);
  expect(fired[0]).toBeGreaterThan(10_999);
  expect(fired[0]).toBeLessThan(11_001);
});
