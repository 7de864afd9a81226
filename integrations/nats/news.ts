/**
 * What happened in a district lately, for operators who follow it from the centre. They ask for what
 * came after the last event that they know. Old events are dropped, so whoever asks too late has to
 * ask for the state again.
 */
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { NEWS_MAX, RELAYED, type RelayedEvent, type RelayedMessage } from './questions.ts';

/** The most events that are kept: some seconds of a large district whose lamps are followed. */
const KEPT_MAX = 20_000;
/** The most nodes and kinds of messages. Without keys anybody can invent names. */
const TOLD_MAX = 10_000;

interface Known<E> {
  readonly event: E;
  readonly atMs: number;
  /** By which two equal messages are known. */
  readonly text: string;
}

const isRelayed = (event: BusEvent): event is Extract<BusEvent, { type: RelayedMessage['type'] }> =>
  (RELAYED as readonly string[]).includes(event.type);

export class News {
  readonly #kept: Known<RelayedEvent>[] = [];
  /** What each node has told last, by kind and node. */
  readonly #told = new Map<string, Known<RelayedMessage>>();
  readonly #view = new Set<string>();
  /** The number of the last event. */
  last = 0;

  /** Receives every event of an observer's bus. Returns whether there is news. */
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

  /** The events after this number, with how long ago they were. Undefined if some are dropped. */
  after(number: number, nowMs: number): { events: RelayedEvent[]; last: number } | undefined {
    const first = this.last - this.#kept.length;
    if (number < first || number > this.last) return undefined;
    const known = this.#kept.slice(number - first, number - first + NEWS_MAX);
    return { events: known.map((one) => agedAt(one, nowMs)), last: number + known.length };
  }

  /** What the nodes have told last, of these kinds. */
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
    // Followers get what lamps and orders are like, and only when it is something else.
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
