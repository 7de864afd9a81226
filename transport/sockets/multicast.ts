/**
 * Sends to and receives from a UDP multicast group. It tolerates an unplugged cable or a missing
 * interface: it reports the outage once, and rejoins the group when the interface returns.
 *
 * The kernel does not report a lost membership, so the socket tries to join again every second.
 * That call either fails with "already a member", rejoins the group, or fails because the interface
 * is missing. Only Linux reports these cases reliably: Windows uses one error code for the first
 * and the last. Other systems therefore join once for each socket, and poll only the interface.
 */
import type { Socket } from 'node:dgram';
import { messageOf } from '../../protocol/error-message.ts';
import { formatAddresses, hostAddresses, SenderFilter } from '../host-addresses.ts';
import { REJOIN_INTERVAL_MS } from '../limits.ts';
import type { Address } from '../transport.ts';
import { bindUdpSocket, enlargeBuffers, SendQueue } from '../udp-socket.ts';

/** The number of multicast membership checks after which the host's IP addresses are reloaded. */
const POLLS_PER_REFRESH = 10;

export interface MulticastOptions {
  /** The address and port of the multicast group. */
  readonly group: Address;
  /** The address of the interface to send and receive on. */
  readonly interface: string;
  /** The time to live (hop limit) of outgoing datagrams. */
  readonly ttl: number;
  onMessage(bytes: Uint8Array, host: string): void;
  /** Called once when multicast fails and once when it recovers, never during `open` or `send`. */
  onStatusChange(message: string): void;
}

export class Multicast {
  readonly #options: MulticastOptions;
  readonly #senders: SenderFilter;
  #pollCount = 0;
  #hasJoined = false;
  #socket: Socket | undefined;
  /**
   * After the socket has rejoined the multicast group, recovery is reported only when a send
   * succeeds. Otherwise a faulty interface would cause a log message every second.
   */
  #state: 'joined' | 'lost' | 'rejoined' | 'closed' = 'joined';
  #pollTimer: NodeJS.Timeout | undefined;
  readonly #queue = new SendQueue((error) => this.#handleSendResult(error));

  /**
   * Binds the socket and joins the group. Rejects if the port cannot be bound. A missing interface
   * is only reported, because it may appear later.
   */
  static async open(options: MulticastOptions): Promise<Multicast> {
    const multicast = new Multicast(options);
    await multicast.#bind();
    multicast.#pollTimer = setTimeout(() => multicast.#pollMembership(), REJOIN_INTERVAL_MS);
    try {
      multicast.#join();
    } catch (error) {
      setImmediate(() => multicast.#handleFailure(error));
    }
    return multicast;
  }

  private constructor(options: MulticastOptions) {
    this.#options = options;
    this.#senders = new SenderFilter(options.interface);
  }

  /**
   * Sends a datagram on a best-effort basis. Under backpressure, droppable messages are discarded
   * first.
   */
  send(bytes: Uint8Array, isDroppable = false) {
    if (!this.#socket || !this.#queue.hasRoom(isDroppable)) return;
    this.#queue.send(this.#socket, bytes, this.#options.group);
  }

  /** Waits briefly for pending sends, then leaves the group. */
  async close(): Promise<void> {
    this.#state = 'closed';
    clearTimeout(this.#pollTimer);
    await this.#queue.flush();
    this.#unbind();
  }

  #handleSendResult(error: NodeJS.ErrnoException | null) {
    if (error && error.code !== 'ENOBUFS') return this.#handleFailure(error);
    if (this.#state !== 'rejoined') return;
    this.#state = 'joined';
    this.#report('has recovered');
  }

  async #pollMembership() {
    this.#pollCount += 1;
    if (this.#pollCount % POLLS_PER_REFRESH === 0) this.#senders.refresh();
    try {
      if (this.#state === 'lost') await this.#rejoin();
      else this.#join();
    } catch (error) {
      this.#handleFailure(error);
    }
    if (this.#state === 'closed') return this.#unbind();
    this.#pollTimer = setTimeout(() => this.#pollMembership(), REJOIN_INTERVAL_MS);
  }

  async #rejoin() {
    this.#unbind();
    await this.#bind();
    this.#join();
    this.#senders.refresh();
    if (this.#state === 'lost') this.#state = 'rejoined';
  }

  #handleFailure(error: unknown) {
    const previousState = this.#state;
    if (previousState === 'closed') return;
    this.#state = 'lost';
    if (previousState !== 'joined') return;
    this.#report(
      `failed (${this.#describeFailure(error)}); retrying every ${REJOIN_INTERVAL_MS} ms`,
    );
  }

  #describeFailure(error: unknown): string {
    const reason = messageOf(error);
    const localAddresses = hostAddresses();
    const { interface: ownAddress } = this.#options;
    if (
      localAddresses.some(({ address }) => address === ownAddress) ||
      ownAddress.startsWith('127.')
    )
      return reason;
    return (
      `${reason}; no active interface has the address ${ownAddress} (this host has ${formatAddresses(localAddresses)}): ` +
      'check the cable, or restart with --interface if the address has changed'
    );
  }

  #report(status: string) {
    const { group, interface: from, onStatusChange } = this.#options;
    onStatusChange(`multicast to ${group.host}:${group.port} from ${from} ${status}`);
  }

  async #bind() {
    const { group, onMessage } = this.#options;
    const address = { host: bindAddress(group), port: group.port };
    const socket = await bindUdpSocket(address, { isShared: true }).catch((error: Error) => {
      throw new Error(`cannot bind UDP port ${group.port}: ${error.message}`);
    });
    socket.on('error', (error) => this.#handleFailure(error));
    socket.on('message', (bytes, { address }) => {
      if (this.#senders.accepts(address)) onMessage(bytes, address);
    });
    this.#socket = socket;
  }

  /**
   * Joins the multicast group. It is idempotent, so it has no effect if the socket is already a
   * member.
   */
  #join() {
    const socket = this.#socket;
    if (!socket) throw new Error('the multicast socket is not open');
    const { group, interface: from, ttl } = this.#options;
    socket.setMulticastTTL(ttl);
    socket.setMulticastLoopback(true);
    enlargeBuffers(socket);
    try {
      if (process.platform === 'linux' || !this.#hasJoined) socket.addMembership(group.host, from);
      this.#hasJoined = true;
    } catch (error) {
      // EADDRINUSE means that the socket is already a member of the group. Deno reports that as
      // EINVAL, and a missing interface too, which the next call then finds.
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'EADDRINUSE' && !(code === 'EINVAL' && this.#hasJoined)) throw error;
    }
    socket.setMulticastInterface(from);
  }

  #unbind() {
    this.#socket?.close();
    this.#socket = undefined;
    this.#hasJoined = false;
  }
}

/**
 * Returns the address to bind to. A socket bound to the group address receives only that group's
 * datagrams, but Windows cannot bind it, and macOS cannot send from it.
 */
const bindAddress = ({ host }: Address): string =>
  process.platform === 'linux' ? host : '0.0.0.0';
