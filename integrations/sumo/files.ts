/**
 * Opens SUMO files of unknown origin. Their length is limited, also after decompression.
 *
 * Like SUMO, it recognises a compressed file by its content and not by its name, and decodes it as
 * its XML declaration says.
 */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { pipeline } from 'node:stream';
import { createUnzip } from 'node:zlib';
import { EncodingError, InputDecoder } from '../../protocol/input-text.ts';
import { SumoError } from './error.ts';

/** A configuration names a few files and options. */
export const CONFIG_BYTES_MAX = 1024 * 1024;
/** In characters of decompressed text; a large city has some hundred million. */
const NETWORK_CHARACTERS_MAX = 4 * 1024 ** 3;

/** Throws `SumoError` when the file is too long, and errors of the file system. */
export const configText = async (file: string): Promise<string> => {
  const { size } = await stat(file);
  if (size > CONFIG_BYTES_MAX) {
    throw new SumoError(
      `it has ${size} bytes; no configuration is longer than ${CONFIG_BYTES_MAX}`,
    );
  }
  let text = '';
  for await (const piece of pieces(file, CONFIG_BYTES_MAX)) text += piece;
  return text;
};

/**
 * The text of a network in pieces, decompressed if necessary. Throws `SumoError` when it is too
 * long.
 */
export const networkText = (
  file: string,
  charactersMax = NETWORK_CHARACTERS_MAX,
): AsyncIterable<string> => pieces(file, charactersMax);

/**
 * Whether one of these ASCII texts may be in a file. This takes a small part of the time that
 * parsing takes.
 */
export const hasAnyOf = async (file: string, texts: readonly string[]): Promise<boolean> => {
  const overlap = Math.max(...texts.map(({ length }) => length)) - 1;
  let end = Buffer.alloc(0);
  for await (const bytes of plainBytes(file)) {
    const piece = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    // ASCII has no zero: the file is in UTF-16, or not text at all.
    if (end.length === 0 && piece.subarray(0, 4).includes(0)) return true;
    const seam = Buffer.concat([end, piece.subarray(0, overlap)]);
    if (texts.some((text) => piece.includes(text) || seam.includes(text))) return true;
    end = Buffer.from(piece.subarray(-overlap));
  }
  return false;
};

async function* pieces(file: string, charactersMax: number): AsyncGenerator<string> {
  const decoder = new InputDecoder();
  let length = 0;
  try {
    for await (const bytes of plainBytes(file)) {
      const text = decoder.write(bytes);
      length += text.length;
      if (length > charactersMax) {
        throw new SumoError(`it has more than ${charactersMax} characters, and is read no further`);
      }
      yield text;
    }
    yield decoder.end();
  } catch (error) {
    throw error instanceof EncodingError ? new SumoError(error.message) : error;
  }
}

/** The content of a file, decompressed if it is compressed by gzip or zlib. */
async function* plainBytes(file: string): AsyncGenerator<Uint8Array> {
  const stream = createReadStream(file);
  try {
    yield* plain(stream[Symbol.asyncIterator]());
  } finally {
    // Some callers read no more than the beginning.
    stream.destroy();
  }
}

async function* plain(stored: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  const { value: head, done } = await stored.next();
  if (done) return;
  const whole = async function* () {
    yield head;
    yield* { [Symbol.asyncIterator]: () => stored };
  };
  // The reader of the last stream receives all errors.
  if (isCompressed(head)) yield* pipeline(whole, createUnzip(), () => {});
  else yield* whole();
}

/** XML begins with neither of these (RFC 1950 and 1952). */
const isCompressed = ([first, second = 0]: Uint8Array): boolean =>
  (first === 0x1f && second === 0x8b) || (first === 0x78 && (0x7800 + second) % 31 === 0);
