/**
 * A WebSocket client (RFC 6455) that only sends text, and keeps a process alive only to finish
 * sending. `ws` is not used, because Bun replaces it by a WebSocket that has no `unref`, so that a
 * program would never end. The server must send nothing but a close frame.
 */
import { randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';
// The program's tests may replace the global timers with fake ones.
import { clearInterval, setInterval } from 'node:timers';

/**
 * Unsent data keeps the process alive for 0.8 s. The time is counted in polls, so that a long
 * computation or a breakpoint does not use it up.
 */
const LINGER_POLLS = 16;
const POLL_INTERVAL_MS = 50;
const FINAL_TEXT_FRAME = 0x81;
const MASKED = 0x80;

/** Section 5.2. A client must mask its payload. */
const encodeFrame = (text: string): Buffer => {
  const length = Buffer.byteLength(text);
  const lengthBytes = length < 126 ? 0 : length < 2 ** 16 ? 2 : 8;
  const start = 2 + lengthBytes + 4;
  const frame = Buffer.alloc(start + length);
  frame[0] = FINAL_TEXT_FRAME;
  frame[1] = MASKED | { 0: length, 2: 126, 8: 127 }[lengthBytes];
  if (lengthBytes === 2) frame.writeUInt16BE(length, 2);
  if (lengthBytes === 8) frame.writeBigUInt64BE(BigInt(length), 2);
  const mask = randomBytes(4);
  mask.copy(frame, start - 4);
  frame.write(text, start);
  for (let k = 0; k < length; k += 1)
    frame[start + k] = (frame[start + k] ?? 0) ^ (mask[k % 4] ?? 0);
  return frame;
};

export class SendingWebSocket {
  readonly #socket: Socket;
  #isOpen = false;
  #pollsLeft = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(url: URL, { onOpen, onClose }: { onOpen(): void; onClose(): void }) {
    const host = url.hostname.replace(/^\[|\]$/g, '');
    const socket = connect({ host, port: Number(url.port || 80), noDelay: true }).unref();
    this.#socket = socket;
    socket.write(
      `GET ${url.pathname} HTTP/1.1\r\nHost: ${url.host}\r\n` +
        'Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n' +
        `Sec-WebSocket-Key: ${randomBytes(16).toString('base64')}\r\n\r\n`,
    );
    socket.on('data', (bytes) => {
      if (this.#isOpen || !bytes.toString('latin1').startsWith('HTTP/1.1 101 ')) {
        socket.destroy();
        return;
      }
      this.#isOpen = true;
      onOpen();
    });
    // `close` follows every error.
    socket.on('error', () => {});
    socket.once('close', () => {
      clearInterval(this.#timer);
      onClose();
    });
    this.#linger();
  }

  get bufferedAmount(): number {
    return this.#socket.writableLength;
  }

  /** Writes at once, so that the text arrives even if the process crashes next. */
  send(text: string): void {
    if (!this.#socket.writable) return;
    this.#socket.write(encodeFrame(text));
    if (this.bufferedAmount > 0) this.#linger();
  }

  #linger(): void {
    this.#pollsLeft = LINGER_POLLS;
    this.#timer ??= setInterval(() => {
      this.#pollsLeft -= 1;
      const isPending = this.#socket.connecting || this.bufferedAmount > 0;
      if (this.#pollsLeft > 0 && (isPending || !this.#isOpen)) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
      // A pending write or connection keeps a process alive in spite of `unref`.
      if (isPending) this.#socket.destroy();
    }, POLL_INTERVAL_MS);
  }
}
