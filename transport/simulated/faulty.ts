/**
 * A fault-injecting transport: it cuts or slows the links to specific peers, and drops and delays
 * messages at random. It wraps the transport of a real process, so that faults can be tested on a
 * live district. It behaves like a real network: a lost datagram is never delivered, whereas
 * unicast messages are delayed in order, and the peer is reported as unreachable if they are
 * delayed for too long.
 *
 * Faults on datagrams are applied by the receiver, because one datagram goes to all nodes. Faults
 * on unicast messages are applied by the sender, because only the sender is notified of their loss.
 * Both ends of a link therefore need the same settings.
 *
 * The supervisor sends the settings over the IPC channel to its child process. Rejected
 * alternatives: `nft` and `tc` require root and affect all traffic on the interface, and a control
 * port for faults would be reachable by anyone on the network.
 */

import { assertFrame } from '../frames.ts';
import type {
  Address,
  Handlers,
  Loss,
  Origin,
  Port,
  RecipientFilter,
  Transport,
} from '../transport.ts';
import { DelayQueue, type Timers } from './delay-queue.ts';

/** The faults injected on the link to one peer. */
export interface PeerFaults {
  readonly node: string;
  /**
   * The peer's listening address. Until this address is known, no faults are injected into unicast
   * messages to the peer.
   */
  readonly address?: Address;
  readonly isCut: boolean;
  readonly slowMs: number;
}

/** All injected network faults, from the perspective of one node. */
export interface LinkFaults {
  readonly peers: readonly PeerFaults[];
  /**
   * The packet loss ratio. A lost datagram is dropped, whereas a lost unicast message is delayed to
   * simulate a retransmission.
   */
  readonly lossRatio: number;
  /** Upper bound of the random delay that is added to every message. */
  readonly latencyMsMax: number;
}

export const noFaults: LinkFaults = { peers: [], lossRatio: 0, latencyMsMax: 0 };

export interface FaultyOptions {
  /** The id of the node that owns the transport. A node's link to itself is never cut. */
  readonly node: string;
  /** Extracts the sender's node id from a message, or returns undefined if it has none. */
  readonly senderOf: (bytes: Uint8Array) => string | undefined;
  /** Returns a random number in the range [0, 1). */
  readonly random: () => number;
  readonly clock: Timers;
}

/** Simulated delay of a TCP retransmission. */
const RETRANSMIT_DELAY_MS = 200;
/** Maximum number of delayed datagrams held at once. Further datagrams are dropped. */
const DELAYED_DATAGRAMS_MAX = 10_000;

export class FaultyTransport implements Transport {
  readonly #inner: Transport;
  readonly #options: FaultyOptions;
  readonly #ports = new Set<FaultyPort>();
  #faults = noFaults;

  constructor(inner: Transport, options: FaultyOptions) {
    this.#inner = inner;
    this.#options = options;
  }

