/**
 * The latch stores the fault that keeps a driver flashing until an operator has inspected the
 * lamps. Without it, a driver that had detected conflicting lamps would light them again after a
 * restart.
 */

/** Storage for the cause of a latch that survives driver restarts. */
export interface Latch {
  /** Returns the cause of the latch, or undefined if there is no latch. */
  read(): string | undefined;
  /**
   * Stores the cause of the latch, or clears the latch if `reason` is undefined. Returns an error
   * message if the change could not be persisted. Disk-backed implementations may return a promise.
   */
  write(reason: string | undefined): Later<string | undefined>;
}

/** A value, or a promise of that value. */
export type Later<T> = T | Promise<T>;

/**
 * Calls `callback` with the value: synchronously for a plain value, or after resolution for a
 * promise.
 */
export const whenThere = <T, R>(value: Later<T>, act: (value: T) => R): Later<R> =>
  value instanceof Promise ? value.then(act) : act(value);

/** Creates an in-memory latch, which is lost when the process exits. */
export const memoryLatch = (): Latch => {
  let kept: string | undefined;
  return {
    read: () => kept,
    write: (reason) => {
      kept = reason;
      return undefined;
    },
  };
};
