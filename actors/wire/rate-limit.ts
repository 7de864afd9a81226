/**
 * Rate-limits incoming messages before they reach the machines, so that a flood from one sender
 * cannot delay the others. Each peer in the membership list has its own limit, and all other
 * senders share one.
 *
 * High-priority messages have a separate limit, so that votes and acknowledgements are never
 * dropped because of less important traffic. Only authentic, non-duplicate messages count towards a
 * limit; otherwise an attacker could block a peer by replaying its messages.
 */
import { isHighPriority } from './message-priority.ts';

/**
 * Per-peer rate limit for low-priority messages. It is ten times the message rate of the busiest
 * node in the largest district.
 */
const LOW_PRIORITY_RATE = { aSecond: 500, atOnce: 1_000 };
/**
 * Per-peer rate limit for high-priority messages. It is higher than the message rate that log
 * replication can reach.
 */
const HIGH_PRIORITY_RATE = { aSecond: 20_000, atOnce: 40_000 };
/**
 * Shared rate limit for all senders that are not in the membership list. It is sufficient for a
 * thousand nodes that start simultaneously.
 */
const UNKNOWN_SENDER_RATE = { aSecond: 1_000, atOnce: 2_000 };

interface PeerBuckets {
  readonly lowPriority: TokenBucket;
  readonly highPriority: TokenBucket;
}

export class RateLimit {
  /**
   * Only known cluster members have their own token buckets, because an unknown sender can claim
   * any id.
   */
  readonly #senders = new Map<string, PeerBuckets>();
  readonly #now: () => number;
  readonly #unknownSenders: TokenBucket;

  constructor(now: () => number) {
    this.#now = now;
    this.#unknownSenders = new TokenBucket(UNKNOWN_SENDER_RATE, now());
  }

  onPeerJoined(peer: string): void {
    if (this.#senders.has(peer)) return;
    const nowMs = this.#now();
    const lowPriority = new TokenBucket(LOW_PRIORITY_RATE, nowMs);
    this.#senders.set(peer, {
      lowPriority,
      highPriority: new TokenBucket(HIGH_PRIORITY_RATE, nowMs),
    });
  }

  onPeerLeft(peer: string): void {
    this.#senders.delete(peer);
  }

  /** Consumes a token for a message. Returns false if the sender has exceeded its limit. */
  allows(from: string, type: string): boolean {
    const sender = this.#senders.get(from);
    const bucket = sender && (isHighPriority(type) ? sender.highPriority : sender.lowPriority);
    return (bucket ?? this.#unknownSenders).take(this.#now());
  }
}

export interface Rate {
  readonly aSecond: number;
  readonly atOnce: number;
}

/**
 * A token bucket that refills continuously. It is configured with a refill rate in tokens per
 * second and a burst size.
 */
export class TokenBucket {
  readonly #rate: Rate;
  #tokens: number;
  #refilledAtMs: number;

  constructor(rate: Rate, nowMs: number) {
    this.#rate = rate;
    this.#tokens = rate.atOnce;
    this.#refilledAtMs = nowMs;
  }

  take(nowMs: number): boolean {
    const { aSecond, atOnce } = this.#rate;
    const refill = (Math.max(0, nowMs - this.#refilledAtMs) * aSecond) / 1000;
    this.#tokens = Math.min(atOnce, this.#tokens + refill);
    this.#refilledAtMs = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }
}
