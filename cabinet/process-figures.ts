/**
 * Process metrics for `greenwave metrics`, collected on demand. Only timer lag has to be recorded
 * continuously, and it is measured on a timer that the process already runs.
 */
import type { ProcessFigures } from '../protocol/host-status.ts';

/**
 * Length of one measurement window. The maximum timer lag covers the current and the previous
 * window.
 */
const PERIOD_MS = 60_000;

/** Tracks the maximum lag of a periodic timer over the last one to two minutes. */
export class Lateness {
  #sinceMs = Number.NEGATIVE_INFINITY;
  #worstMs = 0;
  #beforeMs = 0;

  /** Records that a timer scheduled for `dueMs` fired at `nowMs`. */
  fired(dueMs: number, nowMs: number): void {
    this.#turn(nowMs);
    this.#worstMs = Math.max(this.#worstMs, nowMs - dueMs);
  }

  worstMs(nowMs: number): number {
    this.#turn(nowMs);
    return Math.max(this.#worstMs, this.#beforeMs);
  }

  #turn(nowMs: number): void {
    const pastMs = nowMs - this.#sinceMs;
    if (pastMs < PERIOD_MS) return;
    this.#beforeMs = pastMs < 2 * PERIOD_MS ? this.#worstMs : 0;
    this.#worstMs = 0;
    this.#sinceMs = nowMs;
  }
}

export const processFigures = (lateMs: number): ProcessFigures => {
  const { user, system } = process.cpuUsage();
  return {
    pid: process.pid,
    cpuS: (user + system) / 1e6,
    memoryBytes: process.memoryUsage.rss(),
    lateMs: Math.round(lateMs * 10) / 10,
  };
};
