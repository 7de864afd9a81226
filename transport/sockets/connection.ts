/**
 * Sends frames to one peer over one TCP connection. The connection is closed at the first sign that
 * frames are not arriving, and the next frame opens a new one. Frames that may have been lost are
 * not retransmitted, because the peer could then receive them twice.
 *
 * The peer acknowledges every frame with a newline, and a frame that is not acknowledged in time
 * closes the connection. TCP alone is not sufficient: with an unplugged cable it accepts data for
 * many minutes, and its retransmission backoff delays recovery after the cable is reconnected.
 */
import { connect, isIP, type Socket } from 'node:net';
import { encodeFrame } from '../frames.ts';
import {
  ACK_TIMEOUT_MS,
  CONNECT_TIMEOUT_MS,
  computeTransferMs,
  DROPPABLE_QUEUE_BYTES_MAX,
  HANDSHAKE_TIMEOUT_MS,
  KEEP_ALIVE_MS,
  QUEUE_BYTES_MAX,
} from '../limits.ts';
import type { Address, Loss, SharedKeys } from '../transport.ts';
import { authenticatePeer, type PeerCheck, wrapInTls } from './tls.ts';

export interface ConnectionOptions {
  readonly to: Address;
  /** The local IP address to connect from. */
  readonly from: string;
  /**
   * Keys for TLS. If set, the connection is encrypted, and a peer without a valid key can
   * neither read nor acknowledge frames.
   */
  readonly keys: SharedKeys | undefined;
  /**
   * Called once when the connection fails or closes, possibly during `send`. Frames sent afterwards
   * are not delivered.
   */
  onClose(reason: Loss, wasAcknowledged: boolean): void;
}

export class Connection {
  /**
   * The socket that frames are written to. If keys are configured, it is a TLS socket that wraps
   * `#raw`.
   */
  readonly #socket: Socket;
  readonly #raw: Socket;
  /** Undefined until the connection is established and the peer has authenticated. */
  #isPeerValid: PeerCheck | undefined;
  #isFinishing = false;
  readonly #onClose: (reason: Loss, wasAcknowledged: boolean) => void;
  /** The lengths of the frames that have been sent but not yet acknowledged, oldest first. */
  readonly #frameLengths: number[] = [];
  #timeout: NodeJS.Timeout | undefined;
  #acknowledgedAtMs: number | undefined;
  #isCorked = false;
  #isClosed = false;

