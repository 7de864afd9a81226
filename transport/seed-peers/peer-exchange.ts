/**
 * Maintains the addresses to which a process copies its broadcasts on a network without multicast.
 * Every process takes part, whether it is a node, a gateway or a command, so any of them can serve
 * as a seed. The exchange knows nothing about node ids, clusters or failure detection; it replaces
 * only the membership of a multicast group. It has no sockets and no timers.
 *
 * **Activation.** A peer becomes active when its hello echoes the token that was sent to its
 * address. Tokens are computed from a secret, like SYN cookies (RFC 4987, section 3.6), so an
 * unverified sender costs no memory and receives no broadcasts.
 *
 * **Gossip.** Each hello carries a checksum of the sender's active peers. While two checksums
 * differ, the hellos also list those peers. A listed address receives hellos, but no broadcasts
 * until it has been activated. Once the peers know each other, the seeds are no longer needed.
 *
 * **At rest.** Two peers exchange hellos ever more rarely while their checksums are equal, by one
 * Trickle timer for each pair. Silence therefore proves nothing, and a peer times out only after it
 * has been asked for a hello. It is asked when the timer is due, when another peer's list lacks it,
 * and when the caller has a reason (`checkPeers`).
 *
 * **One-way links.** Missing hellos show only that datagrams from the peer are lost. If broadcasts to
 * it ended too, the fault would spread to the direction that works, and alarms would name both. So a
 * known address is also active while it acknowledges TCP frames, which proves it as an echo does.
 *
 * **Lost peers.** A peer that leaves or times out is still probed, so that a partition heals and a
 * restarted node is found even if every seed is down. It is probed for a multiple of the time for
 * which it was active: days for a node, and minutes for a command.
 *
 * Rejected alternatives: learning addresses from the membership view, which omits observers and
 * other clusters; and relaying broadcasts through the seeds, which would be single points of
 * failure.
 */
import { createHash, createHmac, randomBytes } from 'node:crypto';
import {
  advanceTrickle,
  suppressTrickle,
  TRICKLE_START,
  type TrickleTimer,
} from '../../protocol/trickle.ts';
import { type Address, formatAddress, type RecipientFilter } from '../transport.ts';
import { HELLO_PEERS_MAX, type Hello, parseAddress } from './peer-hello.ts';

/** Maximum number of known addresses. When the limit is reached, inactive ones are evicted. */
export const PEERS_MAX = 256;
/** The interval at which `tick` must be called. */
export const TICK_MS = 500;
/** How long a peer counts as new. Frequent hellos in this period repair a lost peer list. */
const NEW_PEER_MS = 2_000;
/** Interval between hellos to a new peer. It exceeds the round trip of a slow link. */
const NEW_PEER_INTERVAL_MS = 1_000;
/** The round of the Trickle timers, and so the shortest interval between routine hellos. */
const HELLO_INTERVAL_MS = 5_000;
/** The interval between routine hellos grows to 320 s. */
const DOUBLINGS_MAX = 6;
/** Interval between hellos to a seed, and to a peer that is inactive or overdue. */
const PROBE_INTERVAL_MS = 2_000;
/** Time without an expected hello after which a peer no longer receives broadcasts. */
export const PEER_TIMEOUT_MS = 20_000;
/** An inactive peer is retained for this multiple of its active time, within the two limits. */
const RETENTION_FACTOR = 50;
const RETENTION_MS_MIN = 60_000;
const RETENTION_MS_MAX = 7 * 86_400_000;
const TOKEN_CHARS = 11;

export interface PeerExchangeOptions {
  readonly address: Address;
  /** Defaults to the port of `address`. */
  readonly tcpPort?: number;
  /** Returns the time on a monotonic clock. */
  now(): number;
  send(to: Address, hello: Hello): void;
  /**
   * Called before an address that may not know this process's key is probed or answered. The `token`
   * of the answered hello identifies the process at that address.
   */
  introduce?(to: Address, cause: 'probe' | 'reply', token?: string): void;
  /** Returns when the process at a TCP address last acknowledged a frame, on the clock of `now`. */
  readAcknowledgedAtMs?(tcpAddress: Address): number | undefined;
  /** Called when a peer is ignored because `PEERS_MAX` peers are active. */
  onFull(peer: Address): void;
}

