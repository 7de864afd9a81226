/**
 * Delays the messages to one peer while preserving their order. On a slow link they are held until
 * they are due; on a cut link, until the link is restored or a timeout expires. Used by
 * `faulty.ts`.
 */
import { DROPPABLE_QUEUE_BYTES_MAX, QUEUE_BYTES_MAX } from '../limits.ts';
import type { Loss } from '../transport.ts';

/**
 * How long messages are held on a cut link before the peer is reported as unreachable. It matches
 * the timeout of real connections.
 */
const UNREACHABLE_TIMEOUT_MS = 3000;

/** The clock and timers used to delay messages. */
export interface Timers {
  now(): number;
  setTimeout(fn: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}

interface DelayQueueOptions {
  readonly clock: Timers;
  readonly isCut: boolean;
  readonly deliver: (bytes: Uint8Array) => void;
  /**
   * Called when the queue has become empty. If `reason` is set, the remaining messages were dropped
   * and the caller must report the loss.
   */
  readonly onEnd: (reason?: Loss) => void;
}

/** A queue of delayed messages to one peer. */
export class DelayQueue {
  readonly #options: DelayQueueOptions;
  #waiting: { readonly bytes: Uint8Array; readonly dueMs: number }[] = [];
  #waitingBytes = 0;
  #isCut: boolean;
  /**
   * The reason why the connection was lost. The loss is not reported while the simulated link is
   * down, because a real sender could not detect it yet.
   */
  #lossReason: Loss | undefined;
  #timer: unknown;
  #cutTimeout: unknown;

  constructor(options: DelayQueueOptions) {
    this.#options = options;
    this.#isCut = options.isCut;
  }

  send(bytes: Uint8Array, delayMs: number, isDroppable: boolean) {
    if (isDroppable && this.#waitingBytes + bytes.length >= DROPPABLE_QUEUE_BYTES_MAX) return;
    if (this.#waitingBytes + bytes.length >= QUEUE_BYTES_MAX) return this.#end('overflow');
    const dueMs = Math.max(this.#options.clock.now() + delayMs, this.#waiting.at(-1)?.dueMs ?? 0);
    this.#waiting.push({ bytes, dueMs });
    this.#waitingBytes += bytes.length;
    this.#deliverDue();
  }

  recordLoss(reason: Loss): void {
    this.#lossReason ??= reason;
    this.#deliverDue();
  }

  setCut(isCut: boolean): void {
    if (isCut === this.#isCut) return;
    this.#isCut = isCut;
    this.#deliverDue();
  }

  close(): void {
    this.#stop();
    if (!this.#isCut && !this.#lossReason)
      for (const { bytes } of this.#waiting) this.#options.deliver(bytes);
  }

  #deliverDue = (): void => {
    const { clock, deliver } = this.#options;
    clock.clearTimeout(this.#timer);
    if (this.#isCut) {
      this.#cutTimeout ??= clock.setTimeout(() => this.#end('unreachable'), UNREACHABLE_TIMEOUT_MS);
      return;
    }
    clock.clearTimeout(this.#cutTimeout);
    this.#cutTimeout = undefined;
    if (this.#lossReason) {
      this.#end(this.#lossReason);
      return;
    }
    const nowMs = clock.now();
    for (let [first] = this.#waiting; first && first.dueMs <= nowMs; [first] = this.#waiting) {
      this.#waiting.shift();
      this.#waitingBytes -= first.bytes.length;
      deliver(first.bytes);
    }
    const [next] = this.#waiting;
    if (next) this.#timer = clock.setTimeout(this.#deliverDue, Math.max(1, next.dueMs - nowMs));
    else this.#end();
  };

  #stop(): void {
    const { clock } = this.#options;
    clock.clearTimeout(this.#timer);
    clock.clearTimeout(this.#cutTimeout);
  }

  #end(reason?: Loss): void {
    this.#stop();
    this.#waiting = [];
    this.#options.onEnd(reason);
  }
}
