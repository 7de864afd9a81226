/** Runs an asynchronous task repeatedly, never twice at the same time. */

interface Schedule {
  /** The pause after a successful run, and after a failed one. */
  readonly intervalMs: number;
  readonly retryDelayMs: number;
}

export class PeriodicTask {
  readonly #task: () => Promise<boolean>;
  readonly #schedule: Schedule;
  #timer: NodeJS.Timeout | undefined;
  /** The monotonic time of the next run. */
  #dueMs = Number.POSITIVE_INFINITY;
  #isRunning = false;
  #isStopped = false;

  /** `task` resolves to false if it failed, and must not throw. `runIn` starts the first run. */
  constructor(task: () => Promise<boolean>, schedule: Schedule) {
    this.#task = task;
    this.#schedule = schedule;
  }

  /** Schedules the next run after this delay, unless it is due earlier. */
  runIn(delayMs: number): void {
    const nowMs = performance.now();
    this.#dueMs = Math.min(this.#dueMs, nowMs + delayMs);
    if (this.#isRunning || this.#isStopped) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#run(), Math.max(0, this.#dueMs - nowMs));
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #run(): Promise<void> {
    this.#dueMs = Number.POSITIVE_INFINITY;
    this.#isRunning = true;
    const isSuccess = await this.#task();
    this.#isRunning = false;
    this.runIn(isSuccess ? this.#schedule.intervalMs : this.#schedule.retryDelayMs);
  }
}