interface Peer {
  readonly address: Address;
  /** `listed`: only known from another peer's list. `lost`: has left or timed out. */
  state: 'listed' | 'active' | 'lost';
  /** The token and the checksum in the peer's last hello. */
  token: string;
  checksum: string;
  /** With the host, it is the address by which the layers above know the peer. */
  tcpPort: number;
  /** Incremented when the peer leaves, so that its earlier hellos cannot be replayed. */
  generation: number;
  /** When the peer was added or last activated. */
  newAtMs: number;
  receivedAtMs: number;
  sentAtMs: number;
  trickle: TrickleTimer;
  roundAtMs: number;
  /** Since when a hello of the peer has been awaited. */
  askedAtMs: number | undefined;
  /** True if the peer awaits a hello. The next tick sends it, which limits the effect of replays. */
  isAsking: boolean;
  /** The total time for which the peer has been active. */
  activeMs: number;
}

export class PeerExchange {
  readonly #options: PeerExchangeOptions;
  readonly #ownKey: string;
  readonly #secret = randomBytes(16);
  readonly #peers = new Map<string, Peer>();
  #active: readonly Address[] = [];
  #checksum = '';
  #hasPeerList = false;
  #seedsSentAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: PeerExchangeOptions) {
    this.#options = options;
    this.#ownKey = formatAddress(options.address);
    this.#updateActive();
  }

  /** The addresses that receive broadcasts. */
  get active(): readonly Address[] {
    return this.#active;
  }

  /** True once an active peer has listed its peers, or has shown that it knows the same ones. */
  get hasPeerList(): boolean {
    return this.#hasPeerList;
  }

  /** True if a listed address has not responded yet. */
  get hasPendingPeers(): boolean {
    return [...this.#peers.values()].some(({ state }) => state === 'listed');
  }

  /** Returns the active peers that pass a filter. */
  selectRecipients(isRecipient?: RecipientFilter): readonly Address[] {
    return isRecipient
      ? this.#filterActive(isRecipient).map(({ address }) => address)
      : this.#active;
  }

  /** Asks the active peers that pass a filter for a hello. Those that do not respond become lost. */
  checkPeers(isInDoubt: RecipientFilter): void {
    for (const peer of this.#filterActive(isInDoubt)) peer.askedAtMs ??= this.#options.now();
  }

  /** Expires peers, and sends the hellos that are due to peers and to the given seeds. */
  tick(seeds: readonly Address[]): void {
    const nowMs = this.#options.now();
    for (const [key, peer] of this.#peers) {
      if (peer.state === 'active') {
        if (hasTimedOut(peer, nowMs) && !this.#respondsOverTcp(peer, nowMs))
          this.#setState(peer, 'lost');
      } else if (this.#respondsOverTcp(peer, nowMs)) {
        peer.askedAtMs ??= nowMs;
        this.#setState(peer, 'active');
      }
      if (hasElapsed(peer.roundAtMs, HELLO_INTERVAL_MS, nowMs)) endRound(peer, nowMs);
      const isExpired = nowMs - peer.receivedAtMs > computeRetentionMs(peer);
      if (peer.state !== 'active' && isExpired) this.#peers.delete(key);
      else if (isHelloDue(peer, nowMs, this.#checksum)) this.#sendHello(peer);
    }
    const isSeedDue = this.#active.length === 0 || nowMs - this.#seedsSentAtMs >= PROBE_INTERVAL_MS;
    if (isSeedDue) this.contactSeeds(seeds);
  }

  contactSeeds(seeds: readonly Address[]): void {
    this.#seedsSentAtMs = this.#options.now();
    for (const seed of seeds) {
      this.#options.introduce?.(seed, 'probe');
      this.#options.send(seed, this.#buildHello(seed, ''));
    }
  }

  /** Returns true if the sender of a hello has shown that it receives at the address `from`. */
  hasEchoed(hello: Hello, from: Address): boolean {
    return hello.echo === this.#computeToken(from);
  }

  /** Handles a hello. The caller has authenticated it, and checked that it was sent from `from`. */
  receive(hello: Hello, from: Address): void {
    if (hello.from === this.#ownKey) return;
    if (!this.hasEchoed(hello, from)) {
      if (hello.leaving) return;
      this.#options.introduce?.(from, 'reply', hello.token);
      this.#options.send(from, this.#buildHello(from, hello.token));
      return;
    }
    const peer = this.#findOrAdd(from);
    if (!peer) return;
    const nowMs = this.#options.now();
    if (peer.state === 'active') peer.activeMs += nowMs - peer.receivedAtMs;
    peer.receivedAtMs = nowMs;
    if (hello.leaving) {
      peer.generation += 1;
      this.#setState(peer, 'lost');
      return;
    }
    const isNew = peer.state !== 'active' || peer.token !== hello.token;
    peer.token = hello.token;
    peer.checksum = hello.checksum;
    peer.tcpPort = hello.tcpPort ?? from.port;
    peer.askedAtMs = undefined;
    peer.isAsking ||= hello.asks === true;
    if (isNew) {
      peer.newAtMs = nowMs;
      this.#setState(peer, 'active');
      this.#sendHello(peer);
    }
    const isConsistent = hello.checksum === this.#checksum;
    peer.trickle = isConsistent && !isNew ? suppressTrickle(peer.trickle) : TRICKLE_START;
    if (hello.peers || isConsistent) this.#hasPeerList = true;
    for (const listed of hello.peers ?? []) this.#probeListed(listed, nowMs);
    if (hello.peers && !isConsistent) this.#checkUnlisted([hello.from, ...hello.peers], peer);
  }

  /** Notifies the active peers that this process is closing. */
  leave(): void {
    for (const { address, state, token } of this.#peers.values()) {
      if (state !== 'active') continue;
      this.#options.send(address, { ...this.#buildHello(address, token), leaving: true });
    }
  }

  #filterActive(filter: RecipientFilter): Peer[] {
    return [...this.#peers.values()].filter(
      ({ state, address: { host }, tcpPort: port }) =>
        state === 'active' && filter({ address: { host, port } }),
    );
  }

  /** True if the peer has acknowledged a frame lately, and well after its last hello. */
  #respondsOverTcp({ address: { host }, tcpPort, receivedAtMs }: Peer, nowMs: number): boolean {
    const atMs = this.#options.readAcknowledgedAtMs?.({ host, port: tcpPort });
    if (atMs === undefined || nowMs - atMs > PEER_TIMEOUT_MS) return false;
    // A later process may have the same TCP port, but another UDP port.
    const isSuccessor = (other: Peer) =>
      other.address.host === host && other.tcpPort === tcpPort && other.receivedAtMs > receivedAtMs;
    return atMs - receivedAtMs > HELLO_INTERVAL_MS && ![...this.#peers.values()].some(isSuccessor);
  }

  /** The list of a new peer is still incomplete, so it is no evidence against anybody. */
  #checkUnlisted(listed: readonly string[], { newAtMs }: Peer): void {
    const nowMs = this.#options.now();
    if (!hasElapsed(newAtMs, HELLO_INTERVAL_MS, nowMs)) return;
    for (const [key, peer] of this.#peers) {
      const isSilent = hasElapsed(peer.receivedAtMs, HELLO_INTERVAL_MS, nowMs);
      if (isSilent && !listed.includes(key)) peer.askedAtMs ??= nowMs;
    }
  }

  #probeListed(key: string, nowMs: number): void {
    const address = key === this.#ownKey ? undefined : parseAddress(key);
    const peer = address && this.#findOrAdd(address);
    if (peer && peer.state !== 'active' && nowMs - peer.sentAtMs >= NEW_PEER_INTERVAL_MS)
      this.#sendHello(peer);
  }

  #findOrAdd(address: Address): Peer | undefined {
    const key = formatAddress(address);
    const known = this.#peers.get(key);
    if (known) return known;
    if (this.#peers.size >= PEERS_MAX && !this.#evict()) {
      this.#options.onFull(address);
      return undefined;
    }
    const nowMs = this.#options.now();
    const peer: Peer = {
      address,
      state: 'listed',
      token: '',
      checksum: '',
      tcpPort: address.port,
      generation: 0,
      newAtMs: nowMs,
      receivedAtMs: nowMs,
      sentAtMs: Number.NEGATIVE_INFINITY,
      trickle: TRICKLE_START,
      roundAtMs: nowMs,
      askedAtMs: undefined,
      isAsking: false,
      activeMs: 0,
    };
    this.#peers.set(key, peer);
    return peer;
  }

  /** Removes the inactive peer that would expire first. Returns false if all peers are active. */
  #evict(): boolean {
    const expiryOf = (peer: Peer) => peer.receivedAtMs + computeRetentionMs(peer);
    const [first] = [...this.#peers.values()]
      .filter(({ state }) => state !== 'active')
      .sort((a, b) => expiryOf(a) - expiryOf(b));
    return first !== undefined && this.#peers.delete(formatAddress(first.address));
  }

  #setState(peer: Peer, state: Peer['state']): void {
    peer.state = state;
    this.#updateActive();
  }

  #updateActive(): void {
    const active = [...this.#peers.values()].filter(({ state }) => state === 'active');
    this.#active = active.map(({ address }) => address);
    const keys = [this.#ownKey, ...this.#active.map(formatAddress)].sort();
    this.#checksum = createHash('sha256').update(keys.join()).digest('base64url').slice(0, 8);
  }

  #sendHello(peer: Peer): void {
    const { address } = peer;
    const { now, send } = this.#options;
    peer.sentAtMs = now();
    peer.roundAtMs = peer.sentAtMs;
    peer.isAsking = false;
    if (peer.state !== 'active') this.#options.introduce?.(address, 'probe');
    const asks = peer.state !== 'active' || peer.askedAtMs !== undefined;
    const hello: Hello = { ...this.#buildHello(address, peer.token), ...(asks && { asks }) };
    if (peer.state !== 'active' || peer.checksum === this.#checksum) {
      send(address, hello);
      return;
    }
    const keys = this.#active.map(formatAddress);
    for (let start = 0; start < keys.length; start += HELLO_PEERS_MAX) {
      send(address, { ...hello, peers: keys.slice(start, start + HELLO_PEERS_MAX) });
    }
  }

  #buildHello(to: Address, echo: string): Hello {
    const { address, tcpPort = address.port } = this.#options;
    return {
      from: this.#ownKey,
      token: this.#computeToken(to),
      echo,
      checksum: this.#checksum,
      quiet: true,
      ...(tcpPort !== address.port && { tcpPort }),
    };
  }

  #computeToken(address: Address): string {
    const key = formatAddress(address);
    const generation = this.#peers.get(key)?.generation ?? 0;
    const mac = createHmac('sha256', this.#secret).update(`${key} ${generation}`);
    return mac.digest('base64url').slice(0, TOKEN_CHARS);
  }
}

