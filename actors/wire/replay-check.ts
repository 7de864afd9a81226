/**
 * Detects replayed messages by the sender's message counter. With keys, every unknown sender must
 * also respond to a freshness challenge.
 */
import type { Decoded } from '../../protocol/cluster/codec.ts';
import type { InboundMessage, InboundMessageOf } from '../../protocol/cluster/event.ts';
import type { AnyMessage } from '../../protocol/cluster/messages.ts';
import type { Origin } from '../../transport/transport.ts';
import type { FreshnessChallenge } from './freshness-challenge.ts';
import { ReplayWindows } from './replay-window.ts';

export type DecodedMessage = Extract<Decoded<AnyMessage>, { message: unknown }>;
type ReceivedMessage = DecodedMessage['message'];

type Freshness = 'new' | 'repeated' | 'unproven' | 'neither';

/**
 * Timeout after which a sender is considered idle. It covers a few heartbeat intervals, so a
 * running node always sends a new message before it expires.
 */
const IDLE_TIMEOUT_MS = 1_000;

/**
 * Narrows the TypeScript type of a message after the caller has checked its `type` field. The
 * resulting type omits the arrival time (`at`).
 */
export const messageAs = <K extends InboundMessage['type']>(message: object): InboundMessageOf<K> =>
  message as InboundMessageOf<K>;

/**
 * Returns true for replay challenges and their responses, which the network actor handles without
 * involving a machine.
 */
export const isChallengeOrProof = ({ type }: ReceivedMessage): boolean =>
  type === 'wire.challenge' || type === 'wire.proof';

export class ReplayCheck {
  readonly #windows: ReplayWindows;
  readonly #challenge: FreshnessChallenge | undefined;

  /**
   * Creates the replay check. The challenge handler (`proof`) sends anti-replay challenges to
   * unknown senders. It is undefined if the node has no authentication keys.
   */
  constructor(now: () => number, proof: FreshnessChallenge | undefined) {
    this.#windows = new ReplayWindows(now);
    this.#challenge = proof;
  }

  /** Returns true if the sender's incarnation has been accepted before. */
  knows({ life: senderKey }: DecodedMessage): boolean {
    return this.#windows.has(senderKey);
  }

  /**
   * Classifies a message:
   * - `new`: the message should be delivered to the machines.
   * - `repeated`: the message was received before.
   * - `unproven`: the sender has ignored several replay challenges.
   * - `neither`: the message is a replay challenge or a response to one, or its sender is not
   *   verified yet.
   */
  check({ message, counter, life: senderKey }: DecodedMessage, { via, host }: Origin): Freshness {
    const proof = this.#challenge;
    const accepted = isChallengeOrProof(message) ? 'neither' : 'new';
    if (!proof) {
      return isChallengeOrProof(message) || this.#windows.isNew(senderKey, counter)
        ? accepted
        : 'repeated';
    }
    if (this.#windows.has(senderKey)) {
      if (this.#windows.isNew(senderKey, counter)) {
        respondIfChallenged(message, { senderKey, host }, proof);
        return accepted;
      }
      // A sender may appear to send only old message counters for two reasons: its messages are
      // being replayed, or an attacker has forged a very high counter, which would block the real
      // sender forever. In both cases, challenge the sender as if it were unknown.
      if (!this.#windows.isIdle(senderKey, IDLE_TIMEOUT_MS)) return 'repeated';
    }
    respondIfChallenged(message, { senderKey, host }, proof);
    // Only multicast messages need a replay challenge, because messages recorded on one TLS
    // connection cannot be replayed on another.
    if (via === 'all' && !isProof(message, proof)) {
      return proof.challenge(senderKey, { id: message.from, host }) ? 'unproven' : 'neither';
    }
    proof.recordVerified(senderKey);
    this.#windows.begin(senderKey, counter);
    return accepted;
  }
}

const respondIfChallenged = (
  message: ReceivedMessage,
  { senderKey, host }: { readonly senderKey: string; readonly host: string },
  proof: FreshnessChallenge,
): void => {
  if (message.type === 'wire.challenge')
    proof.respond(messageAs<'wire.challenge'>(message), senderKey, { id: message.from, host });
};

const isProof = (message: ReceivedMessage, proof: FreshnessChallenge): boolean =>
  message.type === 'wire.proof' && proof.verifyResponse(messageAs<'wire.proof'>(message).nonces);
