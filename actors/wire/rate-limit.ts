/**
 * Rate-limits incoming messages before they reach the machines, so that a flood from one sender
 * cannot delay the others. Each peer in the membership view has its own limit, and all other
 * senders share one.
 *
 * High-priority messages have a separate limit, so that votes and acknowledgements are never
 * dropped because of less important traffic. Only authentic, non-duplicate messages count towards a
 * limit; otherwise an attacker could block a peer by replaying its messages.
 */
import { isNeeded } from './message-priority.ts';

/**
 * Per-peer limit for low-priority messages: ten times the rate of the busiest node in the largest
 * district.
 */
const OTHERS = { aSecond: 500, atOnce: 1_000 };
/** Per-peer limit for high-priority messages, set above the maximum throughput of the log. */
const NEEDED = { aSecond: 20_000, atOnce: 40_000 };
/**
 * Shared limit for all senders outside the membership view. It is sufficient for a thousand nodes
 * that start simultaneously.
 */
const STRANGERS = { aSecond: 1_000, atOnce: 2_000 };

interface Sender {
  readonly others: TokenBucket;
  readonly needed: TokenBucket;
}

export class RateLimit {
  /**
   * Only peers in the membership view have their own buckets, because an unknown sender can claim
   * any id.
   */
  readonly #senders = new Map<string, Sender>();
  readonly #now: () => number;
  readonly #strangers: TokenBucket;

  constructor(now: () => number) {
    this.#now = now;
    this.#strangers = new TokenBucket(STRANGERS, now());
  }

  joined(peer: string): void {
    if (this.#senders.has(peer)) return;
    const nowMs = this.#now();
    const chatter = new TokenBucket(OTHERS, nowMs);
    this.#senders.set(peer, { others: chatter, needed: new TokenBucket(NEEDED, nowMs) });
  }

  left(peer: string): void {
    this.#senders.delete(peer);
  }

  /** Consumes a token for a message. Returns false if the sender has exceeded its limit. */
  allows(from: string, type: string): boolean {
    const sender = this.#senders.get(from);
    const bucket = sender && (isNeeded(type) ? sender.needed : sender.others);
    return (bucket ?? this.#strangers).take(this.#now());
  }
}

export interface Rate {
  readonly aSecond: number;
  readonly atOnce: number;
}

/**
 * A token bucket that refills continuously at `aSecond` tokens per second, up to a burst size of
 * `atOnce`.
 */
export class TokenBucket {
  readonly #rate: Rate;
  #left: number;
  #atMs: number;

  constructor(rate: Rate, nowMs: number) {
    this.#rate = rate;
    this.#left = rate.atOnce;
    this.#atMs = nowMs;
  }

  take(nowMs: number): boolean {
    const { aSecond, atOnce } = this.#rate;
    const gained = (Math.max(0, nowMs - this.#atMs) * aSecond) / 1000;
    this.#left = Math.min(atOnce, this.#left + gained);
    this.#atMs = nowMs;
    if (this.#left < 1) return false;
    this.#left -= 1;
    return true;
  }
}
