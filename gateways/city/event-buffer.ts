/**
 * Buffers a district's recent events for remote operators. A client requests the events after the
 * last sequence number that it has seen. Old events are evicted, so a client that falls too far
 * behind must reload the state.
 */
import type { BusEvent } from '../../protocol/district/events/event.ts';
import {
  EVENT_BATCH_MAX,
  RELAYED_TYPES,
  type RelayedEvent,
  type RelayedMessage,
} from './queries.ts';

/** Maximum number of buffered events: a few seconds of lamp status changes in a large district. */
const BUFFERED_EVENTS_MAX = 20_000;
/**
 * Maximum number of cached messages, one per node and message type. Without authentication, a
 * sender could use any number of bogus node names.
 */
const CACHED_MESSAGES_MAX = 10_000;

/**
 * A new client receives a node's alarm report only if it is at most this old. An unchanged report is
 * therefore a new event if the previous one is older.
 */
export const FRESH_REPORT_MS = 1_500;

interface BufferEntry<E> {
  readonly event: E;
  readonly atMs: number;
  /** The serialised message, used to detect duplicates. */
  readonly text: string;
}

const isRelayed = (event: BusEvent): event is Extract<BusEvent, { type: RelayedMessage['type'] }> =>
  (RELAYED_TYPES as readonly string[]).includes(event.type);

export class EventBuffer {
  readonly #entries: BufferEntry<RelayedEvent>[] = [];
  /** The latest message of each type from each node. */
  readonly #latestMessages = new Map<string, BufferEntry<RelayedMessage>>();
  readonly #view = new Set<string>();
  /** Sequence number of the latest event. */
  last = 0;

  /**
   * Processes an event from the observer's bus. Returns true if the event was added to the buffer.
   */
  record(event: BusEvent): boolean {
    if (event.type === 'membership.joined') this.#view.add(event.peer);
    if (event.type === 'membership.left') this.#forget(event.peer);
    if (event.type === 'replica.committed') {
      const { type, index, term, command } = event;
      return this.#append({ event: { type, index, term, command }, atMs: event.at, text: '' });
    }
    if (event.type === 'replica.restored') {
      const { type, index, term, state } = event;
      return this.#append({ event: { type, index, term, state }, atMs: event.at, text: '' });
    }
    return isRelayed(event) && this.#recordMessage(event);
  }

  /**
   * Returns the events after a sequence number, with their ages. Returns undefined if the number is
   * out of range, for example because events were evicted.
   */
  after(sequence: number, nowMs: number): { events: RelayedEvent[]; last: number } | undefined {
    const first = this.last - this.#entries.length;
    if (sequence < first || sequence > this.last) return undefined;
    const entries = this.#entries.slice(sequence - first, sequence - first + EVENT_BATCH_MAX);
    return { events: entries.map((one) => withAge(one, nowMs)), last: sequence + entries.length };
  }

  /** Returns each node's latest messages of the given types. */
  latestMessages(kinds: readonly RelayedMessage['type'][], nowMs: number): RelayedMessage[] {
    return [...this.#latestMessages.values()].flatMap((entry) => {
      const { type, from } = entry.event;
      return kinds.includes(type) && this.#view.has(from) ? [withAge(entry, nowMs)] : [];
    });
  }

  #recordMessage({
    at: atMs,
    bytes: _,
    counter,
    ...message
  }: Extract<BusEvent, { from: string }>): boolean {
    const event = { ...message, agoMs: 0 } as RelayedMessage;
    const key = `${event.type} ${event.from}`;
    // The node's time differs in every report.
    const text = JSON.stringify({ ...event, wallMs: undefined });
    const previous = this.#latestMessages.get(key);
    if (!previous && this.#latestMessages.size >= CACHED_MESSAGES_MAX) return false;
    this.#latestMessages.set(key, { event, atMs, text });
    // Buffer only lamp statuses and alarms, and only when they have changed.
    const isBuffered = event.type === 'phases.tell' || event.type === 'node.alarms';
    const isStale = event.type === 'node.alarms' && atMs - (previous?.atMs ?? 0) > FRESH_REPORT_MS;
    return (
      isBuffered && (previous?.text !== text || isStale) && this.#append({ event, atMs, text })
    );
  }

  #append(entry: BufferEntry<RelayedEvent>): true {
    this.#entries.push(entry);
    this.last += 1;
    if (this.#entries.length > BUFFERED_EVENTS_MAX)
      this.#entries.splice(0, BUFFERED_EVENTS_MAX / 10);
    return true;
  }

  #forget(node: string): void {
    this.#view.delete(node);
    for (const type of RELAYED_TYPES) this.#latestMessages.delete(`${type} ${node}`);
  }
}

const withAge = <E extends RelayedEvent>({ event, atMs }: BufferEntry<E>, nowMs: number): E =>
  'agoMs' in event ? { ...event, agoMs: Math.max(0, nowMs - atMs) } : event;
