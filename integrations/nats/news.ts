/**
 * Buffers a district's recent events for remote operators. A client requests the events after the
 * last sequence number that it has seen. Old events are evicted, so a client that falls too far
 * behind must reload the state.
 */
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { NEWS_MAX, RELAYED, type RelayedEvent, type RelayedMessage } from './questions.ts';

/** Maximum number of buffered events: a few seconds of lamp status changes in a large district. */
const KEPT_MAX = 20_000;
/**
 * Maximum number of cached messages, one per node and type. Without keys, a sender can invent any
 * number of node names.
 */
const TOLD_MAX = 10_000;

interface Known<E> {
  readonly event: E;
  readonly atMs: number;
  /** The serialised message, used to detect duplicates. */
  readonly text: string;
}

const isRelayed = (event: BusEvent): event is Extract<BusEvent, { type: RelayedMessage['type'] }> =>
  (RELAYED as readonly string[]).includes(event.type);

export class News {
  readonly #kept: Known<RelayedEvent>[] = [];
  /** The latest message of each type from each node. */
  readonly #told = new Map<string, Known<RelayedMessage>>();
  readonly #view = new Set<string>();
  /** Sequence number of the latest event. */
  last = 0;

  /**
   * Processes an event from the observer's bus. Returns true if the event was added to the buffer.
   */
  see(event: BusEvent): boolean {
    if (event.type === 'membership.joined') this.#view.add(event.peer);
    if (event.type === 'membership.left') this.#forget(event.peer);
    if (event.type === 'replica.committed') {
      const { type, index, term, command } = event;
      return this.#keep({ event: { type, index, term, command }, atMs: event.at, text: '' });
    }
    if (event.type === 'replica.restored') {
      const { type, index, term, state } = event;
      return this.#keep({ event: { type, index, term, state }, atMs: event.at, text: '' });
    }
    return isRelayed(event) && this.#hear(event);
  }

  /**
   * Returns the events after a sequence number, with their ages. Returns undefined if the number is
   * out of range, for example because events were evicted.
   */
  after(number: number, nowMs: number): { events: RelayedEvent[]; last: number } | undefined {
    const first = this.last - this.#kept.length;
    if (number < first || number > this.last) return undefined;
    const known = this.#kept.slice(number - first, number - first + NEWS_MAX);
    return { events: known.map((one) => agedAt(one, nowMs)), last: number + known.length };
  }

  /** Returns each node's latest messages of the given types. */
  told(kinds: readonly RelayedMessage['type'][], nowMs: number): RelayedMessage[] {
    return [...this.#told.values()].flatMap((known) => {
      const { type, from } = known.event;
      return kinds.includes(type) && this.#view.has(from) ? [agedAt(known, nowMs)] : [];
    });
  }

  #hear({ at: atMs, bytes: _, counter, ...message }: Extract<BusEvent, { from: string }>): boolean {
    const event = { ...message, agoMs: 0 } as RelayedMessage;
    const key = `${event.type} ${event.from}`;
    const text = JSON.stringify(event);
    const before = this.#told.get(key);
    if (!before && this.#told.size >= TOLD_MAX) return false;
    this.#told.set(key, { event, atMs, text });
    // Buffer only lamp statuses and alarms, and only when they have changed.
    const isFollowed = event.type === 'phases.tell' || event.type === 'node.alarms';
    return isFollowed && before?.text !== text && this.#keep({ event, atMs, text });
  }

  #keep(known: Known<RelayedEvent>): true {
    this.#kept.push(known);
    this.last += 1;
    if (this.#kept.length > KEPT_MAX) this.#kept.splice(0, KEPT_MAX / 10);
    return true;
  }

  #forget(node: string): void {
    this.#view.delete(node);
    for (const type of RELAYED) this.#told.delete(`${type} ${node}`);
  }
}

const agedAt = <E extends RelayedEvent>({ event, atMs }: Known<E>, nowMs: number): E =>
  'agoMs' in event ? { ...event, agoMs: Math.max(0, nowMs - atMs) } : event;
