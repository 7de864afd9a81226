/**
 * Decodes and records the messages of the node under test, together with the fake peer that
 * received each one. Reports malformed messages.
 */
import { decode } from '../../protocol/district/events/codec.ts';
import type { InboundMessage, InboundMessageOf } from '../../protocol/district/events/event.ts';
import type { MessageType } from '../../protocol/district/events/messages.ts';
import {
  type Address,
  DATAGRAM_BYTES_MAX,
  FRAME_BYTES_MAX,
  type Origin,
} from '../../transport/transport.ts';
import type { FakePeer } from './fake-peer.ts';

/** A datagram may overtake one that was sent up to this long before it. */
export const REORDER_WINDOW_MS = 60;

/** A message received from the node under test. */
export interface ReceivedMessage<M extends InboundMessage = InboundMessage> {
  readonly message: M;
  readonly counter: number;
  /** The header's timestamp, which should be in Unix seconds. */
  readonly timestamp: number;
  readonly via: Origin['via'];
  /**
   * The fake peer that received the message. A multicast message is attributed to the first fake
   * peer.
   */
  readonly peer: FakePeer;
}

export interface NodeUnderTest {
  readonly id: string;
  readonly incarnation: number;
  readonly store: string;
  readonly address: Address;
}

export const isOfType = <K extends MessageType>(
  received: ReceivedMessage,
  type: K,
): received is ReceivedMessage<InboundMessageOf<K>> => received.message.type === type;

export interface RecorderOptions {
  readonly target: Address;
  readonly district: string;
  readonly group: string;
  /** Returns true if the id belongs to a fake peer. */
  readonly isFakePeer: (id: string) => boolean;
  readonly now: () => number;
  readonly onMessage: (received: ReceivedMessage) => void;
  /** Called when the node sends a malformed message. */
  readonly onMalformed: (reason: string) => void;
}

const decoder = new TextDecoder();

export class Recorder {
  /**
   * The node under test. Undefined until a node announces itself with the address that the operator
   * specified.
   */
  nodeUnderTest: NodeUnderTest | undefined;
  /** Addresses of the other nodes in the district that have announced themselves, by node id. */
  readonly others = new Map<string, string>();
  readonly #options: RecorderOptions;

  constructor(options: RecorderOptions) {
    this.#options = options;
  }

  receive(bytes: Uint8Array, { via }: Origin, peer: FakePeer): void {
    const limit = via === 'all' ? DATAGRAM_BYTES_MAX : FRAME_BYTES_MAX;
    const decoded = decode(bytes);
    if ('refused' in decoded || bytes.length > limit) {
      const reason =
        'refused' in decoded ? decoded.refused : `message too long (${bytes.length} bytes)`;
      // Only the node under test connects to a fake peer, but a multicast datagram may also come
      // from another district.
      if (via === 'one' || parseSenderId(bytes) === this.nodeUnderTest?.id) {
        this.#options.onMalformed(`${reason}: ${decoder.decode(bytes.slice(0, 200))}`);
      }
      return;
    }
    const { message, counter } = decoded;
    const { now, onMessage } = this.#options;
    const stamped = Object.assign({}, message, { at: now() }) as InboundMessage;
    if (stamped.type === 'membership.announce') this.#recordAnnouncement(stamped);
    if (stamped.from !== this.nodeUnderTest?.id || this.#isFromOtherNodeWithSameId(stamped)) return;
    const { timestamp } = JSON.parse(decoder.decode(bytes)) as { timestamp: number };
    onMessage({ message: stamped, counter, timestamp, via, peer });
  }

  /**
   * True if the message comes from a different node with the same id, which may exist in another
   * district on the same network.
   */
  #isFromOtherNodeWithSameId(message: InboundMessage): boolean {
    const { district, group } = this.#options;
    if ('district' in message && message.district !== district) return true;
    const isOtherCluster = message.group !== '' && message.group !== group;
    return isOtherCluster && message.incarnation !== this.nodeUnderTest?.incarnation;
  }

  #recordAnnouncement(announce: InboundMessageOf<'membership.announce'>): void {
    const { target, district, isFakePeer } = this.#options;
    const { from: id, host, port, incarnation, store } = announce;
    if (announce.district !== district || isFakePeer(id)) return;
    const isTarget = host === target.host && port === target.port;
    if (isTarget) this.nodeUnderTest ??= { id, incarnation, store, address: { host, port } };
    else this.others.set(id, `${host}:${port}`);
  }
}

const parseSenderId = (bytes: Uint8Array): unknown => {
  try {
    return (JSON.parse(decoder.decode(bytes)) as { sender_id?: unknown } | null)?.sender_id;
  } catch {
    return undefined;
  }
};
