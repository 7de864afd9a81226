/**
 * Replaces the multicast group on networks without multicast: a broadcast is sent as one UDP
 * datagram to each active peer (`peer-exchange.ts`). Broadcasts therefore stay unordered and
 * best-effort, and the machines cannot tell the two kinds of group apart.
 *
 * Several processes may run on one host, and unicast sockets cannot share a port. Each process
 * therefore has a UDP port of its own, normally with the number of its TCP port. In addition, one
 * process per host binds the discovery port, to which the hellos for a seed are sent. The other
 * processes keep trying to bind it, so the host remains a seed while any of them runs.
 *
 * A holder sends its introductions ahead of each probe, because the peer may not know its key. They
 * also precede the reply to a valid hello from an unproven address, but only in proportion to the
 * bytes received from that address, so that replayed hellos cannot be used for amplification.
 * Within the same limit, the hello of a revoked key is answered with the revocation.
 */
import type { RemoteInfo, Socket } from 'node:dgram';
import { isLoopbackAddress } from '../host-addresses.ts';
import { PORT_TRIES_MAX } from '../limits.ts';
import { type ThrottledLog, throttleLog } from '../log-throttle.ts';
import {
  type Address,
  formatAddress,
  type RecipientFilter,
  type SharedKeys,
} from '../transport.ts';
import { bindUdpSocket, enlargeBuffers, SendQueue } from '../udp-socket.ts';
import { PEERS_MAX, PeerExchange, TICK_MS } from './peer-exchange.ts';
import {
  decodeHello,
  encodeHello,
  type HelloFault,
  isHello,
  readClaimedKeyId,
} from './peer-hello.ts';
import { type Seed, SeedResolver } from './seed-peers.ts';
import { VerificationBudget } from './verification-budget.ts';

/**
 * Maximum time that `open` waits for a seed's peer list, and then for the listed peers. Without
 * this wait, the first broadcasts of a process would reach nobody.
 */
const PEER_LIST_TIMEOUT_MS = 2_000;
const LISTED_PEERS_TIMEOUT_MS = 700;

/**
 * Bytes of introductions that are returned for each byte received. With the hello itself, a reply
 * stays near the factor of three that QUIC allows before an address is proven (RFC 9000, section 8).
 */
const AMPLIFICATION_MAX = 2;
/** Maximum number of addresses whose bytes are counted. */
const CREDITS_MAX = 4 * PEERS_MAX;

/** A process that has been sent the introductions in a reply gets no copy for this time. */
const INTRODUCTION_PAUSE_MS = 1_500;

/** A key counts as rejected only after this time, because its grant may arrive after a hello. */
const KEY_REJECTION_MS = 3_000;

const FAULT_TEXTS: Readonly<Record<HelloFault, string>> = {
  malformed: 'its hello is malformed',
  'missing MAC': 'it has no key, but this district uses keys (--key-file)',
  'unexpected MAC': 'it uses a key, but no key is configured here (--key-file)',
  'wrong key': 'it has another key or belongs to another district, or its key is revoked',
  'rate limit': 'too many unverified hellos are arriving',
};

export interface UnicastGroupOptions {
  /** The address of the TCP listener. Its port is also the first UDP port to try. */
  readonly firstAddress: Address;
  /** The UDP port at which a host is contacted as a seed. */
  readonly discoveryPort: number;
  readonly seeds: readonly Seed[];
  /** If set, addresses are learned only from hellos that are authenticated with these keys. */
  readonly keys: SharedKeys | undefined;
  /** Returns when the process at a TCP address last acknowledged a frame, by `performance.now`. */
  readAcknowledgedAtMs?(tcpAddress: Address): number | undefined;
  onMessage(bytes: Uint8Array, host: string): void;
  onStatusChange(message: string): void;
  /** Called for each hello of an address whose key has been rejected for `KEY_REJECTION_MS`. */
  onKeyRejected?(host: string): void;
}

export class UnicastGroup {
  readonly #options: UnicastGroupOptions;
  readonly #socket: Socket;
  readonly #address: Address;
  readonly #queue = new SendQueue();
  readonly #budget = new VerificationBudget();
  /** The bytes of introductions and hellos that each address has sent since its last answer. */
  readonly #credits = new Map<string, number>();
  /** The last reply with introductions to each address, and the token of the hello that it answered. */
  readonly #replies = new Map<string, { readonly token: string; readonly atMs: number }>();
  /** Since when the key of each address has been rejected. */
  readonly #rejectedSinceMs = new Map<string, number>();
  readonly #exchange: PeerExchange;
  readonly #resolver: SeedResolver;
  readonly #log: ThrottledLog;
  readonly #timer: NodeJS.Timeout;
  readonly #unsubscribe: (() => void) | undefined;
  #discoverySocket: Socket | undefined;
  #isClosed = false;
  #onHello = () => {};

