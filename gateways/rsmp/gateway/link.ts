/**
 * The TCP or TLS connection from a site to its supervisor. It reconnects indefinitely with
 * exponential backoff. A supervisor that stops reading is disconnected, and incoming messages are
 * rate-limited so that the site can keep up with its responses.
 */
import { connect as connectTcp, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { readFrames } from './frames.ts';

/** Size of the write buffer above which the supervisor is disconnected. */
const UNREAD_BYTES_MAX = 4 * 1024 * 1024;
/** Maximum number of messages read per 100 ms. Further messages stay in the socket buffer. */
const MESSAGES_MAX = 50;
const PAUSE_MS = 100;
/** Initial reconnect delay. The delay doubles after each failed attempt. */
const MIN_RECONNECT_DELAY_MS = 1_000;
/** Timeout for establishing a connection. */
const CONNECT_TIMEOUT_MS = 10_000;

export interface LinkOptions {
  readonly host: string;
  readonly port: number;
  readonly tls?: ConnectionOptions;
  /** Maximum reconnect delay. */
  readonly maxReconnectDelayMs: number;
  readonly onOpen: () => void;
  readonly onClose: (reason: string) => void;
  readonly onMessage: (text: string) => void;
}

export class Link {
  readonly #options: LinkOptions;
  #socket: Socket | undefined;
  #timer: NodeJS.Timeout | undefined;
  #reconnectDelayMs = MIN_RECONNECT_DELAY_MS;
  #reason = '';
  #isStopped = false;

  constructor(options: LinkOptions) {
    this.#options = options;
  }

  open(): void {
    const { host, port, tls, onOpen, onMessage } = this.#options;
    const socket = tls ? connectTls({ host, port, ...tls }) : connectTcp({ host, port });
    this.#socket = socket;
    this.#reason = 'the supervisor closed the connection';
    const connectTimer = setTimeout(
      () => this.close('timed out connecting to the supervisor'),
      CONNECT_TIMEOUT_MS,
    );
    socket.setNoDelay(true);
    socket.setKeepAlive(true, 30_000);
    socket.on(tls ? 'secureConnect' : 'connect', () => {
      clearTimeout(connectTimer);
      onOpen();
    });
    socket.on('error', ({ message }) => {
      this.#reason = message;
    });
    readFrames(socket, onMessage, { maxMessages: MESSAGES_MAX, intervalMs: PAUSE_MS });
    socket.on('close', () => {
      clearTimeout(connectTimer);
      this.#scheduleReconnect();
    });
  }

  /** Resets the reconnect delay. Call this after a successful RSMP handshake. */
  resetBackoff(): void {
    this.#reconnectDelayMs = MIN_RECONNECT_DELAY_MS;
  }

  write(text: string): void {
    const socket = this.#socket;
    if (!socket || socket.destroyed) return;
    socket.write(`${text}\f`);
    if (socket.writableLength > UNREAD_BYTES_MAX)
      this.close('the supervisor is not reading messages');
  }

  /** Flushes pending writes and closes the current connection. The link then reconnects. */
  close(reason: string): void {
    const socket = this.#socket;
    if (!socket || socket.destroyed) return;
    this.#reason = reason;
    socket.end();
    // Force the socket closed if the supervisor does not close its end or has stopped reading.
    setTimeout(() => socket.destroy(), PAUSE_MS);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#socket?.destroy();
  }

  #scheduleReconnect(): void {
    if (this.#isStopped) return;
    this.#options.onClose(this.#reason);
    // Add jitter, so that sites that lost the same supervisor do not all reconnect at once.
    const delayMs = this.#reconnectDelayMs * (0.5 + Math.random() / 2);
    this.#timer = setTimeout(() => this.open(), delayMs);
    this.#reconnectDelayMs = Math.min(
      this.#options.maxReconnectDelayMs,
      2 * this.#reconnectDelayMs,
    );
  }
}
