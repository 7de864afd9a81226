/**
 * Tracks which received message caused each event on a node's bus. A message causes every event
 * that is emitted while it is handled, and every event that follows the completion of a write
 * requested during that time. Events triggered by a timer have no causing message. Only the journal
 * uses this information; the machines never see it.
 *
 * Rejected alternative: inferring causes from timestamps, which fails when two events occur within
 * the same millisecond. Recording causes increases the size of a journal by a quarter.
 */
import type { Heard } from '../../protocol/cluster/event.ts';
import { messageId } from '../../protocol/journal/journal.ts';

type OnBus = { readonly type: string };

/**
 * Maximum number of pending writes to track, so that an unresponsive disk cannot exhaust memory.
 */
const WRITES_MAX = 1000;

export class Trace {
  /** Maps each queued event to the message that caused it. */
  readonly #causes = new Map<OnBus, string>();
  readonly #writes = new Map<string, string>();
  #handled: OnBus | undefined;
  #cause: string | undefined;

  /** The event that the bus is currently delivering. */
  get handled(): OnBus | undefined {
    return this.#handled;
  }

  /** The sender and id of the message that caused the current event. */
  get cause(): string | undefined {
    return this.#cause;
  }

  /** Records the cause of an event when the event is enqueued. */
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
