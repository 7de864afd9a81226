/**
 * A WebSocket client for Node.js that only sends text, and keeps a process alive only to finish sending.
 *
 * A write that the kernel has not taken keeps a process alive in spite of `unref`, and only closing
 * the connection cancels it. The client therefore keeps its backlog to itself, and writes only as
 * much as the kernel's buffers hold. A pong confirms that the server has read what preceded the ping.
 */
import { connect, type Socket } from 'node:net';
// The program's tests may replace the global timers with fake ones.
import { clearInterval, setInterval } from 'node:timers';
import { WebSocket } from 'ws';

/** Unsent data keeps the process alive for this long. */
export const LINGER_MS = 800;
/** That time is counted in polls, so that a long computation or a breakpoint does not use it up. */
const POLL_INTERVAL_MS = 50;
/** Maximum amount of unconfirmed data. Linux and macOS buffer more on a loopback connection. */
const WINDOW_BYTES = 256 * 1024;

export interface SendingOptions {
  readonly headers: Readonly<Record<string, string>>;
  /** Checks the server's first message. If it passes, `onOpen` follows. Otherwise `onClose` does. */
  accepts(greeting: string): boolean;
  onOpen(): void;
  onClose(): void;
}

export class SendingWebSocket {
  readonly #socket: Socket;
  readonly #webSocket: WebSocket;
  /** The unsent messages. The start of the first one may have been sent as a fragment. */
  readonly #backlog: Buffer[] = [];
  #backlogBytes = 0;
  #unconfirmedBytes = 0;
  /** The amount that the next pong confirms, or 0 if none is expected. */
  #pingedBytes = 0;
  #isOpen = false;
  #pollsLeft = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(url: URL, { headers, accepts, onOpen, onClose }: SendingOptions) {
    const host = url.hostname.replace(/^\[|\]$/g, '');
    this.#socket = connect({ host, port: Number(url.port || 80) }).unref();
    const createConnection = () => this.#socket;
    // A process that crashes sends as much as the kernel takes.
    const onExit = () => this.#flush(Number.POSITIVE_INFINITY);
    this.#webSocket = new WebSocket(url, { createConnection, headers, perMessageDeflate: false })
      .once('message', (data) => {
        if (!accepts(String(data))) return this.#webSocket.terminate();
        this.#isOpen = true;
        process.on('exit', onExit);
        onOpen();
      })
      .on('pong', () => {
        this.#unconfirmedBytes -= this.#pingedBytes;
        this.#pingedBytes = 0;
        this.#flush(WINDOW_BYTES);
      })
      // `close` follows every error.
      .on('error', () => {})
      .once('close', () => {
        clearInterval(this.#timer);
        process.off('exit', onExit);
        onClose();
      });
    this.#linger();
  }

  get bufferedAmount(): number {
    return this.#backlogBytes + this.#socket.writableLength;
  }

  /** Writes at once if the server keeps up, so that the text arrives even if the process hangs next. */
  send(text: string): void {
    if (this.#webSocket.readyState !== WebSocket.OPEN) return;
    const message = Buffer.from(text);
    this.#backlog.push(message);
    this.#backlogBytes += message.length;
    this.#flush(WINDOW_BYTES);
    if (this.bufferedAmount > 0) this.#linger();
  }

  #flush(windowBytes: number): void {
    while (this.#backlog[0] && this.#unconfirmedBytes < windowBytes) {
      const message = this.#backlog[0];
      const fragment = message.subarray(0, windowBytes - this.#unconfirmedBytes);
      const fin = fragment.length === message.length;
      if (fin) this.#backlog.shift();
      else this.#backlog[0] = message.subarray(fragment.length);
      this.#backlogBytes -= fragment.length;
      this.#unconfirmedBytes += fragment.length;
      this.#webSocket.send(fragment, { binary: false, fin });
      if (this.#pingedBytes > 0 || this.#unconfirmedBytes < WINDOW_BYTES / 4) continue;
      this.#pingedBytes = this.#unconfirmedBytes;
      this.#webSocket.ping();
    }
  }

  #linger(): void {
    this.#pollsLeft = LINGER_MS / POLL_INTERVAL_MS;
    this.#timer ??= setInterval(() => {
      this.#pollsLeft -= 1;
      if (this.#pollsLeft > 0 && (this.bufferedAmount > 0 || !this.#isOpen)) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
      if (this.#socket.connecting || this.#socket.writableLength > 0) this.#webSocket.terminate();
    }, POLL_INTERVAL_MS);
  }
}
