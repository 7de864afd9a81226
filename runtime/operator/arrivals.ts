/**
 * Tells a slow link from a broken one. A command that starts expects one message of a few types from
 * each node, and the chunks of the state. As long as one of those arrives now and then, it is making
 * progress. Repetitions do not count, because they also pass a firewall that blocks the rest.
 */
import { realClock } from '../../actors/bus/clock.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';

/** Maximum number of messages that count, because any host could make up senders. */
const MESSAGES_MAX = 10_000;

/** Limits the patience after a late arrival, such as that of a node that has just started. */
const PATIENCE_MS_MAX = 12_000;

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
  readonly #seen = new Set<string>();
  readonly #startMs = realClock.now();

  record(event: BusEvent, nowMs: number): void {
    const key = identify(event);
    if (key === undefined || this.#seen.has(key) || this.#seen.size >= MESSAGES_MAX) return;
    this.#seen.add(key);
    this.latestAtMs = nowMs;
  }

  /**
   * True if the next message may still be on its way. Reaching the last one took a few round trips,
   * so the patience grows with that time, from `patienceMsMin` on a fast link.
   */
  isUnderWay(patienceMsMin = 0): boolean {
    const scaledMs = Math.min(2 * (this.latestAtMs - this.#startMs), PATIENCE_MS_MAX);
    return realClock.now() - this.latestAtMs < Math.max(patienceMsMin, scaledMs);
  }
}
