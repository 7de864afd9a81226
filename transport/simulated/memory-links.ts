/**
 * Decides whether and when each message of an in-memory network arrives. All of the network's
 * randomness is sampled here, from one seeded generator, and only for faults that are enabled.
 */
import type { Address, Handlers, Origin } from '../transport.ts';
import { type Bandwidth, Bottleneck, type Transmission } from './bottleneck.ts';

/** The conditions of a simulated network. All values except the ratios are in milliseconds. */
export interface Faults {
  latencyMsMin: number;
  latencyMsMax: number;
  /**
   * The fraction of multicast messages that are lost, and of unicast packets that are
   * retransmitted.
   */
  lossRatio: number;
  /** The fraction of multicast messages that are delivered twice. */
  duplicationRatio: number;
  /**
   * The fraction of multicast messages that are delayed by `reorderMs`, so that later messages
   * overtake them.
   */
  reorderRatio: number;
  reorderMs: number;
  /** The delay caused by retransmitting a lost packet. */
  retransmitMs: number;
  /** The acknowledgement timeout after which the sender reports the peer as unreachable. */
  unreachableMs: number;
}

/** The default conditions: a local network with low latency and no loss. */
const noFaults: Readonly<Faults> = Object.freeze({
  latencyMsMin: 0.2,
  latencyMsMax: 1,
  lossRatio: 0,
  duplicationRatio: 0,
  reorderRatio: 0,
  reorderMs: 20,
  retransmitMs: 200,
  unreachableMs: 3000,
});

export interface MemoryOptions {
  /**
   * Returns a random number in the range [0, 1). This is the network's only source of randomness.
   */
  random(): number;
  /**
   * Calls `fn` once after `ms`, never synchronously. Timers with equal deadlines fire in the order
   * in which they were scheduled.
   */
  later(fn: () => void, ms: number): unknown;
  readonly faults?: Partial<Faults>;
  /** If true, a broadcast is copied to each host, as with seed peers. Hellos are not simulated. */
  readonly isUnicast?: boolean;
}

/**
 * The message handler of one open port. A port that is opened later on the same host has a
 * different handler.
 */
export type Receiver = Pick<Handlers, 'heard'>;

/** A host on the simulated network. It can open several ports over time, but only one at a time. */
export interface Host {
  /**
   * The host's index in creation order. It serves as the tie-breaker that keeps the simulation
   * deterministic.
   */
  readonly index: number;
  readonly address: Address;
  /** Preallocated `Origin` objects for the multicast and unicast messages that this host sends. */
  readonly multicastOrigin: Origin;
  readonly unicastOrigin: Origin;
  /**
   * The network partition that the host is in. Two hosts can communicate only if they are in the
   * same partition.
   */
  side: number;
  /** The message handler of the port that is currently open on this host. */
  receiver: Receiver | undefined;
}

export type Protocol = 'tcp' | 'udp';

/** Maximum number of hosts, limited by the size of the simulated address range. */
export const HOSTS_MAX = 65_536;
/** Latencies are quantised to this many values, so that messages can share timers. */
const LATENCY_STEPS = 8;

export class MemoryLinks {
  readonly faults: Faults;
  readonly later: MemoryOptions['later'];
  readonly #random: () => number;
  /** The directed links that are currently disconnected. */
  readonly #cuts = new Set<number>();
  /** The directed links on which a firewall drops one protocol. */
  readonly #blocked = { tcp: new Set<number>(), udp: new Set<number>() };
  /** The blocked links on which the firewall refuses connections instead of dropping packets. */
  readonly #rejecting = new Set<number>();
  /** The additional latency of each directed link, in milliseconds. */
  readonly #delays = new Map<number, number>();
  /** The access links of the hosts whose bandwidth is limited. */
  readonly #narrow = new Map<Host, { readonly up: Bottleneck; readonly down: Bottleneck }>();

  constructor({ random, later, faults }: MemoryOptions) {
    this.#random = random;
    this.later = later;
    this.faults = { ...noFaults, ...faults };
  }

  cut(from: Host, to: Host) {
    this.#cuts.add(linkKey(from, to));
  }

  delay(from: Host, to: Host, ms: number) {
    if (ms > 0) this.#delays.set(linkKey(from, to), ms);
    else this.#delays.delete(linkKey(from, to));
  }

  limit(host: Host, bandwidth: Bandwidth | undefined) {
    if (!bandwidth) this.#narrow.delete(host);
    else {
      const create = () => new Bottleneck(bandwidth, this.later);
      this.#narrow.set(host, { up: create(), down: create() });
    }
  }

  isNarrow(from: Host, to: Host): boolean {
    return this.#narrow.has(from) || this.#narrow.has(to);
  }

  /** Passes a frame or its acknowledgement through the access links of both hosts. */
  transmit(from: Host, to: Host, bytes: number, onPassed: () => void) {
    const frame = { bytes, isDatagram: false };
    this.#pass(from, 'up', frame, () => this.#pass(to, 'down', frame, onPassed));
  }

