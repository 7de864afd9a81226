/**
 * Detects that the host was suspended. The monotonic clock stops during a suspension, so everything
 * scheduled on it runs late. The host's uptime keeps counting (on Linux, CLOCK_BOOTTIME as opposed
 * to CLOCK_MONOTONIC), so a change in the difference between the two reveals a suspension. A
 * periodic timer alone is not enough, because it may fire after other timers that were due.
 *
 * The process can be delayed between reading the two clocks, and the uptime has a coarse
 * resolution. Each check therefore yields a lower and an upper bound for the difference, and a jump
 * is reported only if the intervals of two checks do not overlap.
 */
import { uptime } from 'node:os';
import type { DriverClock } from '../cabinet/driver-timer.ts';
import type { TimerLag } from '../cabinet/process-metrics.ts';

/**
 * The threshold for reporting a clock jump. Smaller jumps accumulate until their sum exceeds it.
 */
export const JUMP_MS_MIN = 20;
const POLL_INTERVAL_MS = 100;
/** The possible resolutions of the uptime: hundredths of a second, or whole seconds. */
const FINE_RESOLUTION_MS = 10;
const COARSE_RESOLUTION_MS = 1000;

export interface Suspension {
  /**
   * Checks for a host suspension immediately. Call this before making a decision based on the
   * current time.
   */
  look(): void;
  stop(): void;
}

/** Returns the milliseconds since the host booted, including time spent suspended. */
export const hostUptimeMs = (): number => uptime() * 1000;

/**
 * Checks for a host suspension every 100 ms, and whenever the returned `look` function is called.
 * Calls `report` with the amount by which the monotonic clock fell behind the uptime (negative if
 * it ran ahead). `lateness` records how late the periodic checks run.
 */
export const watchSuspension = (
  clock: DriverClock,
  uptimeMs: () => number,
  report: (byMs: number) => void,
  lateness?: TimerLag,
): Suspension => {
  let baseline = measureDifference(clock, uptimeMs);
  const check = () => {
    const now = measureDifference(clock, uptimeMs);
    const byMs = computeJump(baseline, now);
    if (byMs === 0) baseline = intersect(baseline, now);
    if (Math.abs(byMs) <= JUMP_MS_MIN) return;
    // Update the baseline before reporting, because the callback reads the clock and triggers
    // another check.
    baseline = now;
    report(byMs);
  };
  let timer: unknown;
  const arm = () => {
    const dueMs = clock.now() + POLL_INTERVAL_MS;
    timer = clock.setTimeout(() => {
      lateness?.record(dueMs, clock.now());
      arm();
      check();
    }, POLL_INTERVAL_MS);
  };
  arm();
  return { look: check, stop: () => clock.clearTimeout(timer) };
};

/** Lower and upper bounds for the uptime minus the monotonic clock. */
interface Difference {
  readonly minMs: number;
  readonly maxMs: number;
}

const measureDifference = (clock: DriverClock, uptimeMs: () => number): Difference => {
  const beforeMs = clock.now();
  const upMs = uptimeMs();
  const afterMs = clock.now();
  const resolutionMs =
    upMs % COARSE_RESOLUTION_MS === 0 ? COARSE_RESOLUTION_MS : FINE_RESOLUTION_MS;
  return { minMs: upMs - afterMs, maxMs: upMs + resolutionMs - beforeMs };
};

/**
 * Returns the smallest change in the offset between uptime and monotonic clock that is consistent
 * with both measurements. Returns 0 if their intervals overlap.
 */
const computeJump = (before: Difference, now: Difference): number => {
  if (now.minMs > before.maxMs) return now.minMs - before.maxMs;
  return Math.min(0, now.maxMs - before.minMs);
};

const intersect = (a: Difference, b: Difference): Difference => ({
  minMs: Math.max(a.minMs, b.minMs),
  maxMs: Math.min(a.maxMs, b.maxMs),
});
