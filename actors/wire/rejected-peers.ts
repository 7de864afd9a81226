/**
 * Tells a node with an empty store that a peer has a key which it cannot accept. Such a node has not
 * "found nobody": it may be locked out of a district that has an order for it.
 *
 * The sender's name is not authenticated, so nothing is reported under any other start-up status.
 */
import type { NodeInput } from '../../machines/node-input.ts';
import type { Decoded } from '../../protocol/district/events/codec.ts';
import type { Deliver } from '../bus/bus.ts';

interface Options {
  readonly decode: (bytes: Uint8Array) => Decoded;
  readonly deliver: Deliver;
  readonly hasEmptyStore?: () => boolean;
}

export class RejectedPeers {
  readonly #node: NodeInput;
  readonly #options: Options;

  constructor(node: NodeInput, options: Options) {
    this.#node = node;
    this.#options = options;
  }

  /** Called with a message that has failed authentication. */
  onMessage(bytes: Uint8Array): void {
    if (!this.#options.hasEmptyStore?.()) return;
    const decoded = this.#options.decode(bytes);
    if ('refused' in decoded) return;
    const { message } = decoded;
    const isOwnDistrict = 'district' in message && message.district === this.#node.district;
    if (isOwnDistrict && this.#node.peers?.includes(message.from)) this.#report(message.from);
  }

  /** Called if the transport rejects a host. With seed peers, no message of that host arrives. */
  onHost(host: string): void {
    if (this.#options.hasEmptyStore?.() && this.#node.peers?.length) this.#report(host);
  }

  #report(peer: string): void {
    this.#options.deliver({ type: 'wire.keyRejected', peer });
  }
}
