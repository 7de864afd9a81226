/**
 * A challenge-response protocol against replay attacks, for districts with keys. When a message
 * arrives from an unknown sender incarnation, the node multicasts a random nonce. The sender
 * multicasts its response and then repeats its last announcement, because the first one was
 * ignored.
 *
 * All work is bounded, because any attacker who can replay old messages can trigger challenges.
 * Rejected alternatives: checking the age of the header's `timestamp`, because wall clocks may be
 * wrong; and persisting the counters of all senders, which costs one disk write per message.
 */
import { type Message, NONCES_MAX } from '../../protocol/cluster/event.ts';
import type { Clock } from '../bus/clock.ts';

/**
 * How long a response to a challenge is accepted. A longer timeout would allow a replayed response
 * to pass.
 */
const ANSWER_MS_MAX = 5_000;
/** Minimum interval between two challenges, across all senders. */
const ASK_MS_MIN = 200;
/** Maximum backoff interval between challenges to a sender that does not respond. */
const ASK_MS_MAX = 5_000;
/**
 * Once the backoff interval reaches this value, the sender's messages are considered replays, or
 * the sender is unable to receive challenges.
 */
const UNANSWERED_MS = 1_600;
/** Maximum number of unverified senders to track. The oldest is evicted first. */
const UNPROVEN_MAX = 500;
/** How long incoming challenges are collected before a single response covers them all. */
const COLLECT_MS = 10;
/** Minimum interval between two responses. */
const ANSWER_MS_MIN = 100;

export interface ChallengeOptions {
  readonly district: string;
  readonly clock: Clock;
  readonly nonce: () => string;
  readonly send: (message: Message) => void;
  /** Returns the announcement to repeat after a response. */
  readonly announcement: () => Message | undefined;
}

interface Unproven {
  waitMs: number;
  dueMs: number;
}

export class FreshnessChallenge {
  readonly #options: ChallengeOptions;
  readonly #unproven = new Map<string, Unproven>();
  /** Maps the nonce of each outstanding challenge to its expiry time. */
  readonly #asked = new Map<string, number>();
  readonly #unanswered = new Set<string>();
  #askedMs = Number.NEGATIVE_INFINITY;
  #answeredMs = Number.NEGATIVE_INFINITY;
  #asking: unknown;
  #answering: unknown;
  #announcing: unknown;

  constructor(options: ChallengeOptions) {
    this.#options = options;
  }

  /**
   * Records a message from an unknown sender incarnation, and sends a challenge if the backoff
   * interval has elapsed. Returns true if the sender has ignored several challenges.
   */
  challenge(life: string): boolean {
    const { clock } = this.#options;
    const nowMs = clock.now();
    const known = this.#unproven.get(life);
    const isStubborn = known !== undefined && known.waitMs >= UNANSWERED_MS;
    if (known && nowMs < known.dueMs) return isStubborn;
    const waitMs = Math.min(ASK_MS_MAX, (known?.waitMs ?? ASK_MS_MIN / 2) * 2);
    const [first] = this.#unproven.keys();
    if (!known && this.#unproven.size >= UNPROVEN_MAX && first !== undefined) {
      this.#unproven.delete(first);
    }
    this.#unproven.set(life, { waitMs, dueMs: nowMs + waitMs });
    if (this.#asking !== undefined) return isStubborn;
    const soonMs = this.#askedMs + ASK_MS_MIN - nowMs;
    if (soonMs <= 0) this.#sendChallenge();
    else this.#asking = clock.setTimeout(this.#sendChallenge, soonMs);
    return isStubborn;
  }

  /** Schedules the response to a challenge from another authenticated node. */
  answer(nonce: string): void {
    if (this.#unanswered.size >= NONCES_MAX) return;
    this.#unanswered.add(nonce);
    if (this.#answering !== undefined) return;
    const { clock } = this.#options;
    const soonMs = Math.max(COLLECT_MS, this.#answeredMs + ANSWER_MS_MIN - clock.now());
    this.#answering = clock.setTimeout(this.#sendAnswer, soonMs);
  }

  /**
   * Returns true if one of the nonces matches an outstanding challenge, which proves that the
   * sender is live.
   */
  proves(life: string, nonces: readonly string[]): boolean {
    const nowMs = this.#options.clock.now();
    const isOurs = nonces.some((nonce) => nowMs <= (this.#asked.get(nonce) ?? -1));
    if (isOurs) this.#unproven.delete(life);
    return isOurs;
  }

  close(): void {
    const { clock } = this.#options;
    clock.clearTimeout(this.#asking);
    clock.clearTimeout(this.#answering);
    clock.clearTimeout(this.#announcing);
  }

  readonly #sendChallenge = (): void => {
    this.#asking = undefined;
    const { clock, nonce, send, district } = this.#options;
    const nowMs = clock.now();
    this.#askedMs = nowMs;
    for (const [old, untilMs] of this.#asked) if (untilMs < nowMs) this.#asked.delete(old);
    const fresh = nonce();
    this.#asked.set(fresh, nowMs + ANSWER_MS_MAX);
    send({ type: 'wire.challenge', district, nonce: fresh });
  };

  readonly #sendAnswer = (): void => {
    this.#answering = undefined;
    const { clock, send, district, announcement } = this.#options;
    this.#answeredMs = clock.now();
    const nonces = [...this.#unanswered];
    this.#unanswered.clear();
    send({ type: 'wire.proof', district, nonces });
    // Delay the announcement slightly. Networks reorder closely spaced datagrams, and an
    // announcement that arrives before the proof is ignored.
    this.#announcing = clock.setTimeout(() => {
      const again = announcement();
      if (again) send(again);
    }, COLLECT_MS);
  };
}
