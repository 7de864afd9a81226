/**
 * The lamp driver's only timer. It is set to the next time at which a lamp may change, and measures
 * how late it fires. A small delay is normal; a large delay means that the process was paused or
 * the host was suspended.
 */

/** XState's `Clock`, extended with the current monotonic time in milliseconds. */
export interface DriverClock {
  now(): number;
  /**
   * Returns the current time without side effects, for use while lamps are being switched. In
   * contrast, `now()` may detect a host suspension and change the lamps. If this optional method is
   * omitted, `now()` is used instead.
   */
  read?(): number;
  setTimeout(callback: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}

/** Returns the current time without side effects. */
export const readClock = (clock: DriverClock): number => clock.read?.() ?? clock.now();

export class DriverTimer {
  readonly #clock: DriverClock;
  readonly #onFire: (nowMs: number) => void;
  #timer: unknown;
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(clock: DriverClock, onFire: (nowMs: number) => void) {
    this.#clock = clock;
    this.#onFire = onFire;
  }

  /**
   * Sets the timer to the earliest of the given deadlines that is later than `nowMs`, replacing the
   * previous setting. `nowMs` is the time at which the last lamp update began, so a deadline that
   * passed during that update still fires.
   */
  set(nowMs: number, instants: readonly (number | undefined)[]): void {
    this.clear();
    const upcoming = instants.filter((at): at is number => at !== undefined && at > nowMs);
    this.#dueMs = Math.min(...upcoming);
    if (this.#dueMs === Number.POSITIVE_INFINITY) return;
    // Read the clock again, because switching the lamps may have taken some time.
    const waitMs = Math.max(0, this.#dueMs - readClock(this.#clock));
    this.#timer = this.#clock.setTimeout(() => this.#onFire(this.#clock.now()), waitMs);
  }

  clear(): void {
    this.#clock.clearTimeout(this.#timer);
    this.#dueMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Returns how many milliseconds the timer is overdue at `nowMs`, or a negative number if it is
   * not due yet.
   */
  lateMs(nowMs: number): number {
    return nowMs - this.#dueMs;
  }
}
