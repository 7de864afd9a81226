/**
 * Runs test scripts, which are generators that yield the conditions they wait for. A script resumes
 * when a message satisfies its condition or when its timeout expires, so it runs the same way on a
 * virtual clock and on a real clock.
 */
import type { Clock } from '../../actors/bus/clock.ts';

/** A condition to wait for, with a deadline. */
export interface Wait {
  readonly untilMs: number;
  readonly isMet: () => boolean;
}
export type Script<T = void> = Generator<Wait, T, void>;

export class ScriptRunner {
  readonly #clock: Clock;
  #script: Script | undefined;
  #wait: Wait | undefined;
  #timer: unknown;
  #completion:
    | { readonly resolve: () => void; readonly reject: (error: unknown) => void }
    | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Runs the script. The promise resolves when the script returns and rejects if the script throws.
   */
  run(script: Script): Promise<void> {
    this.#script = script;
    return new Promise((resolve, reject) => {
      this.#completion = { resolve, reject };
      this.#step();
    });
  }

  /**
   * Resumes the script if its condition is met. Must be called after any event that could satisfy
   * the condition.
   */
  check(): void {
    const wait = this.#wait;
    if (wait?.isMet()) this.#step();
  }

  /** Waits up to `ms` for a condition. Returns true if the condition was met in time. */
  *until(ms: number, isMet: () => boolean): Script<boolean> {
    yield { untilMs: this.#clock.now() + ms, isMet };
    return isMet();
  }

  *pause(ms: number): Script {
    yield* this.until(ms, () => false);
  }

  #step(): void {
    this.#clock.clearTimeout(this.#timer);
    this.#wait = undefined;
    try {
      const next = this.#script?.next();
      if (!next || next.done) {
        this.#completion?.resolve();
        return;
      }
      this.#wait = next.value;
      const ms = Math.max(0, next.value.untilMs - this.#clock.now());
      // When the timer fires, resume the script without rechecking the clock, because real timers
      // can fire up to a millisecond early.
      this.#timer = this.#clock.setTimeout(() => this.#step(), ms);
    } catch (error) {
      this.#completion?.reject(error);
    }
  }
}
