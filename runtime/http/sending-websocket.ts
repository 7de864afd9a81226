/**
 * A WebSocket client (RFC 6455) that only sends text, and keeps a process alive only to finish
 * sending. `ws` is not used, because Bun replaces it by a WebSocket that has no `unref`, so that a
 * program would never end. The server must send one short greeting, and then nothing but a close frame.
 */
import { createHash, randomBytes } from 'node:crypto';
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
/** Section 1.3. */
const ACCEPT_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
const RESPONSE_BYTES_MAX = 8_192;
const HEAD_END = '\r\n\r\n';

/** Section 4.1. */
const isValidHandshake = (head: string, key: string): boolean => {
  const accept = createHash('sha1')
    .update(key + ACCEPT_GUID)
    .digest('base64');
  return (
    head.startsWith('HTTP/1.1 101 ') &&
    /^upgrade:\s*websocket\s*$/im.test(head) &&
    /^connection:.*\bupgrade\b/im.test(head) &&
    /^sec-websocket-accept:\s*(\S+)/im.exec(head)?.[1] === accept
  );
};

/** Checks what the server has sent so far: its handshake, and then the frame of the greeting. */
const checkResponse = (
  received: string,
  { key, greeting }: { readonly key: string; readonly greeting: string },
): 'valid' | 'incomplete' | 'invalid' => {
  const headLength = received.indexOf(HEAD_END);
  if (headLength < 0) return received.length < RESPONSE_BYTES_MAX ? 'incomplete' : 'invalid';
  const expected = String.fromCharCode(FINAL_TEXT_FRAME, greeting.length) + greeting;
  const frame = received.slice(headLength + HEAD_END.length);
  if (!isValidHandshake(received.slice(0, headLength), key) || !expected.startsWith(frame))
    return 'invalid';
  return frame === expected ? 'valid' : 'incomplete';
};

interface Options {
  /** The server's first message, of at most 125 ASCII characters. `onOpen` follows it. */
  readonly greeting: string;
  onOpen(): void;
  onClose(): void;
}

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

  constructor(url: URL, { greeting, onOpen, onClose }: Options) {
    const host = url.hostname.replace(/^\[|\]$/g, '');
    const socket = connect({ host, port: Number(url.port || 80), noDelay: true }).unref();
    this.#socket = socket;
    const key = randomBytes(16).toString('base64');
    socket.write(
      `GET ${url.pathname} HTTP/1.1\r\nHost: ${url.host}\r\n` +
        'Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n' +
        `Sec-WebSocket-Key: ${key}\r\n\r\n`,
    );
    let received = '';
    socket.on('data', (bytes) => {
      received += bytes.toString('latin1');
      const response = checkResponse(received, { key, greeting });
      if (response === 'invalid') socket.destroy();
      if (response !== 'valid') return;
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
