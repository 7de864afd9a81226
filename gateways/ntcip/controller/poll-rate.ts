/** Measures how often a controller's status arrives. */
import { POLL_INTERVAL_MS } from './poller.ts';

const INTERVALS = { min: 5, max: 30 } as const;

export class PollRate {
  #intervalsMs: number[] = [];
  #lastMs: number | undefined;

  record(nowMs: number): void {
    if (this.#lastMs !== undefined) {
      this.#intervalsMs = [...this.#intervalsMs.slice(1 - INTERVALS.max), nowMs - this.#lastMs];
    }
    this.#lastMs = nowMs;
  }

  /** Undefined at first. The longest interval is left out, so that one outage does not count. */
  get perSecond(): number | undefined {
    const all = this.#intervalsMs;
    if (all.length < INTERVALS.min) return undefined;
    const totalMs = all.reduce((sum, ms) => sum + ms) - Math.max(...all);
    const meanMs = Math.max(POLL_INTERVAL_MS, totalMs / (all.length - 1));
    return Math.round(10_000 / meanMs) / 10;
  }
}
