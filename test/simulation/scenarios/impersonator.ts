/**
 * An attacker that holds the node key. It receives every multicast message in a simulation and can
 * send messages in the name of any node.
 *
 * Its message counters continue from those of the impersonated node. That node's own messages are
 * still accepted, so no test passes merely because a node was silenced.
 */
import { encode } from '../../../protocol/cluster/codec.ts';
import type { MessageAuthenticator } from '../../../protocol/cluster/message-authentication.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import type { InboundMessage, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Message, MessageType } from '../../../protocol/district/events/messages.ts';
import type { Simulation } from '../../../simulation/district/simulation.ts';
import type { Address, Port } from '../../../transport/transport.ts';

/**
 * Amount by which the message counter of the first forged message exceeds that of the real node. It
 * is large enough that the real node takes a while to catch up, and small enough that the real
 * node's messages stay within the receivers' replay window.
 */
const AHEAD = 600;

interface LastSeen {
  group: string;
  incarnation: number;
  counter: number;
  announced: InboundMessageOf<'membership.announce'> | undefined;
  beat: InboundMessageOf<'detector.beat'> | undefined;
}

export class Impersonator {
  readonly #port: Port;
  readonly #seal: MessageAuthenticator | undefined;
  readonly #known: Map<string, LastSeen>;
  /** The message counter of the last forged message, for each impersonated node. */
  readonly #counters = new Map<string, number>();

  /** Creates an impersonator that listens on the simulated network. */
  static async in(city: Simulation, seal?: MessageAuthenticator): Promise<Impersonator> {
    const known = new Map<string, LastSeen>();
    const port: Port = await city.network.transport('liar').open({
      heard: (bytes, { host }) => {
        if (host !== port.address.host) record(known, bytes);
      },
      lost: () => {},
      troubled: () => {},
    });
    return new Impersonator(port, known, seal);
  }

  private constructor(
    port: Port,
    known: Map<string, LastSeen>,
    seal: MessageAuthenticator | undefined,
  ) {
    this.#port = port;
    this.#known = known;
    this.#seal = seal;
  }

  get address(): Address {
    return this.#port.address;
  }

  /** Returns the last announcement and heartbeat that a node has multicast. */
  lastFrom(id: string) {
    const known = this.#known.get(id);
    if (!known?.announced || !known.beat)
      throw new Error(`no announcement or heartbeat has been received from ${id} yet`);
    const { announced, beat, group, incarnation } = known;
    return { announced, beat, group, incarnation };
  }

  /** Sends a message in the name of a node, to all nodes or to a single node. */
  send(as: string, message: Message, { to = ALL, ...header }: SendOptions = {}): void {
    const { group, incarnation, counter } = this.#known.get(as) ?? this.#unknownSender(as);
    const count = Math.max(counter + AHEAD, (this.#counters.get(as) ?? 0) + 1);
    this.#counters.set(as, count);
    const sender = { id: as, group, incarnation, counter: count, timestamp: 0, ...header };
    const plain = encode(message, sender);
    const bytes = this.#seal ? this.#seal.seal(plain, 'node') : plain;
    if (to === ALL) this.#port.sendAll(bytes);
    else this.#port.sendOne(this.lastFrom(to).announced, bytes);
  }

  close(): Promise<void> {
    return this.#port.close();
  }

  /**
   * Creates the state for impersonating a node from which no message has been received. Assumes
   * that the node is in its first incarnation and belongs to the existing cluster.
   */
  #unknownSender(as: string): LastSeen {
    const [some] = this.#known.values();
    const group = some?.group ?? '';
    const known = { group, incarnation: 1, counter: 0, announced: undefined, beat: undefined };
    this.#known.set(as, known);
    return known;
  }
}

export interface SendOptions {
  readonly to?: string;
  readonly group?: string;
  readonly incarnation?: number;
  readonly counter?: number;
}

const record = (known: Map<string, LastSeen>, bytes: Uint8Array): void => {
  const decoded = decode(bytes);
  if ('refused' in decoded) return;
  const { counter, message } = decoded;
  const { from, group, incarnation } = message;
  const before = known.get(from);
  const isSame = before?.incarnation === incarnation;
  const { announced, beat } = isSame ? before : { announced: undefined, beat: undefined };
  known.set(from, {
    group: group === '' ? (before?.group ?? '') : group,
    incarnation,
    counter: Math.max(counter, isSame ? before.counter : 0),
    announced: is(message, 'membership.announce') ? message : announced,
    beat: is(message, 'detector.beat') ? message : beat,
  });
};

const is = <K extends MessageType>(
  message: Omit<InboundMessage, 'at'>,
  type: K,
): message is InboundMessageOf<K> => message.type === type;
