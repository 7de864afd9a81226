/**
 * Paces a datagram that is sent again on request, such as a response to a challenge. Nothing tells its
 * sender whether the previous one is lost or only late. The pause therefore grows while requests keep
 * coming, and lasts at least one round trip if that is known. All requests within a pause are merged.
 * A request is delayed, but never dropped.
 */
import type { Clock } from '../bus/clock.ts';

/** The pauses return to their first length after this time without a request. */
const QUIET_MS = 3_000;

export interface PacerOptions {
  readonly clock: Clock;
  /** The successive pauses between two datagrams. The last one repeats. */
  readonly pausesMs: readonly number[];
  /** Returns the least length of a pause. */
  readonly readRoundTripMs?: () => number;
  readonly send: () => void;
}

export class Pacer {
  readonly #options: PacerOptions;
  #sentAtMs = Number.NEGATIVE_INFINITY;
  #requestedAtMs = Number.NEGATIVE_INFINITY;
  /** The position of the current pause in `pausesMs`. */
  #step = 0;
  #timer: unknown;

  constructor(options: PacerOptions) {
    this.#options = options;
  }

  /** Sends at the end of the current pause, but no sooner than in `delayMsMin`. */
  request(delayMsMin = 0): void {
    const { clock, pausesMs, readRoundTripMs } = this.#options;
    const nowMs = clock.now();
    if (nowMs - this.#requestedAtMs >= QUIET_MS) this.#step = -1;
    this.#requestedAtMs = nowMs;
    if (this.#timer !== undefined) return;
    const pauseMs = Math.max(pausesMs[Math.max(0, this.#step)] ?? 0, readRoundTripMs?.() ?? 0);
    const delayMs = Math.max(delayMsMin, this.#sentAtMs + pauseMs - nowMs);
    if (delayMs > 0) this.#timer = clock.setTimeout(this.sendNow, delayMs);
    else this.sendNow();
  }

  /** Returns to the first pause, because the next request is no repetition. */
  reset(delayMsMin = 0): void {
    const isHeldBack = this.#timer !== undefined && this.#step > 0;
    this.#step = -1;
    if (!isHeldBack) return;
    this.cancel();
    this.request(delayMsMin);
  }

  /** Sends without waiting for the end of the pause, which also serves a pending request. */
  readonly sendNow = (): void => {
    const { clock, pausesMs, send } = this.#options;
    this.cancel();
    this.#sentAtMs = clock.now();
    this.#step = Math.min(this.#step + 1, pausesMs.length - 1);
    send();
  };

  cancel(): void {
    this.#options.clock.clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
