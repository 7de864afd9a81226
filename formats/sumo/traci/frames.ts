/**
 * Frames TraCI messages: splits the stream from SUMO into messages, and joins commands into
 * messages. A message starts with a four-byte length, which includes the length field itself,
 * followed by its commands. The stream may arrive in chunks of any size.
 */
import { TraciError } from './error.ts';

const HEADER_BYTES = 4;
/**
 * Maximum size of a TraCI message. A simulation step with 100,000 subscribed vehicles needs only a
 * tenth of this size, so a larger length field means that the stream is out of sync.
 */
export const MESSAGE_BYTES_MAX = 256 * 1024 * 1024;

/** Encodes commands as one length-prefixed message. */
export const encodeMessage = (blocks: readonly Uint8Array[]): Uint8Array => {
  const length = blocks.reduce((sum, block) => sum + block.length, HEADER_BYTES);
  if (length > MESSAGE_BYTES_MAX) {
    throw new TraciError(
      'tooLong',
      `a message with ${blocks.length} commands and ${length} bytes exceeds the size limit`,
    );
  }
  const message = new Uint8Array(length);
  new DataView(message.buffer).setInt32(0, length);
  let offset = HEADER_BYTES;
  for (const block of blocks) {
    message.set(block, offset);
    offset += block.length;
  }
  return message;
};

/** Reassembles messages from the chunks of one stream. */
export class MessageReader {
  readonly #bytesMax: number;
  #header = new Uint8Array(HEADER_BYTES);
  #headerBytes = 0;
  #parts: Uint8Array[] = [];
  /** Number of bytes still missing from the current message's body. */
  #missingBytes = 0;

  constructor(bytesMax = MESSAGE_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Calls `deliver` with each message that `chunk` completes, without its length header. Throws
   * `TraciError` on an invalid length, after which the stream is unusable.
   */
  read(chunk: Uint8Array, deliver: (message: Uint8Array) => void): void {
    let rest = chunk;
    while (rest.length > 0) {
      rest = this.#headerBytes < HEADER_BYTES ? this.#readHeader(rest) : this.#readBody(rest);
      if (this.#headerBytes < HEADER_BYTES || this.#missingBytes > 0) continue;
      const message = concatBytes(this.#parts);
      this.#headerBytes = 0;
      this.#parts = [];
      deliver(message);
    }
  }

  #readHeader(chunk: Uint8Array): Uint8Array {
    const taken = Math.min(HEADER_BYTES - this.#headerBytes, chunk.length);
    this.#header.set(chunk.subarray(0, taken), this.#headerBytes);
    this.#headerBytes += taken;
    if (this.#headerBytes === HEADER_BYTES) {
      const length = new DataView(this.#header.buffer).getInt32(0);
      if (length < HEADER_BYTES)
        throw new TraciError('malformed', `invalid message length of ${length} bytes`);
      if (length > this.#bytesMax)
        throw new TraciError('tooLong', `a message of ${length} bytes exceeds the size limit`);
      this.#missingBytes = length - HEADER_BYTES;
    }
    return chunk.subarray(taken);
  }

  #readBody(chunk: Uint8Array): Uint8Array {
    const part = chunk.subarray(0, this.#missingBytes);
    this.#parts.push(part);
    this.#missingBytes -= part.length;
    return chunk.subarray(part.length);
  }
}

const concatBytes = (parts: readonly Uint8Array[]): Uint8Array => {
  const [first] = parts;
  if (parts.length === 1 && first) return first;
  const result = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    result.set(part, offset);
    offset += part.length;
  }
  return result;
};
