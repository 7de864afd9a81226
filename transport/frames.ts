/**
 * Splits a byte stream into newline-delimited frames. Each message is a single line of JSON, so a
 * program in any language can read and write the stream.
 */
import { assert } from '../protocol/assert.ts';
import { DATAGRAM_BYTES_MAX, FRAME_BYTES_MAX } from './transport.ts';

export const NEWLINE = 0x0a;

/** Asserts that `bytes` fits in a multicast datagram on every transport. */
export const assertDatagram = (bytes: Uint8Array): void =>
  assert(bytes.length <= DATAGRAM_BYTES_MAX, `a datagram of ${bytes.length} bytes is too long`);

/** Asserts that `bytes` is a valid unicast frame on every transport. */
export const assertFrame = (bytes: Uint8Array): void => {
  assert(bytes.length <= FRAME_BYTES_MAX, `a frame of ${bytes.length} bytes is too long`);
  assert(
    !bytes.includes(NEWLINE),
    'a frame must not contain a newline, which is the frame delimiter',
  );
};

/** Returns a copy of the frame with the newline delimiter appended. */
export const encodeFrame = (bytes: Uint8Array): Uint8Array => {
  // The buffer is uninitialised, but every byte is overwritten below.
  const line = Buffer.allocUnsafe(bytes.length + 1);
  line.set(bytes);
  line[bytes.length] = NEWLINE;
  return line;
};

/** Reassembles the frames of one stream from its chunks. */
export class FrameReader {
  /** The chunks of an incomplete frame whose newline has not arrived yet. */
  #parts: Uint8Array[] = [];
  #partsBytes = 0;

  /**
   * Calls `onFrame` for every frame that `chunk` completes. Returns false if a frame exceeds
   * `FRAME_BYTES_MAX`, after which the stream is unusable.
   */
  read(chunk: Uint8Array, onFrame: (frame: Uint8Array) => void): boolean {
    let start = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      if (this.#partsBytes + end - start > FRAME_BYTES_MAX) return false;
      onFrame(this.#assemble(chunk.subarray(start, end)));
      start = end + 1;
    }
    if (start < chunk.length) {
      this.#parts.push(chunk.subarray(start));
      this.#partsBytes += chunk.length - start;
    }
    return this.#partsBytes <= FRAME_BYTES_MAX;
  }

  #assemble(last: Uint8Array): Uint8Array {
    if (this.#partsBytes === 0) return last;
    const frame = new Uint8Array(this.#partsBytes + last.length);
    let offset = 0;
    for (const part of this.#parts) {
      frame.set(part, offset);
      offset += part.length;
    }
    frame.set(last, offset);
    this.#parts = [];
    this.#partsBytes = 0;
    return frame;
  }
}
