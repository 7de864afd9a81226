/**
 * Reads and writes the primitives of TraCI messages: big-endian numbers, and length-prefixed
 * strings and string lists (https://sumo.dlr.de/docs/TraCI/Protocol.html). Input may be malformed,
 * so every length is checked against the remaining bytes before memory is allocated. Only
 * `TraciError` is thrown.
 */
import { TraciError } from './error.ts';

const decoder = new TextDecoder();
const encoder = new TextEncoder();
/** Maximum length of a command that uses the one-byte length field. */
const SHORT_BYTES_MAX = 255;

export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #offset = 0;
  /** The command and variable that are being parsed, for error messages. */
  command = '';
  variable = '';

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get offset(): number {
    return this.#offset;
  }

  get remaining(): number {
    return this.#bytes.length - this.#offset;
  }

  /** Throws a `TraciError` for a malformed response, with the current offset. */
  fail(message: string, offset = this.#offset): never {
    throw new TraciError('malformed', message, {
      ...(this.command !== '' && { command: this.command }),
      ...(this.variable !== '' && { variable: this.variable }),
      offset,
    });
  }

  unsignedByte(): number {
    return this.#view.getUint8(this.#advance(1));
  }

  signedByte(): number {
    return this.#view.getInt8(this.#advance(1));
  }

  integer(): number {
    return this.#view.getInt32(this.#advance(4));
  }

  double(): number {
    return this.#view.getFloat64(this.#advance(8));
  }

  /**
   * Reads an item count and checks that this many items of at least `bytesMin` bytes fit in the
   * message.
   */
  count(bytesMin: number): number {
    const start = this.#offset;
    const count = this.integer();
    if (count < 0 || count * bytesMin > this.remaining) {
      this.fail(
        `${count} items of at least ${bytesMin} bytes do not fit in the remaining ${this.remaining} bytes`,
        start,
      );
    }
    return count;
  }

  text(): string {
    const length = this.count(1);
    const start = this.#advance(length);
    let text = '';
    for (let k = start; k < start + length; k++) {
      const byte = this.#bytes[k] ?? 0;
      if (byte >= 0x80) return decoder.decode(this.#bytes.subarray(start, start + length));
      text += String.fromCharCode(byte);
    }
    return text;
  }

  texts(): string[] {
    const texts: string[] = [];
    for (let remaining = this.count(4); remaining > 0; remaining--) texts.push(this.text());
    return texts;
  }

  /**
   * Reads one length-prefixed command or response. Throws unless `read` consumes exactly its
   * length.
   */
  block<T>(read: (code: number) => T): T {
    const start = this.#offset;
    const shortLength = this.unsignedByte();
    const length = shortLength === 0 ? this.integer() : shortLength;
    const end = start + length;
    if (length <= this.#offset - start || end > this.#bytes.length) {
      this.fail(`invalid length ${length}`, start);
    }
    const value = read(this.unsignedByte());
    if (this.#offset !== end) {
      this.fail(`read ${this.#offset - start} bytes of a response of ${length} bytes`, start);
    }
    return value;
  }

  /**
   * Returns the code of the next block without consuming it, or undefined at the end of the
   * message.
   */
  nextCode(): number | undefined {
    const isLong = this.#bytes[this.#offset] === 0;
    return this.#bytes[this.#offset + (isLong ? 5 : 1)];
  }

  #advance(count: number): number {
    const start = this.#offset;
    if (count > this.remaining)
      this.fail(`unexpected end of message; expected ${count} ${count === 1 ? 'byte' : 'bytes'}`);
    this.#offset = start + count;
    return start;
  }
}

export class ByteWriter {
  readonly #bytes: number[] = [];

  unsignedByte(value: number): this {
    this.#bytes.push(value & 0xff);
    return this;
  }

  integer(value: number): this {
    this.#bytes.push((value >>> 24) & 0xff, (value >>> 16) & 0xff, (value >>> 8) & 0xff);
    return this.unsignedByte(value);
  }

  double(value: number): this {
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setFloat64(0, value);
    this.#bytes.push(...bytes);
    return this;
  }

  text(value: string): this {
    const bytes = encoder.encode(value);
    this.integer(bytes.length);
    for (const byte of bytes) this.#bytes.push(byte);
    return this;
  }

  /** Returns the written bytes as one command, prefixed with its length and code. */
  block(code: number): Uint8Array {
    const content = [code, ...this.#bytes];
    if (content.length + 1 <= SHORT_BYTES_MAX) {
      return Uint8Array.from([content.length + 1, ...content]);
    }
    const { bytes } = new ByteWriter().unsignedByte(0).integer(content.length + 5);
    return Uint8Array.from([...bytes, ...content]);
  }

  get bytes(): Uint8Array {
    return Uint8Array.from(this.#bytes);
  }
}