  /**
   * Binds the sockets and waits briefly for the first peers. Rejects if no port can be bound.
   * Unreachable seeds are not an error, because they may start later.
   */
  static async open(options: UnicastGroupOptions): Promise<UnicastGroup> {
    const group = new UnicastGroup(options, await bindFirstFreePort(options.firstAddress));
    await group.#tick();
    const exchange = group.#exchange;
    await group.#waitUntil(() => exchange.hasPeerList, PEER_LIST_TIMEOUT_MS);
    await group.#waitUntil(() => !exchange.hasPendingPeers, LISTED_PEERS_TIMEOUT_MS);
    return group;
  }

  private constructor(options: UnicastGroupOptions, socket: Socket) {
    const { firstAddress, discoveryPort, seeds, keys, onStatusChange } = options;
    this.#options = options;
    this.#socket = socket;
    this.#address = { host: firstAddress.host, port: socket.address().port };
    this.#log = throttleLog(onStatusChange);
    this.#exchange = new PeerExchange({
      address: this.#address,
      tcpPort: firstAddress.port,
      now: () => performance.now(),
      send: (to, hello) => {
        if (this.#isReachable(to)) this.#queue.send(socket, encodeHello(hello, keys), to);
      },
      introduce: (to, cause, token) => this.#introduce(to, cause, token),
      readAcknowledgedAtMs: (to) => options.readAcknowledgedAtMs?.(to),
      onFull: ({ host }) =>
        this.#log('full', `ignored the peer ${host}: the limit of ${PEERS_MAX} peers is reached`),
    });
    this.#resolver = new SeedResolver({
      seeds,
      defaultPort: discoveryPort,
      onChange: () => {
        if (!this.#isClosed) this.#exchange.contactSeeds(this.#selectSeeds());
      },
      report: onStatusChange,
    });
    enlargeBuffers(socket);
    this.#listen(socket);
    this.#timer = setInterval(() => void this.#tick(), TICK_MS);
    // A peer whose key has been revoked cannot respond, and then receives no more broadcasts.
    this.#unsubscribe = keys?.holders?.onChange(() => this.#exchange.checkPeers(() => true));
  }

  /** Sends a datagram to the active peers, on a best-effort basis. */
  send(bytes: Uint8Array, isDroppable = false, isRecipient?: RecipientFilter): void {
    for (const to of this.#exchange.selectRecipients(isRecipient)) {
      if (this.#queue.hasRoom(isDroppable)) this.#queue.send(this.#socket, bytes, to);
    }
  }

  checkPeer(tcpAddress: Address): void {
    this.#exchange.checkPeers(
      ({ address }) => formatAddress(address) === formatAddress(tcpAddress),
    );
  }

  /** Notifies the peers, waits briefly for pending sends, and closes the sockets. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.#unsubscribe?.();
    this.#discoverySocket?.close();
    this.#exchange.leave();
    await this.#queue.flush();
    this.#socket.close();
  }

  async #tick(): Promise<void> {
    await this.#bindDiscoveryPort();
    if (this.#isClosed) return;
    this.#budget.reset();
    this.#resolver.refresh(performance.now(), { hasPeers: this.#exchange.active.length > 0 });
    this.#exchange.tick(this.#selectSeeds());
  }

  async #bindDiscoveryPort(): Promise<void> {
    const { discoveryPort: port } = this.#options;
    if (this.#discoverySocket || port === this.#address.port) return;
    // Failure is normal: another process on this host has the port.
    const socket = await bindUdpSocket({ host: this.#address.host, port }).catch(() => undefined);
    if (socket && this.#isClosed) socket.close();
    else if (socket) this.#discoverySocket = this.#listen(socket);
  }

  /** Returns the seeds that are worth a hello: other processes on this host, and hosts without a peer. */
  #selectSeeds(): Address[] {
    const { host: ownHost } = this.#address;
    const ownPorts = [this.#address.port, this.#discoverySocket && this.#options.discoveryPort];
    const isOwn = ({ host, port }: Address) => host === ownHost && ownPorts.includes(port);
    const isConnected = ({ host, port }: Address) =>
      this.#exchange.active.some(
        (peer) =>
          peer.host === host &&
          (peer.port === port || (port === this.#options.discoveryPort && host !== ownHost)),
      );
    // `localhost`, and on Debian the host's own name, resolve to a loopback address.
    const toInterface = (seed: Address) =>
      isLoopbackAddress(seed.host) && !isLoopbackAddress(ownHost)
        ? { ...seed, host: ownHost }
        : seed;
    return this.#resolver
      .addresses()
      .map(toInterface)
      .filter((seed) => !isOwn(seed) && !isConnected(seed));
  }

  /** A process on loopback and a process on a network never exchange datagrams. */
  #isReachable({ host }: Address): boolean {
    return isLoopbackAddress(host) === isLoopbackAddress(this.#address.host);
  }

  #introduce(to: Address, cause: 'probe' | 'reply', token?: string): void {
    const [key, nowMs] = [formatAddress(to), performance.now()];
    const reply = this.#replies.get(key);
    const isInFlight = reply !== undefined && nowMs - reply.atMs < INTRODUCTION_PAUSE_MS;
    if (isInFlight && (token ?? reply.token) === reply.token) return;
    const isSent = this.#sendRecords(this.#options.keys?.holders?.introductions() ?? [], to, cause);
    if (!isSent || token === undefined) return;
    if (this.#replies.size >= CREDITS_MAX) this.#replies.clear();
    this.#replies.set(key, { token, atMs: nowMs });
  }

  /** Returns false if the datagrams are withheld. */
  #sendRecords(datagrams: readonly Uint8Array[], to: Address, cause: 'probe' | 'reply'): boolean {
    if (cause === 'reply') {
      const key = formatAddress(to);
      const size = datagrams.reduce((sum, { length }) => sum + length, 0);
      if (size > AMPLIFICATION_MAX * (this.#credits.get(key) ?? 0)) return false;
      this.#credits.delete(key);
    }
    if (!this.#isReachable(to)) return false;
    for (const bytes of datagrams) this.#queue.send(this.#socket, bytes, to);
    return true;
  }

  /** A revoked holder is no peer, so the notices that nodes broadcast do not reach it. */
  #notifyIfRevoked(hello: Buffer, source: Address): void {
    const keyId = readClaimedKeyId(hello);
    if (keyId === undefined || !this.#budget.take(source.host)) return;
    const notices = this.#options.keys?.holders?.revocationNotices?.(keyId) ?? [];
    if (notices.length === 0) return;
    this.#credit(source, hello);
    this.#sendRecords(notices, source, 'reply');
  }

  #credit(from: Address, { length }: Uint8Array): void {
    if (this.#credits.size >= CREDITS_MAX) this.#credits.clear();
    const key = formatAddress(from);
    this.#credits.set(key, (this.#credits.get(key) ?? 0) + length);
  }

  #recordRejection(from: Address): void {
    if (this.#rejectedSinceMs.size >= CREDITS_MAX) this.#rejectedSinceMs.clear();
    const [key, nowMs] = [formatAddress(from), performance.now()];
    const sinceMs = this.#rejectedSinceMs.getOrInsert(key, nowMs);
    if (nowMs - sinceMs >= KEY_REJECTION_MS) this.#options.onKeyRejected?.(from.host);
  }

  #listen(socket: Socket): Socket {
    return socket
      .on('message', (bytes, source) => this.#receive(bytes, source))
      .on('error', (error) => this.#log('socket', `UDP socket error: ${error.message}`));
  }

  #receive(bytes: Buffer, { address: host, port }: RemoteInfo): void {
    const source = { host, port };
    if (this.#isClosed || !this.#isReachable(source)) return;
    const { keys, onMessage } = this.#options;
    if (keys?.holders?.isIntroduction(bytes) && this.#budget.take(host)) {
      keys.holders.learn(bytes);
      this.#credit(source, bytes);
    }
    if (!isHello(bytes)) {
      onMessage(bytes, host);
      return;
    }
    // A flood from a forged address must not use up the budget of the peer at that address.
    const hello = decodeHello(
      bytes,
      keys,
      (unverified) => this.#exchange.hasEchoed(unverified, source) || this.#budget.take(host),
    );
    if (typeof hello === 'string') {
      this.#log(hello, `ignored the peer ${host}: ${FAULT_TEXTS[hello]}`);
      if (hello === 'wrong key') this.#notifyIfRevoked(bytes, source);
      if (hello !== 'malformed' && hello !== 'rate limit') this.#recordRejection(source);
    } else if (hello.from !== formatAddress(source)) {
      this.#log(
        'translated',
        `ignored the peer ${hello.from}: its datagrams arrive from ${formatAddress(source)}; ` +
          'peers must reach each other without address translation (NAT)',
      );
    } else {
      if (!this.#exchange.hasEchoed(hello, source)) this.#credit(source, bytes);
      this.#rejectedSinceMs.delete(hello.from);
      this.#exchange.receive(hello, source);
      this.#onHello();
    }
  }

  async #waitUntil(condition: () => boolean, timeoutMs: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      timer = setTimeout(resolve, timeoutMs);
      this.#onHello = () => {
        if (condition()) resolve();
      };
      this.#onHello();
    });
    clearTimeout(timer);
    this.#onHello = () => {};
  }
}

const bindFirstFreePort = async ({ host, port: firstPort }: Address): Promise<Socket> => {
  const lastPort = Math.min(firstPort + PORT_TRIES_MAX - 1, 65_535);
  for (let port = firstPort; port <= lastPort; port += 1) {
    try {
      return await bindUdpSocket({ host, port });
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== 'EADDRINUSE') throw new Error(`cannot bind UDP port ${port}: ${message}`);
    }
  }
  throw new Error(`all UDP ports from ${firstPort} to ${lastPort} on ${host} are in use`);
};
