/**
 * A challenge-response protocol that prevents replay attacks when authentication is enabled. When a
 * message arrives from an unknown incarnation of a sender, the node multicasts a random nonce. The
 * sender multicasts its response and then repeats its last membership announcement, because the
 * original announcement was ignored.
 * All work is bounded, because any attacker who can replay old messages can trigger challenges. Two
 * alternatives were rejected. Checking the age of the header's `timestamp` is unreliable, because
 * wall clocks may be wrong. Persisting the counters of all senders costs one disk write per
 * message.
 */
import type { Message } from '../../protocol/cluster/event.ts';
import { NONCES_MAX } from '../../protocol/cluster/messages.ts';
import type { Clock } from '../bus/clock.ts';

/**
 * Time limit for the response to an anti-replay challenge. With a longer limit, a replayed response
 * could be accepted.
 */
const RESPONSE_TIMEOUT_MS = 5_000;
/** Minimum interval between two challenges, across all senders. */
const CHALLENGE_INTERVAL_MS_MIN = 200;
/** Maximum backoff interval between challenges to a sender that does not respond. */
const CHALLENGE_INTERVAL_MS_MAX = 5_000;
/**
 * The interval between unanswered challenges grows with each retry. When it reaches this value, the
 * node assumes that the sender's messages are replays, or that the sender cannot receive
 * challenges.
 */
const UNRESPONSIVE_BACKOFF_MS = 1_600;
/** Maximum number of unverified senders to track. The oldest is evicted first. */
const UNPROVEN_MAX = 500;
/** How long incoming challenges are collected before a single response covers them all. */
const COLLECT_MS = 10;
/** Minimum interval between two responses to challenges. */
const RESPONSE_INTERVAL_MS_MIN = 100;

export interface ChallengeOptions {
  readonly district: string;
  readonly clock: Clock;
  readonly nonce: () => string;
  readonly send: (message: Message) => void;
  /**
   * Returns the node's most recent membership announcement. The node sends it again after
   * responding to a challenge.
   */
  readonly announcement: () => Message | undefined;
}

interface Backoff {
  waitMs: number;
  dueMs: number;
}

export class FreshnessChallenge {
  readonly #options: ChallengeOptions;
  readonly #unproven = new Map<string, Backoff>();
  /** Maps the nonce of each outstanding challenge to its expiry time. */
  readonly #outstanding = new Map<string, number>();
  readonly #receivedNonces = new Set<string>();
  #lastChallengeMs = Number.NEGATIVE_INFINITY;
  #lastResponseMs = Number.NEGATIVE_INFINITY;
  #challengeTimer: unknown;
  #responseTimer: unknown;
  #announcementTimer: unknown;

  constructor(options: ChallengeOptions) {
    this.#options = options;
  }

  /**
   * Records a message from an unknown sender incarnation, and sends a challenge if the backoff
   * interval has elapsed. Returns true if the sender has ignored several challenges.
   */
  challenge(senderKey: string): boolean {
    const { clock } = this.#options;
    const nowMs = clock.now();
    const backoff = this.#unproven.get(senderKey);
    const isUnresponsive = backoff !== undefined && backoff.waitMs >= UNRESPONSIVE_BACKOFF_MS;
    if (backoff && nowMs < backoff.dueMs) return isUnresponsive;
    const waitMs = Math.min(
      CHALLENGE_INTERVAL_MS_MAX,
      (backoff?.waitMs ?? CHALLENGE_INTERVAL_MS_MIN / 2) * 2,
    );
    const [oldest] = this.#unproven.keys();
    if (!backoff && this.#unproven.size >= UNPROVEN_MAX && oldest !== undefined) {
      this.#unproven.delete(oldest);
    }
    this.#unproven.set(senderKey, { waitMs, dueMs: nowMs + waitMs });
    if (this.#challengeTimer !== undefined) return isUnresponsive;
    const delayMs = this.#lastChallengeMs + CHALLENGE_INTERVAL_MS_MIN - nowMs;
    if (delayMs <= 0) this.#sendChallenge();
    else this.#challengeTimer = clock.setTimeout(this.#sendChallenge, delayMs);
    return isUnresponsive;
  }

  /** Schedules the response to a challenge from another authenticated node. */
  respond(nonce: string): void {
    if (this.#receivedNonces.size >= NONCES_MAX) return;
    this.#receivedNonces.add(nonce);
    if (this.#responseTimer !== undefined) return;
    const { clock } = this.#options;
    const delayMs = Math.max(
      COLLECT_MS,
      this.#lastResponseMs + RESPONSE_INTERVAL_MS_MIN - clock.now(),
    );
    this.#responseTimer = clock.setTimeout(this.#sendResponse, delayMs);
  }

  /**
   * Returns true if one of the nonces matches an outstanding challenge, which proves that the
   * sender is live.
   */
  verifyResponse(senderKey: string, nonces: readonly string[]): boolean {
    const nowMs = this.#options.clock.now();
    const isValid = nonces.some((nonce) => nowMs <= (this.#outstanding.get(nonce) ?? -1));
    if (isValid) this.#unproven.delete(senderKey);
    return isValid;
  }

  close(): void {
    const { clock } = this.#options;
    clock.clearTimeout(this.#challengeTimer);
    clock.clearTimeout(this.#responseTimer);
    clock.clearTimeout(this.#announcementTimer);
  }

  readonly #sendChallenge = (): void => {
    this.#challengeTimer = undefined;
    const { clock, nonce, send, district } = this.#options;
    const nowMs = clock.now();
    this.#lastChallengeMs = nowMs;
    for (const [issuedNonce, untilMs] of this.#outstanding)
      if (untilMs < nowMs) this.#outstanding.delete(issuedNonce);
    const newNonce = nonce();
    this.#outstanding.set(newNonce, nowMs + RESPONSE_TIMEOUT_MS);
    send({ type: 'wire.challenge', district, nonce: newNonce });
  };

  readonly #sendResponse = (): void => {
    this.#responseTimer = undefined;
    const { clock, send, district, announcement } = this.#options;
    this.#lastResponseMs = clock.now();
    const nonces = [...this.#receivedNonces];
    this.#receivedNonces.clear();
    send({ type: 'wire.proof', district, nonces });
    // Delay the membership announcement slightly. Networks may reorder datagrams that are sent in
    // quick succession, and peers ignore an announcement that arrives before the challenge
    // response.
    this.#announcementTimer = clock.setTimeout(() => {
      const lastAnnouncement = announcement();
      if (lastAnnouncement) send(lastAnnouncement);
    }, COLLECT_MS);
  };
}
