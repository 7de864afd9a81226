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
import type { Clock } from '../actors/bus/clock.ts';
import { hostClock } from '../platform/host-clock.ts';
import type { TimerLag } from '../platform/process-metrics.ts';

/**
 * The threshold for reporting a clock jump. Smaller jumps accumulate until their sum exceeds it.
 */
export const JUMP_MS_MIN = 20;
const POLL_INTERVAL_MS = 100;
/** The operating system reports the uptime with a resolution of either 10 ms or 1 s. */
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

/**
 * Returns the milliseconds since the host booted, including time spent suspended. On macOS, `uptime`
 * follows corrections of the wall clock. The monotonic clock counts sleep there, so a suspension
 * appears as a pause of the process, and never as a difference between two clocks.
 */
export const hostUptimeMs = (): number =>
  process.platform === 'darwin' ? hostClock.now() : uptime() * 1000;

/**
 * Checks whether the host was suspended, every 100 ms and on demand through the returned handle.
 * Calls `report` with the number of milliseconds by which the monotonic clock fell behind the
 * host's uptime (negative if it ran ahead). Timer lag of the periodic checks is recorded in
 * `lateness`.
 */
export const watchSuspension = (
  clock: Clock,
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
    // Update the reference clock offset before reporting the jump, because the callback reads the
    // clock, which triggers another check.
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

/** Lower and upper bounds on the difference between the host's uptime and its monotonic clock. */
interface Difference {
  readonly minMs: number;
  readonly maxMs: number;
}

const measureDifference = (clock: Clock, uptimeMs: () => number): Difference => {
  const beforeMs = clock.now();
  const upMs = uptimeMs();
  const afterMs = clock.now();
  const resolutionMs =
    upMs % COARSE_RESOLUTION_MS === 0 ? COARSE_RESOLUTION_MS : FINE_RESOLUTION_MS;
  return { minMs: upMs - afterMs, maxMs: upMs + resolutionMs - beforeMs };
};

/**
 * Compares two measurements of the offset between the host's uptime and its monotonic clock, each
 * given as an interval. Returns the smallest clock jump that explains both, or 0 if the intervals
 * overlap.
 */
const computeJump = (before: Difference, now: Difference): number => {
  if (now.minMs > before.maxMs) return now.minMs - before.maxMs;
  return Math.min(0, now.maxMs - before.minMs);
};

const intersect = (a: Difference, b: Difference): Difference => ({
  minMs: Math.max(a.minMs, b.minMs),
  maxMs: Math.min(a.maxMs, b.maxMs),
});
