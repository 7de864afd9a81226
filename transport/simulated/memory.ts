/**
 * An in-process network for simulations and the web UI. It delays, drops, duplicates and reorders
 * messages and cuts links as configured, and is deterministic for a given seed.
 *
 * It behaves like real sockets, so that simulation results also hold on a real network: a multicast
 * message is a datagram, and a unicast message uses a connection. Both transports pass the same
 * tests. It never reads a clock, and it breaks ties by the order in which hosts were created.
 */
import { assert } from '../../protocol/assert.ts';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import type { Handlers, Port, Transport } from '../transport.ts';
import type { Bandwidth } from './bottleneck.ts';
import {
  type Faults,
  HOSTS_MAX,
  type Host,
  MemoryLinks,
  type MemoryOptions,
  type Protocol,
} from './memory-links.ts';
import { MemoryPort } from './memory-port.ts';

export type { Bandwidth } from './bottleneck.ts';
export type { Faults, MemoryOptions } from './memory-links.ts';

export class MemoryNetwork {
  /**
   * The network conditions. They may be changed at any time, which does not affect messages in
   * flight.
   */
  readonly faults: Faults;
  readonly #links: MemoryLinks;
  readonly #isUnicast: boolean;
  readonly #hosts: Host[] = [];
  readonly #hostsByName = new Map<string, Host>();
  readonly #hostsByAddress = new Map<string, Host>();
  readonly #ports = new Map<Host, MemoryPort>();

  constructor(options: MemoryOptions) {
    this.#links = new MemoryLinks(options);
    this.#isUnicast = options.isUnicast === true;
    this.faults = this.#links.faults;
  }

  /**
   * Returns the transport of the host `name`. A host has at most one open port. After that port
   * closes, a new one can be opened at the same address, as after a restart.
   */
  transport(name: string): Transport {
    const host = this.#getOrCreateHost(name);
    return {
      open: async (handlers) => this.#open(host, handlers),
    };
  }

  /**
   * Simulates a SIGKILL of the node on host `name`: its handlers are not called again, and its
   * peers receive a reset if the host can still reach them. Call `isolate` first to make the peers
   * time out instead.
   */
  crash(name: string): void {
    this.#ports.get(this.#getOrCreateHost(name))?.crash();
  }

  /**
   * Drops all messages from host `from` to host `to` until the link is restored. The opposite
   * direction is not affected.
   */
  cut(from: string, to: string): void {
    this.#links.cut(this.#getOrCreateHost(from), this.#getOrCreateHost(to));
  }

  /**
   * Adds `ms` to the latency from `from` to `to`; 0 removes the additional latency. Asymmetric
   * latency skews clock offset estimates.
   */
  delay(from: string, to: string, ms: number): void {
    this.#links.delay(this.#getOrCreateHost(from), this.#getOrCreateHost(to), ms);
  }

  /**
   * Limits the bandwidth of the access link of host `name`, in each direction. Without `bandwidth`,
   * removes the limit. Messages that are already queued keep their former rate.
   */
  limit(name: string, bandwidth?: Bandwidth): void {
    this.#links.limit(this.#getOrCreateHost(name), bandwidth);
  }

  /**
   * Restores a link that was disconnected with the `cut` method. Any additional latency remains.
   */
  mend(from: string, to: string): void {
    this.#links.restore(this.#getOrCreateHost(from), this.#getOrCreateHost(to));
    this.#notifyRepair();
  }

  /** Drops the datagrams from `from` to `to`, or the connections that it opens, as a firewall does. */
  block(from: string, to: string, protocol: Protocol): void {
    this.#links.block(this.#getOrCreateHost(from), this.#getOrCreateHost(to), protocol);
  }

  /** Like `block` for TCP, but the firewall resets and refuses the connections. */
  reject(from: string, to: string): void {
    this.#links.reject(this.#getOrCreateHost(from), this.#getOrCreateHost(to));
  }

  /** Removes a rule that `block` or `reject` added. */
  unblock(from: string, to: string, protocol: Protocol): void {
    this.#links.unblock(this.#getOrCreateHost(from), this.#getOrCreateHost(to), protocol);
    this.#notifyRepair();
  }

  /** Disconnects the host `name` from all other hosts, including hosts that are added later. */
  isolate(name: string): void {
    const host = this.#getOrCreateHost(name);
    host.side = -1 - host.index;
  }

  /**
   * Partitions the network, so that only hosts in the same group can reach each other. Unlisted
   * hosts form one additional group. Replaces any earlier partition or isolation, but leaves cut
   * links in place.
   */
  partition(groups: readonly (readonly string[])[]): void {
    for (const host of this.#hosts) host.side = 0;
    for (const [index, names] of groups.entries()) {
      for (const name of names) this.#getOrCreateHost(name).side = index + 1;
    }
    this.#notifyRepair();
  }

  /**
   * Removes all injected network faults: disconnected links, added latency, bandwidth limits,
   * isolated hosts and partitions.
   */
  heal(): void {
    this.#links.restoreAll();
    for (const host of this.#hosts) host.side = 0;
    this.#notifyRepair();
  }

  #open(host: Host, handlers: Handlers): Port {
    assert(!this.#ports.has(host), `${host.address.host} already has an open port`);
    const port = new MemoryPort({
      links: this.#links,
      host,
      hosts: this.#hosts,
      handlers,
      isUnicast: this.#isUnicast,
      hostAt: ({ host: address }) => this.#hostsByAddress.get(address),
      onClose: () => {
        this.#ports.delete(host);
        for (const other of this.#ports.values()) other.handlePeerClose(host.address);
      },
    });
    this.#ports.set(host, port);
    return port;
  }

  #notifyRepair() {
    for (const port of this.#ports.values()) port.handleLinkRepair();
  }

  #getOrCreateHost(name: string): Host {
    return this.#hostsByName.get(name) ?? this.#addHost(name);
  }

  #addHost(name: string): Host {
    const index = this.#hosts.length;
    assert(index < HOSTS_MAX, 'too many hosts');
    // Each host runs one node, so the first configured TCP port is always free.
    const address = {
      host: `10.0.${index >> 8}.${index & 255}`,
      port: discoveryDefault.tcpPort,
    };
    const host: Host = {
      index,
      address,
      multicastOrigin: { via: 'all', host: address.host },
      unicastOrigin: { via: 'one', host: address.host },
      side: 0,
      receiver: undefined,
    };
    this.#hosts.push(host);
    this.#hostsByName.set(name, host);
    this.#hostsByAddress.set(address.host, host);
    return host;
  }
}
