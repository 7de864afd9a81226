/**
 * Process metrics for `greenwave metrics`, collected on demand. Only timer lag has to be recorded
 * continuously, and it is measured on a timer that the process already runs.
 */
import type { ProcessMetrics } from '../protocol/host-status.ts';

/**
 * Length of one window for measuring timer lag. The reported maximum covers the current and the
 * previous window.
 */
const WINDOW_MS = 60_000;

/** Tracks the maximum lag of a periodic timer over the last one to two minutes. */
export class TimerLag {
  #windowStartMs = Number.NEGATIVE_INFINITY;
  #currentMaxMs = 0;
  #previousMaxMs = 0;

  /** Records that a timer scheduled for `dueMs` fired at `nowMs`. */
  record(dueMs: number, nowMs: number): void {
    this.#rotateWindow(nowMs);
    this.#currentMaxMs = Math.max(this.#currentMaxMs, nowMs - dueMs);
  }

  maxMs(nowMs: number): number {
    this.#rotateWindow(nowMs);
    return Math.max(this.#currentMaxMs, this.#previousMaxMs);
  }

  #rotateWindow(nowMs: number): void {
    const elapsedMs = nowMs - this.#windowStartMs;
    if (elapsedMs < WINDOW_MS) return;
    this.#previousMaxMs = elapsedMs < 2 * WINDOW_MS ? this.#currentMaxMs : 0;
    this.#currentMaxMs = 0;
    this.#windowStartMs = nowMs;
  }
}

export const readProcessMetrics = (lateMs: number): ProcessMetrics => {
  const { user, system } = process.cpuUsage();
  return {
    pid: process.pid,
    cpuS: (user + system) / 1e6,
    memoryBytes: process.memoryUsage.rss(),
    lateMs: Math.round(lateMs * 10) / 10,
  };
};
