/**
 * Tells a slow link from a broken one. A command that starts expects a connection and one message
 * of a few types from each node, and the chunks of the state. As long as one of those arrives now
 * and then, it is making progress. Repetitions do not count, because they also pass a firewall that
 * blocks the rest. They show only that the link is not dead.
 */
import { realClock } from '../../../actors/bus/clock.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';

/** Maximum number of messages that count, because any host could make up senders. */
const MESSAGES_MAX = 10_000;

/** Limits the patience after a late arrival, such as that of a node that has just started. */
const PATIENCE_MS_MAX = 12_000;

/** A link counts as dead once nothing has arrived for this long, and for this many heartbeats. */
const SILENCE_MS_MIN = 4_000;
const SILENT_HEARTBEATS = 3;

const identify = (event: BusEvent): string | undefined => {
  switch (event.type) {
    case 'membership.announce':
      return event.phase === 'observer' ? undefined : `${event.type} ${event.from}`;
    case 'detector.beat':
    case 'node.alarms':
    case 'node.forecast':
      return `${event.type} ${event.from}`;
    case 'replica.chunk':
    case 'node.state':
      return `${event.type} ${event.offset}`;
    default:
      return undefined;
  }
};

export class Arrivals {
  /** When the last expected message arrived. */
  latestAtMs = Number.NEGATIVE_INFINITY;
  #heardAtMs: number | undefined;
  readonly #seen = new Set<string>();
  readonly #startMs = realClock.now();

  record(event: BusEvent, nowMs: number): void {
    const key = identify(event);
    if (key !== undefined) this.#recordKey(key, nowMs);
  }

  recordConnection(host: string): void {
    this.#recordKey(`connection ${host}`, realClock.now());
  }

  /** True if nodes were heard, but even their heartbeats have stopped. */
  hasLostContact(beatMs: number): boolean {
    const silenceMs = Math.max(SILENCE_MS_MIN, SILENT_HEARTBEATS * beatMs);
    return this.#heardAtMs !== undefined && realClock.now() - this.#heardAtMs >= silenceMs;
  }

  /**
   * True if the next message may still be on its way. Reaching the last one took a few round trips,
   * so the patience grows with that time, from `patienceMsMin` on a fast link.
   */
  isUnderWay(patienceMsMin = 0): boolean {
    const scaledMs = Math.min(2 * (this.latestAtMs - this.#startMs), PATIENCE_MS_MAX);
    return realClock.now() - this.latestAtMs < Math.max(patienceMsMin, scaledMs);
  }

  #recordKey(key: string, nowMs: number): void {
    this.#heardAtMs = nowMs;
    if (this.#seen.has(key) || this.#seen.size >= MESSAGES_MAX) return;
    this.#seen.add(key);
    this.latestAtMs = nowMs;
  }
}
