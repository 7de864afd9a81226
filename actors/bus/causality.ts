/**
 * Tracks which received message caused each event on a node's bus. An event is attributed to a
 * message if it is emitted while the message is being handled, or on completion of a disk write
 * requested during that handling. Events triggered by a timer are not attributed to any message.
 * Only the journal uses this information; the machines never see it.
 * Rejected alternative: inferring causes from timestamps, which fails when two events occur within
 * the same millisecond. Recording causes increases the size of a journal by a quarter.
 */

import { messageId } from '../../protocol/cluster/codec.ts';
import type { InboundMessage } from '../../protocol/cluster/event.ts';

type TracedEvent = { readonly type: string };

/**
 * Maximum number of pending writes to track, so that an unresponsive disk cannot exhaust memory.
 */
const PENDING_WRITES_MAX = 1000;

export class Trace {
  /** Maps each queued event to the message that caused it. */
  readonly #causes = new Map<TracedEvent, string>();
  readonly #writes = new Map<string, string>();
  #currentEvent: TracedEvent | undefined;
  #cause: string | undefined;

  /** The event that the bus is currently delivering. */
  get currentEvent(): TracedEvent | undefined {
    return this.#currentEvent;
  }

  /** The sender and id of the message that caused the current event. */
  get cause(): string | undefined {
    return this.#cause;
  }

  /** Records the cause of an event when the event is enqueued. */
  onEnqueue(event: TracedEvent): void {
    const cause = this.#resolveCause(event);
    if (cause === undefined) return;
    this.#causes.set(event, cause);
    if (event.type === 'storage.write' && this.#writes.size < PENDING_WRITES_MAX)
      this.#writes.set(writeKeyOf(event), cause);
  }

  begin(event: TracedEvent): void {
    this.#currentEvent = event;
    this.#cause = this.#causes.get(event);
    this.#causes.delete(event);
  }

  end(): void {
    this.#currentEvent = undefined;
    this.#cause = undefined;
  }

  #resolveCause(event: TracedEvent): string | undefined {
    if ('from' in event && 'counter' in event) {
      const { from, incarnation, counter } = event as InboundMessage & { counter: number };
      return `${from} ${messageId(incarnation, counter)}`;
    }
    if (event.type !== 'storage.written') return this.cause;
    const write = writeKeyOf(event);
    const cause = this.#writes.get(write);
    this.#writes.delete(write);
    return cause;
  }
}

const writeKeyOf = (event: TracedEvent): string => {
  const { owner, ticket } = event as TracedEvent & { owner: string; ticket: number };
  return `${owner} ${ticket}`;
};
