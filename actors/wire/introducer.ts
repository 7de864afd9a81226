/**
 * Sends a holder's grants to processes that do not know its key: at start-up, when it meets an
 * unknown key itself, and when another process does. Anyone can provoke that, so it is rate-limited.
 * It also tells a revoked holder why it gets no response.
 */
import type { Holder } from '../../protocol/cluster/key-records.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { Clock } from '../bus/clock.ts';
import { Pacer } from './pacer.ts';

const PAUSES_MS = [500, 1_000, 2_000];
const NOTICE_INTERVAL_MS_MIN = 2_000;

export class Introducer {
  readonly #seal: MessageAuthenticator;
  readonly #clock: Clock;
  readonly #send: (bytes: Uint8Array) => void;
  /** When each revoked key was last notified. The number of records bounds it. */
  readonly #notifiedMs = new Map<string, number>();
  readonly #pacer: Pacer;
  #isAsking = false;

  constructor(seal: MessageAuthenticator, clock: Clock, send: (bytes: Uint8Array) => void) {
    this.#seal = seal;
    this.#clock = clock;
    this.#send = send;
    this.#pacer = new Pacer({ clock, pausesMs: PAUSES_MS, send: this.#sendNow });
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
    this.#pacer.request();
  }

  notifyRevoked(holder: Holder): void {
    const nowMs = this.#clock.now();
    const lastMs = this.#notifiedMs.get(holder.key) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - lastMs < NOTICE_INTERVAL_MS_MIN) return;
    this.#notifiedMs.set(holder.key, nowMs);
    for (const bytes of this.#seal.revocationNotices?.(holder) ?? []) this.#send(bytes);
  }

  close(): void {
    this.#pacer.cancel();
  }

  readonly #sendNow = (): void => {
    for (const bytes of this.#seal.introductions?.(this.#isAsking) ?? []) this.#send(bytes);
    this.#isAsking = false;
  };
}
