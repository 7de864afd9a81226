/**
 * The transport for real networks: UDP multicast for messages to all nodes, and one TCP connection
 * per peer for unicast messages. With seed peers, UDP unicast replaces multicast. It translates
 * socket events into the three callbacks of `Handlers`.
 */
import type { Discovery } from '../../protocol/cluster/timing.ts';
import { assertDatagram, assertFrame } from '../frames.ts';
import { CONNECTIONS_MAX, FLUSH_TIMEOUT_MS } from '../limits.ts';
import { throttleLog } from '../log-throttle.ts';
import { parseSeeds } from '../seed-peers/seed-peers.ts';
import { UnicastGroup } from '../seed-peers/unicast-group.ts';
import {
  type Address,
  formatAddress,
  type Handlers,
  type Loss,
  type Origin,
  type Port,
  type RecipientFilter,
  type SharedKeys,
  type Transport,
} from '../transport.ts';
import { Connection, canConnectTo } from './connection.ts';
import { Listener } from './listener.ts';
import { Multicast } from './multicast.ts';
import { ReconnectBackoff } from './reconnect-backoff.ts';

/** Options for {@link udpTcp}. */
export interface UdpTcpOptions {
  readonly discovery: Discovery;
  /**
   * The IPv4 address of the network interface to use. Defaults to loopback, so that no traffic
   * leaves the host by accident.
   */
  readonly interface?: string;
  /**
   * The multicast time to live: the number of routers that a datagram may cross, plus one. Defaults
   * to 1.
   */
  readonly ttl?: number;
  /**
   * Seed peers, each an IPv4 address or a DNS name with an optional `:PORT`. If there is at least
   * one, no multicast is used. One reachable seed is enough, and every process of the district
   * needs this option.
   */
  readonly peers?: readonly string[] | undefined;
  /** The first TCP port to try. Defaults to `discovery.tcpPort`. */
  readonly tcpPort?: number;
  /**
   * Called when a peer has connected and, with `keys`, has completed the TLS handshake. On a narrow
   * link, its first message can follow many seconds later.
   */
  readonly onConnection?: (host: string) => void;
  /**
   * Keys for TLS. If set, connections are encrypted and both ends need a valid key. Datagrams
   * are authenticated by the caller, not by this transport.
   */
  readonly keys?: SharedKeys | undefined;
}

/**
 * Creates a transport that uses UDP and TCP on one network interface.
 *
 * @param options - The discovery address, the network interface, and optional seed peers and keys.
 * @returns A transport. Each call to its `open` method creates an independent port for one node.
 * @example
 * ```ts
 * const transport = udpTcp({ discovery: discoveryDefault, interface: '10.0.0.1' });
 * ```
 */
export const udpTcp = (options: UdpTcpOptions): Transport => ({
  open: (handlers) => UdpTcpPort.open(options, handlers),
});

/** The reason why a connection closed, and whether the peer acknowledged any frame on it. */
interface CloseInfo {
  readonly reason: Loss;
  readonly wasAcknowledged: boolean;
}

/** Delivers the messages that are sent to all nodes. */
interface Group {
  readonly send: Port['sendAll'];
  /** Checks that the peer at a TCP address still runs. */
  checkPeer?(address: Address): void;
  close(): Promise<void>;
}

interface Sockets {
  readonly group: Group;
  readonly listener: Listener;
  /** The outgoing connections, by `HOST:PORT`. */
  readonly connections: Map<string, Connection>;
  readonly keys: SharedKeys | undefined;
}

class UdpTcpPort implements Port {
  readonly address: Address;
  readonly isUnicast: boolean;
  readonly #group: Group;
  readonly #listener: Listener;
  readonly #handlers: GatedHandlers;
  readonly #keys: SharedKeys | undefined;
  readonly #unsubscribe: (() => void) | undefined;
  readonly #connections: Map<string, Connection>;
  readonly #backoff = new ReconnectBackoff();
  /**
   * The backoff timers of peers whose connections keep failing. Nothing is sent to these peers
   * until their timer fires.
   */
  readonly #paused = new Map<string, NodeJS.Timeout>();

  static async open(options: UdpTcpOptions, handlers: Handlers): Promise<Port> {
    const { discovery, interface: host = '127.0.0.1', ttl = 1, keys } = options;
    const seeds = parseSeeds(options.peers ?? []);
    const gated = new GatedHandlers(handlers);
    const listener = await Listener.open({
      firstAddress: { host, port: options.tcpPort ?? discovery.tcpPort },
      keys,
      onFrame: (frame, from) => gated.heard(frame, { via: 'one', host: from }),
      onConnection: options.onConnection,
      onError: throttleLog((message) => gated.troubled(message)),
    });
    const connections = new Map<string, Connection>();
    const callbacks = {
      onMessage: (bytes: Uint8Array, from: string) =>
        gated.heard(bytes, { via: 'all', host: from }),
      onStatusChange: (message: string) => gated.troubled(message),
    };
    try {
      const { address, port } = discovery;
      const group = await (seeds.length === 0
        ? Multicast.open({ ...callbacks, group: { host: address, port }, interface: host, ttl })
        : UnicastGroup.open({
            ...callbacks,
            firstAddress: listener.address,
            discoveryPort: port,
            seeds,
            keys,
            readAcknowledgedAtMs: (to) => connections.get(formatAddress(to))?.acknowledgedAtMs,
            onKeyRejected: (from) => gated.onKeyRejected(from),
          }));
      gated.open();
      return new UdpTcpPort({ group, listener, connections, keys }, gated);
    } catch (error) {
      await listener.close();
      throw error;
    }
  }

