/**
 * The host's clocks. The lamp driver uses the monotonic clock that all processes on the host share,
 * so timestamps remain valid when a driver restarts.
 */

/** The host's monotonic clock, in milliseconds since boot. */
export const hostClock = {
  now: () => Number(process.hrtime.bigint()) / 1e6,
  setTimeout: (callback: () => void, ms: number): unknown => setTimeout(callback, ms),
  clearTimeout: (timer: unknown): void => {
    if (timer instanceof Object) clearTimeout(timer as NodeJS.Timeout);
  },
};

/**
 * Returns milliseconds since the Unix epoch, computed as the process start time plus the monotonic
 * time elapsed. The value never decreases, but may drift from the wall clock.
 */
export const hostTimestamp = (): number => Math.round(performance.timeOrigin + performance.now());