const computeRetentionMs = ({ activeMs }: Peer): number =>
  Math.min(Math.max(activeMs * RETENTION_FACTOR, RETENTION_MS_MIN), RETENTION_MS_MAX);

/** Rounds to the nearest tick, because timers are never exact. */
const hasElapsed = (sinceMs: number, durationMs: number, nowMs: number): boolean =>
  nowMs - sinceMs + TICK_MS / 2 >= durationMs;

const hasTimedOut = ({ askedAtMs }: Peer, nowMs: number): boolean =>
  askedAtMs !== undefined && nowMs - askedAtMs > PEER_TIMEOUT_MS;

const endRound = (peer: Peer, nowMs: number): void => {
  const { timer, isDue } = advanceTrickle(peer.trickle, DOUBLINGS_MAX);
  peer.trickle = timer;
  peer.roundAtMs = nowMs;
  if (isDue) peer.askedAtMs ??= nowMs;
};

const isHelloDue = (peer: Peer, nowMs: number, checksum: string): boolean =>
  peer.isAsking || hasElapsed(peer.sentAtMs, computeIntervalMs(peer, nowMs, checksum), nowMs);

const computeIntervalMs = (peer: Peer, nowMs: number, checksum: string): number => {
  const { state, newAtMs, askedAtMs } = peer;
  if (nowMs - newAtMs < NEW_PEER_MS && peer.checksum !== checksum) return NEW_PEER_INTERVAL_MS;
  return state === 'active' && askedAtMs === undefined
    ? Number.POSITIVE_INFINITY
    : PROBE_INTERVAL_MS;
};
