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
import type { DriverClock } from '../cabinet/alarm.ts';
import type { Lateness } from '../cabinet/process-figures.ts';

/**
 * The threshold for reporting a clock jump. Smaller jumps accumulate until their sum exceeds it.
 */
export const JUMP_MS_MIN = 20;
const LOOK_MS = 100;
/** The possible resolutions of the uptime: hundredths of a second, or whole seconds. */
const GRAIN_MS = 10;
const GRAIN_MS_MAX = 1000;

export interface Suspension {
  /** Checks for a suspension immediately. Call it before acting on the clock's time. */
  look(): void;
  stop(): void;
}

/** Returns the milliseconds since the host booted, including time spent suspended. */
export const hostUptimeMs = (): number => uptime() * 1000;

/**
 * Checks for a suspension every 100 ms and on each call to `look`. Calls `report` with the time by
 * which the clock fell behind the uptime (negative if it ran ahead). `lateness` records how late
 * the periodic checks run.
 */
export const watchSuspension = (
  clock: DriverClock,
  uptimeMs: () => number,
  report: (byMs: number) => void,
  lateness?: Lateness,
): Suspension => {
  let known = differenceOf(clock, uptimeMs);
  const look = () => {
    const now = differenceOf(clock, uptimeMs);
    const byMs = jumpOf(known, now);
    if (byMs === 0) known = narrowed(known, now);
    if (Math.abs(byMs) <= JUMP_MS_MIN) return;
    // Update the baseline before reporting, because the callback reads the clock and triggers
    // another check.
    known = now;
    report(byMs);
  };
  let timer: unknown;
  const arm = () => {
    const dueMs = clock.now() + LOOK_MS;
    timer = clock.setTimeout(() => {
      lateness?.fired(dueMs, clock.now());
      arm();
      look();
    }, LOOK_MS);
  };
  arm();
  return { look, stop: () => clock.clearTimeout(timer) };
};

/** Lower and upper bounds for the uptime minus the monotonic clock. */
interface Difference {
  readonly leastMs: number;
  readonly mostMs: number;
}

const differenceOf = (clock: DriverClock, uptimeMs: () => number): Difference => {
  const beforeMs = clock.now();
  const upMs = uptimeMs();
  const afterMs = clock.now();
  const grainMs = upMs % GRAIN_MS_MAX === 0 ? GRAIN_MS_MAX : GRAIN_MS;
  return { leastMs: upMs - afterMs, mostMs: upMs + grainMs - beforeMs };
};

/**
 * Returns the smallest change of the difference that is consistent with both measurements, or 0 if
 * they overlap.
 */
const jumpOf = (before: Difference, now: Difference): number => {
  if (now.leastMs > before.mostMs) return now.leastMs - before.mostMs;
  return Math.min(0, now.mostMs - before.leastMs);
};

const narrowed = (a: Difference, b: Difference): Difference => ({
  leastMs: Math.max(a.leastMs, b.leastMs),
  mostMs: Math.min(a.mostMs, b.mostMs),
});
