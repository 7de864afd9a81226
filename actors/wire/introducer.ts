/**
 * Sends a holder's grants to processes that do not know its key: at start-up, when it meets an
 * unknown key itself, and when another process does. Anyone can provoke that, so it is rate-limited.
 */
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { Clock } from '../bus/clock.ts';

const INTERVAL_MS_MIN = 500;

export class Introducer {
  readonly #seal: MessageAuthenticator;
  readonly #clock: Clock;
  readonly #send: (bytes: Uint8Array) => void;
  #lastSentMs = Number.NEGATIVE_INFINITY;
  #isAsking = false;
  #timer: unknown;

  constructor(seal: MessageAuthenticator, clock: Clock, send: (bytes: Uint8Array) => void) {
    this.#seal = seal;
    this.#clock = clock;
    this.#send = send;
  }

  /** Handles an introduction. Returns false if the bytes are something else. */
  receive(bytes: Uint8Array): boolean {
    const introduction = this.#seal.learn?.(bytes);
    if (introduction?.isAsking) this.introduce();
    return introduction !== undefined;
  }

  /** @param options.isAsking True if the receivers should introduce themselves too. */
  introduce({ isAsking = false } = {}): void {
    this.#isAsking ||= isAsking;
    if (this.#timer !== undefined) return;
    const delayMs = this.#lastSentMs + INTERVAL_MS_MIN - this.#clock.now();
    if (delayMs <= 0) this.#sendNow();
    else this.#timer = this.#clock.setTimeout(this.#sendNow, delayMs);
  }

  close(): void {
    this.#clock.clearTimeout(this.#timer);
  }

  readonly #sendNow = (): void => {
    for (const bytes of this.#seal.introductions?.(this.#isAsking) ?? []) this.#send(bytes);
    this.#timer = undefined;
    this.#isAsking = false;
    this.#lastSentMs = this.#clock.now();
  };
}
