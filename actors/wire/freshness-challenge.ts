/**
 * A challenge-response protocol that prevents replay attacks when authentication is enabled. When a
 * message arrives from an unknown incarnation of a sender, the node multicasts a random nonce. The
 * sender multicasts its response and then repeats its last membership announcement, because the
 * original announcement was ignored. A challenge names the senders that must respond, except that
 * of a process which has verified nobody yet, and so needs a response from all. With seed peers, the
 * other challenges and all responses are copied only to the hosts that they concern.
 * All work is bounded, because any attacker who can replay old messages can trigger challenges. Two
 * alternatives were rejected. Checking the age of the header's `timestamp` is unreliable, because
 * wall clocks may be wrong. Persisting the counters of all senders costs one disk write per
 * message.
 */
import type { Only } from '../../protocol/cluster/event.ts';
import { CHALLENGED_MAX, NONCES_MAX } from '../../protocol/cluster/key-messages.ts';
import type { Message } from '../../protocol/cluster/messages.ts';
import type { Audience } from '../../protocol/cluster/requests.ts';
import type { Clock } from '../bus/clock.ts';
import { Pacer } from './pacer.ts';

/**
 * Time limit for the response to an anti-replay challenge. With a longer limit, a replayed response
 * could be accepted.
 */
const RESPONSE_TIMEOUT_MS = 5_000;
/** Minimum interval between two challenges, across all senders. */
const CHALLENGE_INTERVAL_MS_MIN = 200;
/** Time before the first retry, as in TCP (RFC 6298). */
const RETRY_MS_MIN = 1_000;
/** How long the responses to a challenge to all are awaited before further senders are challenged. */
const FIRST_RESPONSES_MS = 500;
/** The same with seed peers, where the responses may queue on a narrow link. */
const UNICAST_RESPONSES_MS = 1_500;
/** Maximum backoff interval between challenges to a sender that does not respond. */
const CHALLENGE_INTERVAL_MS_MAX = 5_000;
/**
 * The interval between unanswered challenges grows with each retry. When it reaches this value, the
 * node assumes that the sender's messages are replays, or that the sender cannot receive
 * challenges.
 */
const UNRESPONSIVE_BACKOFF_MS = 4_000;
/** Limits the pauses that a late response can cause, so that a proof stays within its time limit. */
const ROUND_TRIP_MS_MAX = 2_000;
/** Maximum number of unverified senders to track. The oldest is evicted first. */
const UNPROVEN_MAX = 500;
/** How long incoming challenges are collected before a single response covers them all. */
const COLLECT_MS = 10;
/** The pauses between responses. They grow while the same processes keep challenging. */
const RESPONSE_PAUSES_MS = [100, 400, 1_000];

export interface ChallengeOptions {
  /** The id of this process. */
  readonly id: string;
  readonly district: string;
  readonly clock: Clock;
  readonly nonce: () => string;
  readonly send: (message: Message, audience: Audience) => void;
  /** Called after the announcement has been sent to the processes with these ids. */
  readonly onAnnounced?: (peers: readonly string[]) => void;
  /**
   * Returns the node's most recent membership announcement. The node sends it again after
   * responding to a challenge.
   */
  readonly announcement: () => Message | undefined;
}

interface Sender {
  readonly id: string;
  readonly host: string;
}

const buildAudience = (senders: readonly Sender[]): Audience => ({
  neededBy: senders.map(({ host }) => ({ host })),
});

interface Backoff {
  waitMs: number;
  dueMs: number;
}

export class FreshnessChallenge {
  readonly #options: ChallengeOptions;
  readonly #unproven = new Map<string, Backoff>();
  /** Maps the nonce of each outstanding challenge to its expiry time. */
  readonly #outstanding = new Map<string, number>();
  readonly #receivedNonces = new Map<string, Sender>();
  #nextChallengeMs = Number.NEGATIVE_INFINITY;
  /** Each sender incarnation that awaits the next challenge. */
  readonly #challenged = new Map<string, Sender>();
  /** The sender incarnations whose challenges this process has received. */
  readonly #challengers = new Set<string>();
  readonly #responses: Pacer;
  #hasVerified = false;
  #roundTrip = { atMs: Number.NEGATIVE_INFINITY, durationMs: 0 };
  #challengeTimer: unknown;
  #announcementTimer: unknown;

