/**
 * Executes the commands of a site one at a time, in the order of their arrival from all supervisors
 * (RSMP core, "Multiple supervisors"). Otherwise, a command that ends an override could overtake the
 * command that sets it, and have no effect.
 */
import { OperatorError } from '../../../runtime/files/operator-error.ts';

const WAITING_MAX = 100;
/** A command that has waited this long is dropped, because its supervisor no longer expects it. */
const WAIT_MAX_MS = 30_000;

export class CommandQueue {
  readonly #now: () => number;
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  /** `now` returns monotonic time in milliseconds. */
  constructor(now: () => number) {
    this.#now = now;
  }

  async run(execute: () => Promise<void>): Promise<void> {
    if (this.#waiting >= WAITING_MAX) throw new OperatorError('Too many commands');
    const queuedMs = this.#now();
    this.#waiting += 1;
    const result = this.#last.then(() => {
      this.#waiting -= 1;
      if (this.#now() - queuedMs <= WAIT_MAX_MS) return execute();
      throw new OperatorError('The command was dropped, because earlier commands took too long');
    });
    this.#last = result.catch(() => {});
    await result;
  }
}
