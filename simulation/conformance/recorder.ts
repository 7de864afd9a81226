/**
 * Decodes and records the messages of the node under test, together with the fake peer that
 * received each one. Reports malformed messages.
 */
import { decode } from '../../protocol/cluster/codec.ts';
import type { Heard, HeardAs, MessageType } from '../../protocol/cluster/event.ts';
import {
  type Address,
  DATAGRAM_BYTES_MAX,
  FRAME_BYTES_MAX,
  type Origin,
} from '../../transport/transport.ts';
import type { FakePeer } from './fake-peer.ts';

/** A message received from the node under test. */
export interface ReceivedMessage<M extends Heard = Heard> {
  readonly message: M;
  readonly counter: number;
  /** The header's timestamp, which should be in Unix seconds. */
  readonly timestamp: number;
  readonly via: Origin['via'];
  /** The peer that received the message. For a multicast message, this is the first peer. */
  readonly peer: FakePeer;
}

export interface Subject {
  readonly id: string;
  readonly incarnation: number;
  readonly store: string;
  readonly address: Address;
}

export const isOfType = <K extends MessageType>(
  said: ReceivedMessage,
  type: K,
): said is ReceivedMessage<HeardAs<K>> => said.message.type === type;

export interface RecorderOptions {
  readonly target: Address;
  readonly district: string;
  readonly group: string;
  /** Returns true if the id belongs to a fake peer. */
  readonly isFakePeer: (id: string) => boolean;
  readonly now: () => number;
  readonly received: (said: ReceivedMessage) => void;
  /** Called when the node sends a malformed message. */
  readonly malformed: (why: string) => void;
}

const text = new TextDecoder();

export class Recorder {
  /** The node under test. Undefined until a node announces the target address. */
  subject: Subject | undefined;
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
      const why =
        'refused' in decoded ? decoded.refused : `message too long (${bytes.length} bytes)`;
      // Only the node under test connects to a fake peer, but a multicast datagram may also come
      // from another district.
      if (via === 'one' || senderOf(bytes) === this.subject?.id) {
        this.#options.malformed(`${why}: ${text.decode(bytes.slice(0, 200))}`);
      }
      return;
    }
    const { message, counter } = decoded;
    const { now, received } = this.#options;
    const arrived = Object.assign({}, message, { at: now() }) as Heard;
    if (arrived.type === 'membership.announce') this.#noteAnnouncement(arrived);
    if (arrived.from !== this.subject?.id || this.#isFromNamesake(arrived)) return;
    const { timestamp } = JSON.parse(text.decode(bytes)) as { timestamp: number };
    received({ message: arrived, counter, timestamp, via, peer });
  }

  /**
   * True if the message comes from a different node with the same id, which may exist in another
   * district on the same network.
   */
  #isFromNamesake(message: Heard): boolean {
    const { district, group } = this.#options;
    if ('district' in message && message.district !== district) return true;
    const isElsewhere = message.group !== '' && message.group !== group;
    return isElsewhere && message.incarnation !== this.subject?.incarnation;
  }

  #noteAnnouncement(announce: HeardAs<'membership.announce'>): void {
    const { target, district, isFakePeer } = this.#options;
    const { from: id, host, port, incarnation, store } = announce;
    if (announce.district !== district || isFakePeer(id)) return;
    const isTarget = host === target.host && port === target.port;
    if (isTarget) this.subject ??= { id, incarnation, store, address: { host, port } };
    else this.others.set(id, `${host}:${port}`);
  }
}

const senderOf = (bytes: Uint8Array): unknown => {
  try {
    return (JSON.parse(text.decode(bytes)) as { sender_id?: unknown } | null)?.sender_id;
  } catch {
    return undefined;
  }
};