  /** Replaces the injected faults. Messages that are already delayed keep their delay. */
  setFaults(faults: LinkFaults): void {
    this.#faults = faults;
    for (const port of this.#ports) port.setFaults(faults);
  }

  async open(handlers: Handlers): Promise<Port> {
    const port = new FaultyPort(handlers, this.#options);
    port.setFaults(this.#faults);
    port.inner = await this.#inner.open(port.innerHandlers);
    this.#ports.add(port);
    // The faults may have changed while the sockets were being opened.
    port.setFaults(this.#faults);
    port.onClose = () => this.#ports.delete(port);
    return port;
  }
}

const keyOf = ({ host, port }: Address): string => `${host}:${port}`;

class FaultyPort implements Port {
  inner: Port | undefined;
  onClose: () => void = () => {};
  /** The handlers passed to the wrapped port. */
  readonly innerHandlers: Handlers;
  readonly #handlers: Handlers;
  readonly #options: FaultyOptions;
  readonly #queues = new Map<string, DelayQueue>();
  readonly #timers = new Set<unknown>();
  #faults = noFaults;
  #byNode: ReadonlyMap<string, PeerFaults> = new Map();
  #byAddress: ReadonlyMap<string, PeerFaults> = new Map();

  constructor(handlers: Handlers, options: FaultyOptions) {
    this.#handlers = handlers;
    this.#options = options;
    this.innerHandlers = {
      heard: (bytes, origin) => this.#receive(bytes, origin),
      lost: (to, reason) => this.#handleLoss(to, reason),
      troubled: (message) => handlers.troubled(message),
      onKeyRejected: (host) => handlers.onKeyRejected?.(host),
    };
  }

  get address(): Address {
    return this.#port.address;
  }

  setFaults(faults: LinkFaults): void {
    this.#faults = faults;
    this.#byNode = new Map(faults.peers.map((peer) => [peer.node, peer]));
    this.#byAddress = new Map(
      faults.peers.flatMap((peer) => (peer.address ? [[keyOf(peer.address), peer]] : [])),
    );
    for (const [key, queue] of this.#queues) queue.setCut(this.#isCut(key));
  }

  get isUnicast(): boolean {
    return this.#port.isUnicast === true;
  }

  sendAll(bytes: Uint8Array, isDroppable = false, isRecipient?: RecipientFilter): void {
    this.#port.sendAll(bytes, isDroppable, isRecipient);
  }

  countUnacknowledged(to: Address): number {
    return this.#port.countUnacknowledged?.(to) ?? 0;
  }

  sendOne(to: Address, bytes: Uint8Array, isDroppable = false): void {
    if (this.#isFaultless && this.#queues.size === 0) {
      this.#port.sendOne(to, bytes, isDroppable);
      return;
    }
    assertFrame(bytes);
    const key = keyOf(to);
    const delayMs = key === keyOf(this.address) ? 0 : this.#delayMs(this.#byAddress.get(key), true);
    const queue = this.#queues.get(key);
    if (!queue && delayMs === 0 && !this.#isCut(key)) this.#port.sendOne(to, bytes, isDroppable);
    else (queue ?? this.#createQueue(key, to)).send(bytes, delayMs, isDroppable);
  }

  /**
   * Closes the port. Messages queued on a slow link are still sent; messages queued on a cut link
   * are dropped.
   */
  async close(): Promise<void> {
    for (const timer of this.#timers) this.#options.clock.clearTimeout(timer);
    this.#timers.clear();
    for (const queue of this.#queues.values()) queue.close();
    this.#queues.clear();
    this.onClose();
    await this.#port.close();
  }

  get #port(): Port {
    if (!this.inner) throw new Error('the port is not open yet');
    return this.inner;
  }

  /** True if no faults are being injected. */
  get #isFaultless(): boolean {
    const { peers, lossRatio, latencyMsMax } = this.#faults;
    return peers.length === 0 && lossRatio === 0 && latencyMsMax === 0;
  }

  #isCut(key: string): boolean {
    return this.#byAddress.get(key)?.isCut === true;
  }

  /** Returns the delay that the injected faults add to a message. */
  #delayMs(peer: PeerFaults | undefined, canRetransmit: boolean): number {
    const { random } = this.#options;
    const { lossRatio, latencyMsMax } = this.#faults;
    const retransmitMs =
      canRetransmit && lossRatio > 0 && random() < lossRatio ? RETRANSMIT_DELAY_MS : 0;
    return (peer?.slowMs ?? 0) + (latencyMsMax > 0 ? random() * latencyMsMax : 0) + retransmitMs;
  }

  #createQueue(key: string, to: Address): DelayQueue {
    const queue = new DelayQueue({
      clock: this.#options.clock,
      isCut: this.#isCut(key),
      deliver: (bytes) => this.#port.sendOne(to, bytes),
      onEnd: (reason) => {
        this.#queues.delete(key);
        if (reason) queueMicrotask(() => this.#handlers.lost(to, reason));
      },
    });
    this.#queues.set(key, queue);
    return queue;
  }

  #receive(bytes: Uint8Array, origin: Origin): void {
    const delayMs = origin.via === 'one' ? 0 : this.#datagramDelayMs(bytes);
    if (delayMs === 0) this.#handlers.heard(bytes, origin);
    else if (delayMs !== undefined && this.#timers.size < DELAYED_DATAGRAMS_MAX) {
      // Copy the bytes, because a receiver must not retain the buffer that it is given.
      const copy = bytes.slice();
      const timer = this.#options.clock.setTimeout(() => {
        this.#timers.delete(timer);
        this.#handlers.heard(copy, origin);
      }, delayMs);
      this.#timers.add(timer);
    }
  }

  /** Returns the delay of a datagram, or undefined if the datagram is dropped. */
  #datagramDelayMs(bytes: Uint8Array): number | undefined {
    if (this.#isFaultless) return 0;
    const { node, senderOf, random } = this.#options;
    const sender = senderOf(bytes);
    if (sender === node) return 0;
    const peer = sender === undefined ? undefined : this.#byNode.get(sender);
    if (peer?.isCut || random() < this.#faults.lossRatio) return undefined;
    return this.#delayMs(peer, false);
  }

  /**
   * Handles a lost connection. A TCP reset cannot cross a cut link, so in that case the sender only
   * observes a timeout.
   */
  #handleLoss(to: Address, reason: Loss): void {
    const key = keyOf(to);
    const queue = this.#queues.get(key);
    if (queue) queue.recordLoss(reason);
    else if (this.#isCut(key)) this.#createQueue(key, to).recordLoss(reason);
    else this.#handlers.lost(to, reason);
  }
}
