/** A manually advanced clock for tests of the simulated network. */
export class VirtualTime {
  #nowMs = 0;
  readonly #timers: { atMs: number; fn: () => void }[] = [];

  readonly later = (fn: () => void, ms: number) => {
    const atMs = this.#nowMs + ms;
    const index = this.#timers.findIndex((timer) => timer.atMs > atMs);
    this.#timers.splice(index < 0 ? this.#timers.length : index, 0, { atMs, fn });
  };

  /** Advances the clock by `ms` and runs all timers that are due. */
  run(ms: number) {
    const untilMs = this.#nowMs + ms;
    for (let next = this.#timers[0]; next && next.atMs <= untilMs; next = this.#timers[0]) {
      this.#timers.shift();
      this.#nowMs = next.atMs;
      next.fn();
    }
    this.#nowMs = untilMs;
  }
}
