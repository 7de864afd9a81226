/**
 * Streams large text files from untrusted sources. Compression is detected by content rather than
 * by file name, and the length limit applies after decompression.
 */

import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createUnzip } from 'node:zlib';
import { detectCompression } from '../../protocol/compression.ts';
import {
  decodeHead,
  describeUndecodable,
  EncodingError,
  InputDecoder,
} from '../../protocol/input-text.ts';

/**
 * Thrown when a file is too long or cannot be decoded. The message is printed after the file name.
 */
export class TextFileError extends Error {
  override readonly name = 'TextFileError';
}

/** Yields the decoded text of a file in chunks. Throws `TextFileError` and file system errors. */
export async function* streamText(file: string, charactersMax: number): AsyncGenerator<string> {
  const decoder = new InputDecoder();
  let length = 0;
  try {
    for await (const bytes of streamBytes(file)) {
      const text = decoder.write(bytes);
      length += text.length;
      if (length > charactersMax) {
        throw new TextFileError(`the file exceeds the limit of ${charactersMax} characters`);
      }
      yield text;
    }
    yield decoder.end();
  } catch (error) {
    throw error instanceof EncodingError ? new TextFileError(error.message) : error;
  }
}

/** Reads the start of a text file, which is enough to detect its format. Throws `TextFileError`. */
export const readFirstChunk = async (file: string): Promise<string> => {
  for await (const head of streamBytes(file)) {
    const problem = describeUndecodable(head);
    if (problem !== undefined) throw new TextFileError(problem);
    return decodeHead(head);
  }
  return '';
};

/** Yields the content of a file, decompressed if it is in gzip or zlib format. */
export async function* streamBytes(file: string): AsyncGenerator<Uint8Array> {
  const stream = createReadStream(file);
  try {
    yield* decompress(stream[Symbol.asyncIterator]());
  } finally {
    // Close the stream explicitly, because the caller may stop iterating before the end of the
    // file.
    stream.destroy();
    // Windows cannot remove the directory of an open file. Elsewhere, an idle pipe would block this.
    if (process.platform === 'win32' && !stream.closed)
      await new Promise<void>((resolve) => stream.once('close', resolve));
  }
}

/** Real files expand up to about 30 times, and repeated bytes a thousand times. */
export const EXPANSION_MAX = 250;
/** Up to this size, a file may expand without limit. */
export const FREE_EXPANSION_BYTES = 8 * 1024 ** 2;

/** The size of the chunks of a plain file. Each costs a round trip to another thread. */
const CHUNK_BYTES = 64 * 1024;

/** Refuses a small file that would otherwise take minutes to reach the length limit. */
async function* unzip(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const unzipper = createUnzip({ chunkSize: CHUNK_BYTES });
  let length = 0;
  // The callback can ignore errors, because they are also thrown when the output is read.
  for await (const bytes of pipeline(chunks, unzipper, () => {})) {
    length += bytes.length;
    if (length > Math.max(FREE_EXPANSION_BYTES, EXPANSION_MAX * unzipper.bytesWritten)) {
      throw new TextFileError(
        `the file expands to more than ${EXPANSION_MAX} times its size; if it is the right file, decompress it first`,
      );
    }
    yield bytes;
  }
}

async function* decompress(chunks: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  const { value: head, done } = await chunks.next();
  if (done) return;
  const allChunks = async function* () {
    yield head;
    yield* { [Symbol.asyncIterator]: () => chunks };
  };
  if (detectCompression(head)) yield* unzip(allChunks());
  else yield* allChunks();
}