  constructor({ to, from, keys, onClose }: ConnectionOptions) {
    this.#onClose = onClose;
    this.#raw = connect({
      ...to,
      localAddress: from,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_MS,
    });
    this.#raw.on('error', ({ code }: NodeJS.ErrnoException) =>
      this.#fail(classifySocketError(code)),
    );
    // The TLS handshake takes another round trip, so it has a timeout of its own.
    this.#raw.on('connect', () => this.#restartTimeout(HANDSHAKE_TIMEOUT_MS));
    if (keys === undefined) {
      this.#socket = this.#raw.on('connect', () => this.#start(() => true));
    } else {
      const socket = wrapInTls(this.#raw, keys);
      this.#socket = socket.on('secureConnect', () => this.#start(authenticatePeer(socket, keys)));
    }
    // TLS would send the queued frames to any peer that completes the handshake.
    this.#socket.cork();
    this.#socket
      .on('data', (acks) => this.#handleAcks(acks.length))
      .on('error', ({ code }: NodeJS.ErrnoException) => this.#fail(classifySocketError(code)))
      .on('end', () => this.#fail('reset'))
      .on('close', () => this.#fail('reset'));
    this.#restartTimeout(CONNECT_TIMEOUT_MS);
  }

  /** Queues a frame for sending. The socket's write buffer serves as the queue. */
  send(bytes: Uint8Array, isDroppable = false) {
    const socket = this.#socket;
    if (isDroppable && socket.writableLength + bytes.length >= DROPPABLE_QUEUE_BYTES_MAX) return;
    if (socket.writableLength + bytes.length >= QUEUE_BYTES_MAX) return this.#fail('overflow');
    this.#cork();
    socket.write(encodeFrame(bytes));
    if (this.#frameLengths.push(bytes.length) === 1 && this.#isPeerValid) this.#awaitAck();
  }

  /** When the peer last acknowledged a frame, by `performance.now`. */
  get acknowledgedAtMs(): number | undefined {
    return this.#acknowledgedAtMs;
  }

  get unacknowledged(): number {
    return this.#frameLengths.length;
  }

  /**
   * Flushes the queued frames and closes the connection. Resolves when the peer has read all of
   * them.
   */
  async finish(): Promise<void> {
    if (this.#isClosed) return;
    await new Promise<void>((resolve) => {
      this.#socket.once('close', () => resolve());
      this.#isFinishing = true;
      // `end` uncorks the socket, so it must wait for the peer's authentication.
      if (this.#isPeerValid) this.#socket.end();
    });
  }

  /** Closes the connection if the peer's key has been revoked or disabled. */
  checkPeer(): void {
    if (this.#isPeerValid?.() === false) this.#fail('reset');
  }

  /** Aborts the connection and discards the queued frames. */
  abort() {
    this.#isClosed = true;
    clearTimeout(this.#timeout);
    // Send a TCP reset instead of closing gracefully. Otherwise the kernel would keep trying to
    // deliver the old data in parallel with a newer connection. After `end`, libuv may refuse a reset
    // with EINVAL. Node.js then never closes the socket, and the process hangs when it exits.
    if (!this.#socket.writableEnded) this.#raw.resetAndDestroy();
    this.#socket.destroy();
  }

  /** Releases the queued frames, unless the peer has failed to authenticate. */
  #start(isPeerValid: PeerCheck | undefined) {
    // The TLS layer still uses the TCP socket during the handshake's callback, so the reset waits.
    if (!isPeerValid) return void setImmediate(() => this.#fail('unreachable'));
    this.#isPeerValid = isPeerValid;
    this.#awaitAck();
    this.#socket.uncork();
    if (this.#isFinishing) this.#socket.end();
  }

  /**
   * Corks the socket, so that the frames written in one event loop iteration are sent in one
   * packet.
   */
  #cork() {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#socket.cork();
    setImmediate(() => {
      this.#isCorked = false;
      this.#socket.uncork();
    });
  }

  #handleAcks(count: number) {
    if (!this.#isPeerValid) return;
    this.#acknowledgedAtMs = performance.now();
    this.#frameLengths.splice(0, count);
    if (this.unacknowledged > 0) this.#awaitAck();
    else clearTimeout(this.#timeout);
  }

  #awaitAck() {
    this.#restartTimeout(ACK_TIMEOUT_MS + computeTransferMs(this.#frameLengths[0] ?? 0));
  }

  /**
   * Restarts the timeout after which the peer is reported as unreachable. On expiry, pending input
   * is read before the peer is reported, because the delay may have been caused by a pause of this
   * process.
   */
  #restartTimeout(ms: number) {
    clearTimeout(this.#timeout);
    const timer = setTimeout(() => {
      setImmediate(() => {
        if (this.#timeout === timer && this.unacknowledged > 0) this.#fail('unreachable');
      });
    }, ms);
    this.#timeout = timer;
  }

  #fail(reason: Loss) {
    if (this.#isClosed) return;
    this.abort();
    this.#onClose(reason, this.#acknowledgedAtMs !== undefined);
  }
}

/**
 * Returns true if the address is a valid IP address and port. Addresses announced by unknown peers
 * are untrusted input.
 */
export const canConnectTo = ({ host, port }: Address): boolean =>
  isIP(host) !== 0 && Number.isInteger(port) && port > 0 && port <= 65_535;

const classifySocketError = (code: string | undefined): Loss => {
  if (code === 'ECONNREFUSED') return 'refused';
  return code === 'ECONNRESET' || code === 'EPIPE' ? 'reset' : 'unreachable';
};
