/**
 * Merges the messages of several senders by time. Each node sends a batch every 100 ms, and an
 * election is shorter than that, so in order of arrival a vote could follow the victory.
 *
 * This is a k-way merge with a deadline. A message is released as soon as every connected sender has
 * one waiting, because no earlier message can then arrive, and otherwise after `HOLD_MS`. The order
 * of one sender's messages never changes.
 */
import { type Clock, realClock } from '../../actors/bus/clock.ts';

/** Longer than three batches, and short enough that a late timer still fires within 500 ms. */
export const HOLD_MS = 350;
/** Above this size, messages are released before their deadline. */
const HELD_BYTES_MAX = 16 * 2 ** 20;

export interface TimedMessage {
  /** Milliseconds since the Unix epoch. If it is NaN, the time of arrival is used. */
  readonly createdAtMs: number;
  /** The actor that sent the event, as `SENDER/ACTOR`. */
  readonly sourceId?: string | undefined;
  readonly bytes: number;
  readonly release: () => void;
}

interface Held extends TimedMessage {
  readonly dueMs: number;
}

export interface TimeMergerOptions {
  readonly listSenders: () => readonly string[];
  readonly clock?: Clock;
  /** Returns the time in milliseconds since the Unix epoch. */
  readonly wall?: () => number;
}

export class TimeMerger {
  readonly #options: Required<TimeMergerOptions>;
  /** The non-empty queues by sender. The sender that was served last comes last. */
  readonly #queues = new Map<string, Held[]>();
  /** All held messages, in order of arrival. */
  readonly #held = new Set<Held>();
  #bytes = 0;
  #timer: unknown;
  #isClosed = false;

  constructor(options: TimeMergerOptions) {
    this.#options = { clock: realClock, wall: Date.now, ...options };
  }

  add(sender: string, message: TimedMessage): void {
    if (this.#isClosed) return;
    const { clock, wall } = this.#options;
    // A sender whose clock is ahead must not force out the messages of the others.
    const createdAtMs = message.createdAtMs <= wall() ? message.createdAtMs : wall();
    const held = { ...message, createdAtMs, dueMs: clock.now() + HOLD_MS };
    const queue = this.#queues.get(sender) ?? [];
    queue.push(held);
    this.#queues.set(sender, queue);
    this.#held.add(held);
    this.#bytes += held.bytes;
    this.#releaseReady();
  }

  /** Releases nothing more. */
  close(): void {
    this.#isClosed = true;
    this.#options.clock.clearTimeout(this.#timer);
  }

  #releaseReady(): void {
    const { clock, listSenders } = this.#options;
    for (let [oldest] = this.#held; oldest; [oldest] = this.#held) {
      const waitMs = oldest.dueMs - clock.now();
      const isComplete = listSenders().every((sender) => this.#queues.has(sender));
      if (waitMs > 0 && !isComplete && this.#bytes <= HELD_BYTES_MAX) {
        this.#timer ??= clock.setTimeout(() => {
          this.#timer = undefined;
          this.#releaseReady();
        }, waitMs);
        return;
      }
      this.#releaseNext();
    }
  }

  #releaseNext(): void {
    const sender = this.#findNextSender();
    const queue = this.#queues.get(sender) ?? [];
    const next = queue.shift();
    this.#queues.delete(sender);
    if (queue.length > 0) this.#queues.set(sender, queue);
    if (!next) return;
    this.#held.delete(next);
    this.#bytes -= next.bytes;
    next.release();
  }

  /**
   * Returns the sender of the earliest message. On one host, a request and its response can have the
   * same millisecond. An event from another sender therefore waits for that sender's messages of the
   * same time. If all wait, the sender that has waited longest goes first.
   */
  #findNextSender(): string {
    const heads = [...this.#queues].flatMap(([sender, [head]]) => (head ? [{ sender, head }] : []));
    const earliestMs = Math.min(...heads.map(({ head }) => head.createdAtMs));
    const tied = heads.filter(({ head }) => head.createdAtMs === earliestMs);
    const independent = tied.find(({ sender, head }) =>
      tied.every(
        (other) => other.sender === sender || !head.sourceId?.startsWith(`${other.sender}/`),
      ),
    );
    return (independent ?? tied[0])?.sender ?? '';
  }
}