  #pass(host: Host, direction: 'up' | 'down', transmission: Transmission, onPassed: () => void) {
    const bottleneck = this.#narrow.get(host)?.[direction];
    if (bottleneck) bottleneck.enqueue(transmission, onPassed);
    else onPassed();
  }

  restore(from: Host, to: Host) {
    this.#cuts.delete(linkKey(from, to));
  }

  block(from: Host, to: Host, protocol: Protocol) {
    this.#blocked[protocol].add(linkKey(from, to));
  }

  reject(from: Host, to: Host) {
    this.block(from, to, 'tcp');
    this.#rejecting.add(linkKey(from, to));
  }

  rejects(from: Host, to: Host): boolean {
    return this.#rejecting.has(linkKey(from, to));
  }

  unblock(from: Host, to: Host, protocol: Protocol) {
    if (protocol === 'tcp') this.#rejecting.delete(linkKey(from, to));
    this.#blocked[protocol].delete(linkKey(from, to));
  }

  /** Like `reaches`, for a datagram or for a connection that `from` opens. */
  carries(from: Host, to: Host, protocol: Protocol): boolean {
    return this.reaches(from, to) && !this.#blocked[protocol].has(linkKey(from, to));
  }

  restoreAll() {
    this.#blocked.tcp.clear();
    this.#blocked.udp.clear();
    this.#rejecting.clear();
    this.#cuts.clear();
    this.#delays.clear();
    this.#narrow.clear();
  }

  /**
   * Returns true if a message from `from` can currently reach `to`. A host can always reach itself.
   */
  reaches(from: Host, to: Host): boolean {
    if (from === to) return true;
    if (from.side !== to.side) return false;
    return this.#cuts.size === 0 || !this.#cuts.has(linkKey(from, to));
  }

  /** Returns true with probability `ratio`. */
  chance(ratio: number): boolean {
    return ratio > 0 && this.#random() < ratio;
  }

  /** Samples the latency of one unicast packet. */
  latencyMs(): number {
    return this.#latencyMsOf(this.#sampleLatencyStep());
  }

  /** Returns the additional latency of the link from `from` to `to`. */
  delayMs(from: Host, to: Host | undefined): number {
    return (to && this.#delays.get(linkKey(from, to))) ?? 0;
  }

  /**
   * Sends a datagram to all `hosts` that `from` can currently reach. It is delivered to the ports
   * that are open on arrival. Deliveries are batched by latency, so a message to 500 hosts needs
   * only a few timers.
   */
  multicast(bytes: Uint8Array, from: Host, hosts: readonly Host[]) {
    const datagram = { bytes: bytes.length, isDatagram: true };
    this.#pass(from, 'up', datagram, () => this.#distribute(bytes, from, hosts));
  }

  #distribute(bytes: Uint8Array, from: Host, hosts: readonly Host[]) {
    const { lossRatio, duplicationRatio } = this.faults;
    const batches: (Host[] | undefined)[] = [];
    for (const host of hosts) {
      if (!this.carries(from, host, 'udp') || this.chance(lossRatio)) continue;
      this.#addToBatch(host, batches);
      if (this.chance(duplicationRatio)) this.#addToBatch(host, batches);
    }
    batches.forEach((batch, step) => {
      if (batch) this.#deliver(bytes, from, { batch, afterMs: this.#latencyMsOf(step) });
    });
  }

  #deliver(
    bytes: Uint8Array,
    from: Host,
    { batch, afterMs }: { batch: readonly Host[]; afterMs: number },
  ) {
    const receive = (host: Host) => host.receiver?.heard(bytes, from.multicastOrigin);
    const deliverTo = (host: Host) =>
      host === from || !this.#narrow.has(host)
        ? receive(host)
        : this.#pass(host, 'down', { bytes: bytes.length, isDatagram: true }, () => receive(host));
    const slow = this.#delays.size === 0 ? [] : batch.filter((to) => this.delayMs(from, to) > 0);
    for (const host of slow) this.later(() => deliverTo(host), afterMs + this.delayMs(from, host));
    const rest = slow.length === 0 ? batch : batch.filter((host) => !slow.includes(host));
    if (rest.length > 0) this.later(() => rest.forEach(deliverTo), afterMs);
  }

  /**
   * Chooses a random latency for a destination host, and adds the host to the delivery batch for
   * that latency. To simulate reordering, a host may instead be added to a separate batch that has
   * an additional delay.
   */
  #addToBatch(host: Host, batches: (Host[] | undefined)[]) {
    const isReordered = this.chance(this.faults.reorderRatio);
    const step = this.#sampleLatencyStep() + (isReordered ? LATENCY_STEPS : 0);
    const batch = batches[step];
    if (batch) batch.push(host);
    else batches[step] = [host];
  }

  #sampleLatencyStep(): number {
    const { latencyMsMin, latencyMsMax } = this.faults;
    return latencyMsMax > latencyMsMin ? Math.floor(this.#random() * LATENCY_STEPS) : 0;
  }

  #latencyMsOf(step: number): number {
    const { latencyMsMin, latencyMsMax, reorderMs } = this.faults;
    const fraction = (step % LATENCY_STEPS) / (LATENCY_STEPS - 1);
    const reorderDelayMs = step < LATENCY_STEPS ? 0 : reorderMs;
    return latencyMsMin + (latencyMsMax - latencyMsMin) * fraction + reorderDelayMs;
  }
}

/**
 * Encodes a directed link as a number, because a set of numbers is faster than a set of strings.
 */
const linkKey = (from: Host, to: Host): number => from.index * HOSTS_MAX + to.index;
