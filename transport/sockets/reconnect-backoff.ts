/**
 * Limits the rate of reconnection to a peer that closes every connection before acknowledging a
 * frame, such as a peer with a different key or an attacker. The first few consecutive failures are
 * reported immediately, because the failure detector depends on them. Later failures are reported
 * with exponential backoff, and the node does not reconnect until the failure has been reported.
 */
import { CONNECTIONS_MAX } from '../limits.ts';

/** Number of consecutive connection failures that are reported without delay. */
const IMMEDIATE_REPORTS = 3;
const MIN_DELAY_MS = 50;
const MAX_DELAY_MS = 1_000;
/** Failures that are further apart than this do not count as consecutive. */
const STREAK_WINDOW_MS = 10_000;

interface LossStreak {
  count: number;
  lastMs: number;
}

export class ReconnectBackoff {
  readonly #streaks = new Map<string, LossStreak>();

  /**
   * Returns how long to wait after a connection closes before reporting its loss, in milliseconds.
   */
  reportDelayMs(key: string, wasAcknowledged: boolean, nowMs: number): number {
    const streak = this.#streaks.get(key);
    this.#streaks.delete(key);
    if (wasAcknowledged) return 0;
    const count = streak && nowMs - streak.lastMs < STREAK_WINDOW_MS ? streak.count + 1 : 1;
    const [oldest] = this.#streaks.keys();
    if (this.#streaks.size >= CONNECTIONS_MAX && oldest !== undefined) this.#streaks.delete(oldest);
    this.#streaks.set(key, { count, lastMs: nowMs });
    if (count <= IMMEDIATE_REPORTS) return 0;
    return Math.min(MAX_DELAY_MS, MIN_DELAY_MS * 2 ** (count - IMMEDIATE_REPORTS - 1));
  }
}
