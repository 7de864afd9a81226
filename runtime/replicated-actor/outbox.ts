/** Holds a member's events and reads, in order, until their outcome is known. */
import type { AnyEventObject } from 'xstate';
import {
  BATCH_EVENTS_MAX,
  type Batch,
  type Receipt,
  VALUE_BYTES_MAX,
} from '../../protocol/cluster/replicated-actor.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { type Extension, encodeEvent } from '../cluster-member/json-value.ts';
import { ROOT_KEY } from './stored-machine.ts';
import { parseStored } from './stored-value.ts';

export const QUEUE_EVENTS_MAX = 10_000;
const QUEUE_BYTES_MAX = 32_000_000;

/** Says why an event of a replicated actor is not known to be committed. */
export class CommitError extends Error {
  override readonly name = 'CommitError';
  /**
   * - `refused`: the event was not sent, and never takes effect.
   * - `rejected`: the machine threw, or its next state cannot be stored. The event has had no effect.
   * - `unknown`: the event may have taken effect or may still do so, but at most once.
   */
  readonly outcome: 'refused' | 'rejected' | 'unknown';

  constructor(outcome: CommitError['outcome'], subject: string, reason: string) {
    super(
      outcome === 'unknown'
        ? `the outcome of ${subject} is unknown: ${reason}`
        : `${subject} was ${outcome}: ${reason}`,
    );
    this.outcome = outcome;
  }
}

export type OnOutcome = (error?: CommitError) => void;

interface Item {
  readonly subject: string;
  readonly text: string;
  readonly bytes: number;
  readonly done: OnOutcome;
}

/** Only XState itself sends these to a machine. */
const RESERVED_TYPE = /^xstate\.(init|stop|after|done|error|snapshot)\b/;

export const describeRequest = (event: AnyEventObject | null): string =>
  event === null ? 'the read' : `the event ${event?.type}`;

/** Reads an event of a batch. One that is plain JSON and goes to the root is the same as in 0.11.0. */
export const parseEvent = (
  text: string,
): { key: number; event: AnyEventObject; hasRefs: boolean } => {
  if (!text.startsWith('[')) return { key: ROOT_KEY, event: JSON.parse(text), hasRefs: false };
  const [key, event] = parseStored(text);
  return { key, event, hasRefs: text.includes('"$actor":') };
};

export class Outbox {
  readonly #extension: Extension;
  readonly #items: Item[] = [];
  #bytes = 0;
  /** How many of the first items the leader may have received. */
  #sentCount = 0;
  #closedReason: string | undefined;

  constructor(extension: Extension) {
    this.#extension = extension;
  }

  /** Queues an event for the actor with a key, or a read for null. Calls `done` exactly once. */
  add(key: number, event: AnyEventObject | null, done: OnOutcome): void {
    const subject = describeRequest(event);
    let admitted: Pick<Item, 'text' | 'bytes'>;
    try {
      admitted = this.#admit(key, event);
    } catch (error) {
      done(new CommitError('refused', subject, messageOf(error)));
      return;
    }
    this.#bytes += admitted.bytes;
    this.#items.push({ subject, ...admitted, done });
  }

  /** Returns the oldest events that fit in one batch. With `holdsEvents`, only leading reads do. */
  nextBatch({ holdsEvents = false } = {}): Batch['events'] {
    const events: Batch['events'] = [];
    let bytes = 0;
    for (const item of this.#items) {
      if (holdsEvents && item.text !== '') break;
      bytes += item.bytes;
      if (events.length === BATCH_EVENTS_MAX || bytes > VALUE_BYTES_MAX) break;
      events.push(item.text);
    }
    this.#sentCount = events.length;
    return events;
  }

  /** Reports the outcomes in the receipt of the batch whose first event has the number `first`. */
  settle(first: number, { through, rejections }: Receipt): void {
    const reasons = new Map(rejections.map(({ number, reason }) => [number - first, reason]));
    for (const [k, { subject, done }] of this.#take(through - first + 1).entries()) {
      const reason = reasons.get(k);
      done(reason === undefined ? undefined : new CommitError('rejected', subject, reason));
    }
  }

  /** Gives up the batch that has been sent. */
  abandon(reason: string): void {
    for (const { subject, done } of this.#take(this.#sentCount))
      done(new CommitError('unknown', subject, reason));
  }

  close(reason: string): void {
    this.#closedReason = reason;
    this.abandon(reason);
    for (const { subject, done } of this.#take(this.#items.length))
      done(new CommitError('refused', subject, reason));
  }

  #admit(key: number, event: AnyEventObject | null): Pick<Item, 'text' | 'bytes'> {
    if (this.#closedReason !== undefined) throw new Error(this.#closedReason);
    if (event !== null && typeof event?.type !== 'string')
      throw new Error('an event must be an object with a `type`');
    if (event && RESERVED_TYPE.test(event.type)) throw new Error('XState reserves its type');
    const { json, bytes = 0 } = event ? encodeEvent(event, this.#extension) : {};
    const isPlain = key === ROOT_KEY && json === event && !Array.isArray(event);
    const text = event ? JSON.stringify(isPlain ? json : [key, json]) : '';
    if (this.#items.length < QUEUE_EVENTS_MAX && this.#bytes + bytes <= QUEUE_BYTES_MAX)
      return { text, bytes };
    throw new Error(
      `the queue is full, at ${QUEUE_EVENTS_MAX} events or ${QUEUE_BYTES_MAX} bytes; wait for earlier events with \`commit\``,
    );
  }

  #take(count: number): Item[] {
    const items = this.#items.splice(0, count);
    for (const { bytes } of items) this.#bytes -= bytes;
    this.#sentCount = 0;
    return items;
  }
}
