/** Tests that a suspended host is distinguished from a busy one, using two controlled clocks. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { hostClock } from '../../platform/host-clock.ts';
import { hostUptimeMs, JUMP_MS_MIN, watchSuspension } from '../../runtime/suspend-detector.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';

/**
 * Simulates a host with coarse uptime resolution. `sleep` advances only the uptime, not the
 * monotonic clock.
 */
const host = ({ grainMs = 10, aheadMs = 5_000 } = {}) => {
  const clock = new VirtualClock();
  let sleptMs = aheadMs;
  /**
   * Simulated stall between reading the monotonic clock and reading the uptime during a suspension
   * check.
   */
  let heldMs = 0;
  const reported: number[] = [];
  const uptimeMs = () => {
    if (heldMs > 0) clock.stall(heldMs);
    const upMs = Math.floor((clock.now() + sleptMs) / grainMs) * grainMs;
    if (heldMs > 0) clock.stall(heldMs);
    return upMs;
  };
  const { look: check, stop } = watchSuspension(clock, uptimeMs, (byMs) => reported.push(byMs));
  return {
    clock,
    reported,
    check,
    stop,
    sleep: (ms: number) => {
      sleptMs += ms;
    },
    hold: (ms: number) => {
      heldMs = ms;
    },
  };
};

describe('a suspension', () => {
  test.each([150, 1_000, 3_600_000])(
    'of %i ms is reported once, with approximately the right duration',
    (ms) => {
      const { clock, reported, sleep } = host();
      clock.run(12_345);
      sleep(ms);
      clock.run(12_345 + 101);
      expect(reported).toHaveLength(1);
      expect(Math.abs((reported[0] ?? 0) - ms)).toBeLessThanOrEqual(20);
      clock.run(60_000);
      expect(reported).toHaveLength(1);
    },
  );

  test('a host suspension is reported at the next check, before any timer fires', () => {
    const { clock, reported, sleep, check } = host();
    clock.run(1_000);
    sleep(5_000);
    check();
    expect(reported).toHaveLength(1);
  });

  test('is reported with an uptime resolution of one second, if it lasts longer than that', () => {
    const { clock, reported, sleep } = host({ grainMs: 1_000 });
    clock.run(30_000);
    sleep(2_500);
    clock.run(40_000);
    expect(reported).toHaveLength(1);
  });

  test('that happens twice is reported twice', () => {
    const { clock, reported, sleep } = host();
    clock.run(1_000);
    sleep(400);
    clock.run(2_000);
    sleep(400);
    clock.run(3_000);
    expect(reported).toHaveLength(2);
  });

  test('is reported with a negative duration if the monotonic clock jumps ahead', () => {
    const { clock, reported, sleep } = host();
    clock.run(1_000);
    sleep(-700);
    clock.run(2_000);
    expect(reported).toHaveLength(1);
    expect(reported[0]).toBeLessThan(-JUMP_MS_MIN);
  });
});

describe('no suspension is reported', () => {
  test.each([10, 1_000])(
    'during an hour of normal operation, with an uptime resolution of %i ms',
    (grainMs) => {
      const { clock, reported } = host({ grainMs, aheadMs: 1_234 });
      clock.run(3_600_000);
      expect(reported).toEqual([]);
    },
  );

  test('if the process is paused between two readings or for a long time', () => {
    const { clock, reported, hold } = host();
    clock.run(1_000);
    hold(2_000);
    clock.run(10_000);
    hold(0);
    clock.stall(20_000);
    clock.run(60_000);
    expect(reported).toEqual([]);
  });

  test('after the monitor is stopped', () => {
    const { clock, reported, sleep, stop } = host();
    stop();
    sleep(9_000);
    clock.run(10_000);
    expect(reported).toEqual([]);
    expect(clock.nextMs()).toBeUndefined();
  });

  test('for the real clocks of this host', () => {
    const reported: number[] = [];
    const { look: check, stop } = watchSuspension(hostClock, hostUptimeMs, (byMs) =>
      reported.push(byMs),
    );
    for (let times = 0; times < 1_000; times += 1) check();
    stop();
    expect(reported).toEqual([]);
    expect(hostUptimeMs()).toBeGreaterThan(0);
  });
});

test('on macOS, the uptime is the monotonic clock, which no correction of the time moves', () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  const now = vi.spyOn(hostClock, 'now').mockReturnValue(1_234.5);
  onTestFinished(() => {
    for (const spy of [platform, now]) spy.mockRestore();
  });
  expect(hostUptimeMs()).toBe(1_234.5);
});