  constructor(options: ChallengeOptions) {
    this.#options = options;
    this.#responses = new Pacer({
      clock: options.clock,
      pausesMs: RESPONSE_PAUSES_MS,
      readRoundTripMs: this.readRoundTripMs,
      send: this.#sendResponse,
    });
  }

  /** Returns how long the last response took, or 0 if none has arrived recently. */
  readonly readRoundTripMs = (): number => {
    const { atMs, durationMs } = this.#roundTrip;
    const isRecent = this.#options.clock.now() - atMs <= RESPONSE_TIMEOUT_MS;
    return isRecent ? Math.min(durationMs, ROUND_TRIP_MS_MAX) : 0;
  };

  /** True if a sender has been challenged, and has not responded. */
  get hasUnproven(): boolean {
    return this.#unproven.size > 0;
  }

  /**
   * Records a message from an unknown sender incarnation, and sends a challenge if the backoff
   * interval has elapsed. Returns true if the sender has ignored several challenges.
   */
  challenge(senderKey: string, sender: Sender): boolean {
    const { clock } = this.#options;
    const nowMs = clock.now();
    const backoff = this.#unproven.get(senderKey);
    const isUnresponsive = backoff !== undefined && backoff.waitMs >= UNRESPONSIVE_BACKOFF_MS;
    if (backoff && nowMs < backoff.dueMs + this.readRoundTripMs()) return isUnresponsive;
    const waitMs = Math.min(CHALLENGE_INTERVAL_MS_MAX, (backoff?.waitMs ?? RETRY_MS_MIN / 2) * 2);
    const [oldest] = this.#unproven.keys();
    if (!backoff && this.#unproven.size >= UNPROVEN_MAX && oldest !== undefined) {
      this.#unproven.delete(oldest);
    }
    this.#unproven.set(senderKey, { waitMs, dueMs: nowMs + waitMs });
    if (this.#challenged.size < UNPROVEN_MAX) this.#challenged.set(senderKey, sender);
    if (this.#challengeTimer !== undefined) return isUnresponsive;
    const delayMs = this.#nextChallengeMs - nowMs;
    if (delayMs <= 0) this.#sendChallenge();
    else this.#challengeTimer = clock.setTimeout(this.#sendChallenge, delayMs);
    return isUnresponsive;
  }

  /** Schedules the response to a challenge from another authenticated node. */
  respond({ nonce, of }: Only<Message, 'wire.challenge'>, senderKey: string, sender: Sender): void {
    if (of && !of.includes(this.#options.id)) return;
    if (!this.#challengers.has(senderKey)) {
      if (this.#challengers.size >= UNPROVEN_MAX) this.#challengers.clear();
      this.#challengers.add(senderKey);
      this.#responses.reset(COLLECT_MS);
    }
    if (this.#receivedNonces.size < NONCES_MAX) this.#receivedNonces.set(nonce, sender);
    this.#responses.request(COLLECT_MS);
  }

  /**
   * Returns true if one of the nonces matches an outstanding challenge, which proves that the
   * sender is live.
   */
  verifyResponse(nonces: readonly string[]): boolean {
    const nowMs = this.#options.clock.now();
    const untilMs = Math.max(...nonces.map((nonce) => this.#outstanding.get(nonce) ?? -1));
    if (nowMs > untilMs) return false;
    this.#roundTrip = { atMs: nowMs, durationMs: nowMs - (untilMs - RESPONSE_TIMEOUT_MS) };
    return true;
  }

  /** Records that a sender is live, as a response or a message over a connection has shown. */
  recordVerified(senderKey: string): void {
    this.#unproven.delete(senderKey);
    this.#challenged.delete(senderKey);
    this.#hasVerified = true;
  }

  /** Challenges everybody before any message has arrived, which saves a round trip with seed peers. */
  challengeAll(): void {
    this.#send([], { isForAll: true, pauseMs: UNICAST_RESPONSES_MS });
  }

  close(): void {
    const { clock } = this.#options;
    clock.clearTimeout(this.#challengeTimer);
    this.#responses.cancel();
    clock.clearTimeout(this.#announcementTimer);
  }

  readonly #sendChallenge = (): void => {
    this.#challengeTimer = undefined;
    if (this.#challenged.size === 0) return;
    const senders = [...this.#challenged.values()];
    this.#challenged.clear();
    this.#send(senders, {
      isForAll: !this.#hasVerified || senders.length > CHALLENGED_MAX,
      // Senders that appear in the meantime will probably respond to this challenge.
      pauseMs: this.#hasVerified ? CHALLENGE_INTERVAL_MS_MIN : FIRST_RESPONSES_MS,
    });
  };

  #send(senders: readonly Sender[], { isForAll, pauseMs }: { isForAll: boolean; pauseMs: number }) {
    const { clock, send, district } = this.#options;
    const nowMs = clock.now();
    for (const [issuedNonce, untilMs] of this.#outstanding)
      if (untilMs < nowMs) this.#outstanding.delete(issuedNonce);
    const nonce = this.#options.nonce();
    this.#outstanding.set(nonce, nowMs + RESPONSE_TIMEOUT_MS);
    this.#nextChallengeMs = nowMs + pauseMs;
    const message = { type: 'wire.challenge' as const, district, nonce };
    if (isForAll) send(message, {});
    else send({ ...message, of: senders.map(({ id }) => id) }, buildAudience(senders));
  }

  readonly #sendResponse = (): void => {
    const { clock, send, district, announcement, onAnnounced } = this.#options;
    const [nonces, senders] = [
      [...this.#receivedNonces.keys()],
      [...this.#receivedNonces.values()],
    ];
    const audience = buildAudience(senders);
    this.#receivedNonces.clear();
    send({ type: 'wire.proof', district, nonces }, audience);
    // Delay the membership announcement slightly. Networks may reorder datagrams that are sent in
    // quick succession, and peers ignore an announcement that arrives before the challenge
    // response.
    this.#announcementTimer = clock.setTimeout(() => {
      const lastAnnouncement = announcement();
      if (!lastAnnouncement) return;
      send(lastAnnouncement, audience);
      onAnnounced?.(senders.map(({ id }) => id));
    }, COLLECT_MS);
  };
}
