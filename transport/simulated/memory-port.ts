/**
 * A node's port on an in-memory network. It sends datagrams through the simulated links and frames
 * through simulated connections.
 */
import { assertDatagram, assertFrame } from '../frames.ts';
import { CONNECTIONS_MAX } from '../limits.ts';
import type { Address, Handlers, Loss, Port, RecipientFilter } from '../transport.ts';
import { MemoryConnection } from './memory-connection.ts';
import type { Host, MemoryLinks } from './memory-links.ts';

export interface MemoryPortOptions {
  readonly links: MemoryLinks;
  readonly host: Host;
  /** All hosts of the network, including this one. The list grows as hosts are added. */
  readonly hosts: readonly Host[];
  readonly handlers: Handlers;
  readonly isUnicast: boolean;
  hostAt(address: Address): Host | undefined;
  /** Called once, when the port closes or crashes. */
  onClose(): void;
}

export class MemoryPort implements Port {
  readonly address: Address;
  readonly isUnicast: boolean;
  readonly #options: MemoryPortOptions;
  readonly #connections = new Map<string, MemoryConnection>();
  #isOpen = true;

  constructor(options: MemoryPortOptions) {
    this.#options = options;
    this.address = options.host.address;
    this.isUnicast = options.isUnicast;
    const { handlers } = options;
    options.host.receiver = { heard: (bytes, origin) => handlers.heard(bytes, origin) };
  }

  sendAll(bytes: Uint8Array, _isDroppable?: boolean, isRecipient?: RecipientFilter) {
    assertDatagram(bytes);
    const { links, host, hosts } = this.#options;
    if (!this.#isOpen) return;
    if (!this.isUnicast) return links.multicast(bytes, host, hosts);
    // Each copy passes the sender's access link.
    for (const to of hosts)
      if (to !== host && (isRecipient?.(to) ?? true)) links.multicast(bytes, host, [to]);
  }

  sendOne(to: Address, bytes: Uint8Array, isDroppable = false) {
    assertFrame(bytes);
    if (!this.#isOpen) return;
    const key = keyOf(to);
    const connection = this.#connections.get(key) ?? this.#connect(key, to);
    connection?.send(bytes, isDroppable);
  }

  countUnacknowledged(to: Address): number {
    return this.#connections.get(keyOf(to))?.unacknowledged ?? 0;
  }

  /** Closes the port. Messages that are already in flight are still delivered. */
  async close(): Promise<void> {
    this.#markClosed();
  }

  /** Closes the port as if its process had been killed. */
  crash() {
    const connections = [...this.#connections.values()];
    this.#markClosed();
    for (const connection of connections) connection.handleSenderCrash();
  }

  /** Notifies the connection to `address` that the remote port has closed. */
  handlePeerClose(address: Address) {
    this.#connections.get(keyOf(address))?.handlePeerClose();
  }

  /** Notifies all connections that a link in the network has been repaired. */
  handleLinkRepair() {
    for (const connection of this.#connections.values()) connection.handleLinkRepair();
  }

  #markClosed() {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#options.host.receiver = undefined;
    this.#options.onClose();
  }

  #connect(key: string, to: Address): MemoryConnection | undefined {
    if (this.#connections.size >= CONNECTIONS_MAX) return this.#reportLoss(to, 'overflow');
    const { links, host, hostAt } = this.#options;
    const connection = new MemoryConnection({
      links,
      from: host,
      to,
      peer: hostAt(to),
      onClose: (reason) => {
        this.#connections.delete(key);
        this.#reportLoss(to, reason);
      },
    });
    this.#connections.set(key, connection);
    return connection;
  }

  /** Reports a lost connection asynchronously, so that the handler never runs during a send. */
  #reportLoss(to: Address, reason: Loss): undefined {
    const { links, handlers } = this.#options;
    links.later(() => {
      if (this.#isOpen) handlers.lost(to, reason);
    }, 0);
  }
}

const keyOf = ({ host, port }: Address): string => `${host}:${port}`;
