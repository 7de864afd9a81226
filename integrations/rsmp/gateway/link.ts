/**
 * The connection of a site to its supervisor, over TCP or TLS. It is made again and again, with longer
 * pauses while nobody is there. A supervisor that does not read is disconnected, and one that sends
 * without end is read only as fast as a site can answer.
 */
import { connect as connectTcp, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { readFrames } from './frames.ts';

/** Unread bytes at which a supervisor is disconnected. */
const UNREAD_BYTES_MAX = 4 * 1024 * 1024;
/** Messages that are read in a tenth of a second; the others wait in their pipe. */
const MESSAGES_MAX = 50;
const PAUSE_MS = 100;
/** The first pause before another attempt; each further one is twice as long. In milliseconds. */
const AGAIN_MS_MIN = 1_000;
/** How long a connection may take. In milliseconds. */
const CONNECT_MS_MAX = 10_000;

export interface LinkOptions {
  readonly host: string;
  readonly port: number;
  readonly tls?: ConnectionOptions;
  /** The longest pause before another attempt. In milliseconds. */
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
    this.#reason = 'the supervisor ended the connection';
    const limit = setTimeout(() => this.close('the supervisor does not answer'), CONNECT_MS_MAX);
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

  /** The supervisor speaks our language: the next break is a new one. */
  succeeded(): void {
    this.#againMs = AGAIN_MS_MIN;
  }

  write(text: string): void {
    const socket = this.#socket;
    if (!socket || socket.destroyed) return;
    socket.write(`${text}\f`);
    if (socket.writableLength > UNREAD_BYTES_MAX) this.close('the supervisor does not read');
  }

  /** Ends this connection, after what was written; another one follows. */
  close(reason: string): void {
    const socket = this.#socket;
    if (!socket || socket.destroyed) return;
    this.#reason = reason;
    socket.end();
    // A supervisor that does not end its side, or does not read, is not waited for.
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
    // Sites that lost one supervisor together do not come back at the same instant.
    const pauseMs = this.#againMs * (0.5 + Math.random() / 2);
    this.#timer = setTimeout(() => this.open(), pauseMs);
    this.#againMs = Math.min(this.#options.againMsMax, 2 * this.#againMs);
  }
}
