/**
 * Runs scripts: generators that yield the condition they wait for. Conditions are checked whenever
 * a message arrives and when the time is over, so scripts run on a virtual clock as they do on a
 * host's.
 */
import type { Clock } from '../../actors/bus/clock.ts';

/** A condition to wait for, and the time at which the wait ends in any case. */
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
  #ended: { readonly resolve: () => void; readonly reject: (error: unknown) => void } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves when the script ends. Rejects with what it throws. */
  play(script: Script): Promise<void> {
    this.#script = script;
    return new Promise((resolve, reject) => {
      this.#ended = { resolve, reject };
      this.#step();
    });
  }

  /** Call it after anything that may fulfil the condition. */
  check(): void {
    const wait = this.#wait;
    if (wait?.isMet()) this.#step();
  }

  /** Waits for a condition. Returns whether it was met in time. */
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
        this.#ended?.resolve();
        return;
      }
      this.#wait = next.value;
      const ms = Math.max(0, next.value.untilMs - this.#clock.now());
      // The wait ends with its timer, whatever the clock says, because a host's timers may fire up
      // to a millisecond early.
      this.#timer = this.#clock.setTimeout(() => this.#step(), ms);
    } catch (error) {
      this.#ended?.reject(error);
    }
  }
}
