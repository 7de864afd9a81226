/** Measures the time from the start of a command until each node first reaches a milestone. */
import { realClock } from '../../../actors/bus/clock.ts';

export class Stopwatch<Milestone extends string> {
  readonly #startMs = realClock.now();
  readonly #times = new Map<string, number>();

  get elapsedMs(): number {
    return realClock.now() - this.#startMs;
  }

  record(milestone: Milestone, node = '', ms = this.elapsedMs): void {
    for (const key of [`${milestone} `, `${milestone} ${node}`])
      if (!this.#times.has(key)) this.#times.set(key, ms);
  }

  /** Returns the time of one node, or else of the first. Null until the milestone is reached. */
  read(milestone: Milestone, node = ''): number | null {
    return this.#times.get(`${milestone} ${node}`) ?? null;
  }
}