  private constructor({ group, listener, connections, keys }: Sockets, handlers: GatedHandlers) {
    this.#group = group;
    this.#listener = listener;
    this.#connections = connections;
    this.#keys = keys;
    this.#handlers = handlers;
    this.address = listener.address;
    this.isUnicast = group instanceof UnicastGroup;
    const checkPeers = () => {
      listener.checkPeers();
      for (const connection of [...this.#connections.values()]) connection.checkPeer();
    };
    this.#unsubscribe = keys?.holders?.onChange(checkPeers);
    checkPeers();
  }

  sendAll(bytes: Uint8Array, isDroppable = false, isRecipient?: RecipientFilter) {
    assertDatagram(bytes);
    if (this.#handlers.isOpen) this.#group.send(bytes, isDroppable, isRecipient);
  }

  sendOne(to: Address, bytes: Uint8Array, isDroppable = false) {
    assertFrame(bytes);
    if (!this.#handlers.isOpen) return;
    const key = formatAddress(to);
    if (this.#paused.has(key)) return;
    const connection = this.#connections.get(key) ?? this.#connect(key, to);
    connection?.send(bytes, isDroppable);
  }

  countUnacknowledged(to: Address): number {
    return this.#connections.get(formatAddress(to))?.unacknowledged ?? 0;
  }

  defer(run: () => void): void {
    setImmediate(run);
  }

  async close(): Promise<void> {
    if (!this.#handlers.isOpen) return;
    this.#handlers.isOpen = false;
    this.#unsubscribe?.();
    for (const timer of this.#paused.values()) clearTimeout(timer);
    const connections = [...this.#connections.values()];
    const flushed = Promise.all([
      this.#group.close(),
      this.#listener.close(),
      ...connections.map((connection) => connection.finish()),
    ]);
    await Promise.race([flushed, delay(FLUSH_TIMEOUT_MS)]);
    for (const connection of connections) connection.abort();
    // Wait with a timeout: a TLS connection that is reset during a write may never emit `close`.
    await Promise.race([flushed, delay(FLUSH_TIMEOUT_MS)]);
  }

  #connect(key: string, to: Address): Connection | undefined {
    if (!canConnectTo(to)) return this.#reportLoss(to, 'unreachable');
    if (this.#connections.size >= CONNECTIONS_MAX) return this.#reportLoss(to, 'overflow');
    const connection = new Connection({
      to,
      from: this.address.host,
      keys: this.#keys,
      onClose: (reason, wasAcknowledged) => this.#handleClose(key, to, { reason, wasAcknowledged }),
    });
    this.#connections.set(key, connection);
    return connection;
  }

  #handleClose(key: string, to: Address, { reason, wasAcknowledged }: CloseInfo): void {
    this.#connections.delete(key);
    this.#group.checkPeer?.(to);
    const backoffMs = this.#backoff.reportDelayMs(key, wasAcknowledged, performance.now());
    if (backoffMs === 0) {
      this.#reportLoss(to, reason);
      return;
    }
    // Messages sent to this peer during the backoff are also dropped.
    const endBackoff = () => {
      this.#paused.delete(key);
      this.#reportLoss(to, reason);
    };
    this.#paused.set(key, setTimeout(endBackoff, backoffMs));
  }

  /** Reports a lost connection asynchronously, so that the handler never runs during a send. */
  #reportLoss(to: Address, reason: Loss): undefined {
    queueMicrotask(() => this.#handlers.lost(to, reason));
  }
}

/**
 * Wraps the handlers so that they are not called before `open` completes or after `close` begins.
 * Diagnostics that arise during `open` are delivered after it.
 */
class GatedHandlers implements Handlers {
  isOpen = false;
  #earlyMessages: string[] | undefined = [];
  readonly #handlers: Handlers;

  constructor(handlers: Handlers) {
    this.#handlers = handlers;
  }

  open() {
    this.isOpen = true;
    for (const message of this.#earlyMessages ?? []) setImmediate(() => this.troubled(message));
    this.#earlyMessages = undefined;
  }

  heard(bytes: Uint8Array, origin: Origin) {
    if (this.isOpen) this.#handlers.heard(bytes, origin);
  }

  lost(to: Address, reason: Loss) {
    if (this.isOpen) this.#handlers.lost(to, reason);
  }

  onKeyRejected(host: string) {
    if (this.isOpen) this.#handlers.onKeyRejected?.(host);
  }

  troubled(message: string) {
    if (this.isOpen) this.#handlers.troubled(message);
    else this.#earlyMessages?.push(message);
  }
}

const delay = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms).unref());
