/**
 * Streams large text files from untrusted sources. Compression is detected by content rather than
 * by file name, and the length limit applies after decompression.
 */

import { createReadStream } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { pipeline } from 'node:stream';
import { createUnzip } from 'node:zlib';
import { detectCompression } from '../../protocol/compression.ts';
import { MEGABYTE } from '../../protocol/file-limits.ts';
import {
  decodeHead,
  describeUndecodable,
  EncodingError,
  InputDecoder,
} from '../../protocol/input-text.ts';
import { CHUNK_BYTES, isPipe, PIPE_BYTES_MAX, PipeCopy } from './pipe-copy.ts';
import { TextFileError } from './text-file-error.ts';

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

/** Throws `TextFileError` for a pipe, whose start would be lost in detecting its format. */
export const assertRereadable = async (file: string): Promise<void> => {
  if (!isPipe(await stat(file))) return;
  throw new TextFileError(
    'this input is read more than once, so it cannot be a pipe or a device; save it as a file first',
  );
};

/** Reads the start of a text file, which is enough to detect its format. Throws `TextFileError`. */
export const readFirstChunk = async (file: string): Promise<string> => {
  await assertRereadable(file);
  for await (const head of streamBytes(file)) {
    const problem = describeUndecodable(head);
    if (problem !== undefined) throw new TextFileError(problem);
    return decodeHead(head);
  }
  return '';
};

/**
 * Yields the content of a file or a pipe, decompressed if it is in gzip or zlib format. A reader
 * whose own size limit is lower than that of a pipe passes it as `pipeBytesMax`.
 */
export async function* streamBytes(
  file: string,
  pipeBytesMax?: number,
): AsyncGenerator<Uint8Array> {
  if (!isPipe(await stat(file))) return yield* streamFile(file);
  const copy = await copyPipe(file, pipeBytesMax);
  try {
    yield* decompress(copy.stream());
  } finally {
    copy.close();
  }
}

async function* streamFile(file: string): AsyncGenerator<Uint8Array> {
  const stream = createReadStream(file);
  try {
    yield* decompress(stream[Symbol.asyncIterator]());
  } finally {
    // Close the stream explicitly, because the caller may stop iterating before the end of the
    // file.
    stream.destroy();
    // Windows cannot remove the directory of an open file.
    if (process.platform === 'win32' && !stream.closed)
      await new Promise<void>((resolve) => stream.once('close', resolve));
  }
}

/**
 * Copies a pipe unchanged, but also applies the limits to its content after decompression. Throws
 * `TextFileError` and file system errors.
 */
export const copyPipe = async (file: string, bytesMax = PIPE_BYTES_MAX): Promise<PipeCopy> => {
  const copy = new PipeCopy();
  try {
    await using pipe = await open(file);
    // A new buffer for each chunk would make the copy take half as long again.
    const buffer = new Uint8Array(CHUNK_BYTES);
    const copyChunk = async (): Promise<Uint8Array> => {
      const chunk = buffer.subarray(0, (await pipe.read(buffer)).bytesRead);
      assertPipeSize(copy.byteLength + chunk.length, bytesMax);
      copy.append(chunk);
      return chunk;
    };
    let chunk = await copyChunk();
    if (detectCompression(chunk)) {
      const chunks = async function* () {
        for (; chunk.length > 0; chunk = await copyChunk()) yield chunk.slice();
      };
      let length = 0;
      for await (const bytes of unzip(chunks())) {
        length += bytes.length;
        assertPipeSize(length, bytesMax);
      }
    } else while (chunk.length > 0) chunk = await copyChunk();
  } catch (error) {
    // The reader meets the same damage in the copy, and may accept a truncated file.
    if ((error as NodeJS.ErrnoException).code?.startsWith('Z_')) return copy;
    copy.close();
    throw error;
  }
  return copy;
};

const assertPipeSize = (length: number, bytesMax: number): void => {
  if (length <= bytesMax) return;
  const remedy =
    bytesMax < PIPE_BYTES_MAX ? 'check that this is the right input' : 'save it as a file first';
  throw new TextFileError(
    `the input exceeds the limit of ${bytesMax / MEGABYTE} MB for a pipe; ${remedy}`,
  );
};

/** Real files expand up to about 30 times, and repeated bytes a thousand times. */
export const EXPANSION_MAX = 250;
/** Up to this size, a file may expand without limit. */
export const FREE_EXPANSION_BYTES = 8 * 1024 ** 2;

/** Refuses a small file that would otherwise take minutes to reach a limit. Throws `TextFileError`. */
export const assertExpansion = (length: number, compressedLength: number): void => {
  if (length <= Math.max(FREE_EXPANSION_BYTES, EXPANSION_MAX * compressedLength)) return;
  throw new TextFileError(
    `the file expands to more than ${EXPANSION_MAX} times its size; if it is the right file, decompress it first`,
  );
};

/** Decompresses gzip or zlib data. Throws `TextFileError` and the errors of zlib. */
export async function* unzip(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  // Each chunk costs a round trip to another thread.
  const unzipper = createUnzip({ chunkSize: CHUNK_BYTES });
  let length = 0;
  // The callback can ignore errors, because they are also thrown when the output is read.
  for await (const bytes of pipeline(chunks, unzipper, () => {})) {
    length += bytes.length;
    assertExpansion(length, unzipper.bytesWritten);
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
