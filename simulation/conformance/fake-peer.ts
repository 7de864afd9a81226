/** A member of the fake cluster, with its own id, incarnation, message counter and address. */

import type { Clock } from '../../actors/bus/clock.ts';
import { FreshnessChallenge } from '../../actors/wire/freshness-challenge.ts';
import { messageAs } from '../../actors/wire/replay-check.ts';
import { encode, type Sender } from '../../protocol/cluster/codec.ts';
import type { Only } from '../../protocol/cluster/event.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { Message as ClusterMessage } from '../../protocol/cluster/messages.ts';
import { decode } from '../../protocol/district/events/codec.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import type { Address, Loss, Origin, Port, Transport } from '../../transport/transport.ts';

export interface FakePeerOptions {
  readonly id: string;
  readonly incarnation: number;
  readonly store: string;
  readonly group: string;
  readonly district: string;
  readonly clock: Clock;
  /** Returns the Unix time in milliseconds. */
  readonly wall: () => number;
  readonly seal: MessageAuthenticator | undefined;
}

/**
 * Options that change the header or the encoding of a single message, so that a test can send an
 * irregular message.
 */
export interface MessageOverride extends Partial<Sender> {
  /** Transforms the message's JSON object before it is sent. */
  readonly alter?: (message: Record<string, unknown>) => object;
}

const decoder = new TextDecoder();
const encoder = new TextEncoder();

export class FakePeer {
  readonly id: string;
  readonly store: string;
  readonly incarnation: number;
  /** The counter value of the last message that this peer encoded. */
  counter = 0;
  readonly #options: FakePeerOptions;
  readonly #freshness: FreshnessChallenge | undefined;
  #announcement: Only<Message, 'membership.announce'> | undefined;
  #port: Port | undefined;

  constructor(options: FakePeerOptions) {
    const { id, store, incarnation, clock, district, seal } = options;
    this.#options = options;
    this.id = id;
    this.store = store;
    this.incarnation = incarnation;
    this.#freshness =
      seal &&
      new FreshnessChallenge({
        id,
        district,
        clock,
        nonce: () => seal.nonce(),
        send: (message) => this.sendAll(this.encode(message)),
        announcement: () => this.#announcement,
      });
  }

  async open(
    transport: Transport,
    onMessage: (bytes: Uint8Array, origin: Origin) => void,
    onConnectionLost: (to: Address, reason: Loss) => void,
  ): Promise<void> {
    this.#port = await transport.open({
      heard: (bytes, origin) => {
        this.#respondToChallenge(bytes, origin.host);
        onMessage(bytes, origin);
      },
      lost: onConnectionLost,
      troubled: () => {},
    });
  }

  get address(): Address {
    if (!this.#port) throw new Error(`${this.id} is not open`);
    return this.#port.address;
  }

  /**
   * Encodes a message from this peer. Uses the next message counter value, unless the caller
   * specifies one.
   */
  encode(
    message: Message | ClusterMessage,
    { alter, ...override }: MessageOverride = {},
  ): Uint8Array {
    const { id, group, incarnation, wall, seal } = this.#options;
    if (override.counter === undefined) this.counter += 1;
    if (message.type === 'membership.announce') this.#announcement = message;
    const timestamp = Math.floor(wall() / 1000);
    const sender = { id, group, incarnation, counter: this.counter, timestamp, ...override };
    const plain = encode(message, sender);
    const bytes = alter
      ? encoder.encode(JSON.stringify(alter(JSON.parse(decoder.decode(plain)))))
      : plain;
    return seal ? seal.seal(bytes, 'node') : bytes;
  }

  sendAll(bytes: Uint8Array): void {
    this.#port?.sendAll(bytes);
  }

  sendOne(to: Address, bytes: Uint8Array): void {
    this.#port?.sendOne(to, bytes);
  }

  async close(): Promise<void> {
    this.#freshness?.close();
    await this.#port?.close();
  }

  /**
   * Responds to a replay-protection challenge. In a cluster that uses keys, every new sender must
   * prove that its messages are fresh.
   */
  #respondToChallenge(bytes: Uint8Array, host: string): void {
    if (!this.#freshness) return;
    const decoded = decode(bytes);
    if ('refused' in decoded || decoded.message.type !== 'wire.challenge') return;
    if (decoded.message.from === this.id) return;
    const sender = { id: decoded.message.from, host };
    this.#freshness.respond(messageAs<'wire.challenge'>(decoded.message), decoded.life, sender);
  }
}
