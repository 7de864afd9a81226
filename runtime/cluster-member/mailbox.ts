/**
 * Carries an application's events between its members, at most once and in order for each pair.
 *
 * Events travel in batches, so that a burst stays within the receiver's rate limit and replay window.
 * TCP orders the batches of one connection. One that a later connection has overtaken is dropped.
 */
import type { Clock } from '../../actors/bus/clock.ts';
import type { InboundMessageOf } from '../../protocol/cluster/event.ts';
import { MEMBERS_MAX } from '../../protocol/cluster/log-commands.ts';

/** At most 200 batches a second go to one member, which accepts 500 messages of low priority. */
const BATCH_INTERVAL_MS = 5;
/** A batch has at least one event, which escaping can double. Either way, it fits in a frame. */
const BATCH_BYTES_MAX = 100_000;
/** The size of the events that may wait for one member. */
export const QUEUE_BYTES_MAX = 2_000_000;

interface Queue {
  readonly events: string[];
  bytes: number;
}

export class Mailbox {
  readonly #clock: Clock;
  readonly #transmit: (to: string, events: string[]) => void;
  /** A member has a queue from its first event until an interval has passed without a batch. */
  readonly #queues = new Map<string, Queue>();
  /** The latest batch of each sender, least recent first. */
  readonly #latest = new Map<string, { readonly incarnation: number; readonly counter: number }>();

  constructor(clock: Clock, transmit: (to: string, events: string[]) => void) {
    this.#clock = clock;
    this.#transmit = transmit;
  }

  hasRoom(to: string, text: string): boolean {
    return (this.#queues.get(to)?.bytes ?? 0) + Buffer.byteLength(text) <= QUEUE_BYTES_MAX;
  }

  /** Queues the JSON text of an event. */
  post(to: string, text: string): void {
    const queue = this.#queues.get(to) ?? this.#open(to);
    queue.events.push(text);
    queue.bytes += Buffer.byteLength(text);
  }

  /** Sends all that waits, before the member stops. */
  flush(): void {
    for (const [to, queue] of this.#queues)
      while (queue.events.length > 0) this.#sendBatch(to, queue);
  }

  /** Returns false for a batch that is older than one that has already arrived. */
  accept({ from, incarnation, counter = 0 }: InboundMessageOf<'node.events'>): boolean {
    const latest = this.#latest.get(from);
    if (latest && (incarnation - latest.incarnation || counter - latest.counter) <= 0) return false;
    this.#latest.delete(from);
    this.#latest.set(from, { incarnation, counter });
    const [oldest = from] = this.#latest.keys();
    if (this.#latest.size > MEMBERS_MAX) this.#latest.delete(oldest);
    return true;
  }

  #open(to: string): Queue {
    const queue = { events: [], bytes: 0 };
    const drain = () => {
      if (queue.events.length === 0) return void this.#queues.delete(to);
      this.#clock.setTimeout(drain, BATCH_INTERVAL_MS);
      this.#sendBatch(to, queue);
    };
    this.#queues.set(to, queue);
    this.#clock.setTimeout(drain, 0);
    return queue;
  }

  #sendBatch(to: string, queue: Queue): void {
    let [count, bytes] = [0, 0];
    for (const text of queue.events) {
      const size = Buffer.byteLength(text);
      if (count > 0 && bytes + size > BATCH_BYTES_MAX) break;
      [count, bytes] = [count + 1, bytes + size];
    }
    queue.bytes -= bytes;
    this.#transmit(to, queue.events.splice(0, count));
  }
}
