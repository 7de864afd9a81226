/**
 * A node's clock. XState's timers, the timestamps of bus events and `clock.wake` deadlines all use
 * it. The clock is monotonic and counts milliseconds from an arbitrary origin.
 */

/** A monotonic clock with timers. Extends XState's `Clock` interface with `now`. */
export interface Clock {
  /** Returns the current time in milliseconds since an arbitrary origin. */
  now(): number;
  /** Calls `fn` after `ms` milliseconds. Returns a handle for `clearTimeout`. */
  setTimeout(fn: () => void, ms: number): unknown;
  /** Cancels a timer. Must also accept `undefined` and timers that have already fired. */
  clearTimeout(timer: unknown): void;
}

/**
 * Starts a detector for host suspensions, during which the monotonic clock does not advance.
 *
 * @param onJump Called after each suspension with its duration in milliseconds.
 * @returns The running detector.
 */
export type WatchSuspension = (onJump: (byMs: number) => void) => Suspension;

/** A running detector for host suspensions. */
export interface Suspension {
  /**
   * Checks immediately whether the host has been suspended. The node calls this method before every
   * time-sensitive event.
   */
  look(): void;
  /** Stops checking for host suspensions. */
  stop(): void;
}

/**
 * The host's monotonic clock, based on `performance.now()` and the global timer functions. Nodes
 * use it by default.
 */
export const realClock: Clock = {
  now: () => performance.now(),
  setTimeout: (fn, ms) => setTimeout(fn, ms),
  clearTimeout: (timer) => clearTimeout(timer as ReturnType<typeof setTimeout>),
};
