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
const AGAIN_MS_MIN = 1_000;
/** Timeout for establishing a connection. */
const CONNECT_MS_MAX = 10_000;

export interface LinkOptions {
  readonly host: string;
  readonly port: number;
  readonly tls?: ConnectionOptions;
  /** Maximum reconnect delay. */
  readonly againMsMax: number;
  readonly opened: () => void;
  readonly closed: (reason: string) => void;
  readonly heard: (text: string) => void;
}

export class Link {
  readonly #options: LinkOptions;
  #socket: Socket | undefined;
  #timer: NodeJS.Timeout | undefined;
  #againMs = AGAIN_MS_MIN;
  #reason = '';
  #isEnded = false;

  constructor(options: LinkOptions) {
    this.#options = options;
  }

  open(): void {
    const { host, port, tls, opened, heard } = this.#options;
    const socket = tls ? connectTls({ host, port, ...tls }) : connectTcp({ host, port });
    this.#socket = socket;
    this.#reason = 'the supervisor closed the connection';
    const limit = setTimeout(
      () => this.close('timed out connecting to the supervisor'),
      CONNECT_MS_MAX,
    );
    socket.setNoDelay(true);
    socket.setKeepAlive(true, 30_000);
    socket.on(tls ? 'secureConnect' : 'connect', () => {
      clearTimeout(limit);
      opened();
    });
    socket.on('error', ({ message }) => {
      this.#reason = message;
    });
    readFrames(socket, heard, { most: MESSAGES_MAX, everyMs: PAUSE_MS });
    socket.on('close', () => {
      clearTimeout(limit);
      this.#again();
    });
  }

  /** Resets the reconnect delay. Call this after a successful RSMP handshake. */
  succeeded(): void {
    this.#againMs = AGAIN_MS_MIN;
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

  end(): void {
    this.#isEnded = true;
    clearTimeout(this.#timer);
    this.#socket?.destroy();
  }

  #again(): void {
    if (this.#isEnded) return;
    this.#options.closed(this.#reason);
    // Add jitter, so that sites that lost the same supervisor do not all reconnect at once.
    const pauseMs = this.#againMs * (0.5 + Math.random() / 2);
    this.#timer = setTimeout(() => this.open(), pauseMs);
    this.#againMs = Math.min(this.#options.againMsMax, 2 * this.#againMs);
  }
}
