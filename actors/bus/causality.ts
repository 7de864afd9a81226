/**
 * Tracks which message caused each event on the bus of one node. Everything that is emitted while a
 * message is handled was caused by it, and so was everything that follows from a write requested
 * then, once that is durable. What a timer causes has no message as its cause. Only journals use
 * this; the machines know nothing of it.
 *
 * Rejected: inferring causes from events that are close in time, which is wrong when two things
 * happen within a millisecond. The causes make a journal a quarter larger.
 */
import type { Heard } from '../../protocol/cluster/event.ts';
import { messageId } from '../../protocol/journal/journal.ts';

type OnBus = { readonly type: string };

/** Pending writes that are tracked. A disk that no longer answers must not fill the memory. */
const WRITES_MAX = 1000;

export class Trace {
  /** The message that caused each event that waits on the bus. */
  readonly #causes = new Map<OnBus, string>();
  readonly #writes = new Map<string, string>();
  #handled: OnBus | undefined;
  #cause: string | undefined;

  /** The event that is being delivered now. */
  get handled(): OnBus | undefined {
    return this.#handled;
  }

  /** The message that caused what happens now: its sender and its id. */
  get cause(): string | undefined {
    return this.#cause;
  }

  /** Notes an event that is put on the bus. */
  put(event: OnBus): void {
    const cause = this.#causeOf(event);
    if (cause === undefined) return;
    this.#causes.set(event, cause);
    if (event.type === 'storage.write' && this.#writes.size < WRITES_MAX)
      this.#writes.set(writeOf(event), cause);
  }

  begin(event: OnBus): void {
    this.#handled = event;
    this.#cause = this.#causes.get(event);
    this.#causes.delete(event);
  }

  end(): void {
    this.#handled = undefined;
    this.#cause = undefined;
  }

  #causeOf(event: OnBus): string | undefined {
    if ('from' in event && 'counter' in event) {
      const { from, incarnation, counter } = event as Heard & { counter: number };
      return `${from} ${messageId(incarnation, counter)}`;
    }
    if (event.type !== 'storage.written') return this.cause;
    const write = writeOf(event);
    const cause = this.#writes.get(write);
    this.#writes.delete(write);
    return cause;
  }
}

const writeOf = (event: OnBus): string => {
  const { owner, ticket } = event as OnBus & { owner: string; ticket: number };
  return `${owner} ${ticket}`;
};
