/**
 * Passes each sent message through the real codec and creates one in-flight copy (an envelope) per
 * receiver. The message counter in the header is constant. The incarnation is constant too, unless
 * a machine reads it. Modelled nodes therefore accept duplicates and messages from earlier
 * incarnations. This over-approximates the real network layer, which drops some of these messages.
 */

import { canonicalText } from '../../protocol/canonical-text.ts';
import { encode } from '../../protocol/cluster/codec.ts';
import { ALL } from '../../protocol/cluster/requests.ts';
import { decode } from '../../protocol/district/events/codec.ts';
import type { InboundMessage } from '../../protocol/district/events/event.ts';
import type { Send } from '../../protocol/district/events/requests.ts';

/** A message in flight to one node. */
export interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: InboundMessage;
  /** A canonical serialisation of the in-flight message, used to compare messages for equality. */
  readonly text: string;
}

export interface Sender {
  readonly from: string;
  readonly group: string;
  readonly incarnation: number;
  readonly nodes: readonly string[];
}

export class WireModel {
  readonly #decoded = new Map<string, InboundMessage>();

  envelopesFor({ to: recipient, message }: Send, { nodes, ...sender }: Sender): Envelope[] {
    // In a model, the host of a socket address is the id of a node.
    const to = typeof recipient === 'string' ? recipient : recipient.host;
    const { from } = sender;
    const received = this.#encodeAndDecode(message, sender);
    // A real node drops the messages that it receives from itself, so the model does too.
    const receivers = nodes.filter((node) => node !== from && (to === ALL || to === node));
    return receivers.map((receiver) => ({
      from,
      to: receiver,
      message: received,
      text: `${from} ${receiver} ${canonicalText(received)}`,
    }));
  }

  #encodeAndDecode(
    message: Send['message'],
    { from: id, ...rest }: Omit<Sender, 'nodes'>,
  ): InboundMessage {
    const key = `${id} ${rest.group} ${rest.incarnation} ${canonicalText(message)}`;
    const cached = this.#decoded.get(key);
    if (cached) return cached;
    const sender = { id, ...rest, counter: 1, timestamp: 0 };
    const decoded = decode(encode(message, sender));
    if ('refused' in decoded) throw new Error(`${message.type}: ${decoded.refused}`);
    const received = { ...decoded.message, at: 0 } as InboundMessage;
    this.#decoded.set(key, received);
    return received;
  }
}
