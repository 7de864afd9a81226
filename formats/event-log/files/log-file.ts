/** Opens files as log sources. Compressed files are detected by their content and decompressed. */

import { open, stat } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { constants, unzipSync } from 'node:zlib';
import { detectCompression } from '../../../protocol/compression.ts';
import { isPipe } from '../../../runtime/files/pipe-copy.ts';
import { assertExpansion, copyPipe, unzip } from '../../../runtime/files/text-stream.ts';
import {
  createMemorySource,
  DECOMPRESSED_MEGABYTES_MAX,
  type LogSource,
} from '../formats/log-source.ts';
import { LogError } from '../log-error.ts';

/**
 * A compressed log up to this size is decompressed in memory, and a larger one while it is read. A
 * controller's compressed file holds one hour, about 100 kB.
 */
const IN_MEMORY_BYTES_MAX = DECOMPRESSED_MEGABYTES_MAX * 1024 ** 2;

type Note = (text: string) => void;

/**
 * Opens a log, and may be called repeatedly. The callback argument receives warnings about skipped
 * data.
 */
export type LogOpener = (note: Note) => Promise<LogSource>;

/**
 * Returns a function that opens the log at `path`. Both this call and each call of the returned
 * function may throw `LogError`, `TextFileError` or a file system error.
 */
export const createLogOpener = async (path: string, pipeBytesMax?: number): Promise<LogOpener> => {
  const stats = await stat(path);
  const source = isPipe(stats)
    ? await createPipeSource(path, pipeBytesMax)
    : createFileSource(path, stats.size);
  return async (note) => ({ ...(await decompress(source, note)), codecs });
};

const decompress = async (source: LogSource, note: Note): Promise<LogSource> => {
  if (!detectCompression(new Uint8Array(await source.slice(0, 2)))) return source;
  if (source.byteLength > IN_MEMORY_BYTES_MAX) return createUnzipSource(source, note);
  const bytes = await source.slice(0);
  const unzipAll = (finishFlush: number) => {
    const content = unzipSync(bytes, { maxOutputLength: IN_MEMORY_BYTES_MAX, finishFlush });
    assertExpansion(content.length, bytes.byteLength);
    return createMemorySource(source.name, content);
  };
  try {
    return unzipAll(constants.Z_FINISH);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE') return createUnzipSource(source, note);
    reportUnzipError(source, error, note);
    return unzipAll(constants.Z_SYNC_FLUSH);
  }
};

/** Warns about a truncated file. Throws `LogError` for corrupt data, and rethrows other errors. */
const reportUnzipError = ({ name }: LogSource, error: unknown, note: Note): void => {
  const { code } = error as NodeJS.ErrnoException;
  if (!code?.startsWith('Z_')) throw error;
  if (code !== 'Z_BUF_ERROR') {
    throw new LogError(`${name} contains corrupt compressed data; copy the file again`);
  }
  note(`${name} is truncated; using the readable part`);
};

const createUnzipSource = (source: LogSource, note: Note): LogSource => {
  async function* stream(): AsyncGenerator<Uint8Array> {
    try {
      yield* unzip(source.stream());
    } catch (error) {
      reportUnzipError(source, error, note);
    }
  }
  const slice = async (start: number, end?: number) => {
    for await (const head of stream()) return new Uint8Array(head.subarray(start, end)).buffer;
    return new ArrayBuffer(0);
  };
  return { name: source.name, byteLength: Infinity, slice, stream };
};

const codecs = async () => (await import('hyparquet-compressors')).compressors;

const createPipeSource = async (name: string, bytesMax?: number): Promise<LogSource> => {
  const copy = await copyPipe(name, bytesMax);
  return {
    name,
    byteLength: copy.byteLength,
    slice: async (start, end) => copy.slice(start, end).buffer,
    stream: () => copy.stream(),
  };
};

const createFileSource = (name: string, byteLength: number): LogSource => ({
  name,
  byteLength,
  slice: async (start, end = byteLength) => {
    await using file = await open(name);
    const bytes = new Uint8Array(end - start);
    const { bytesRead } = await file.read(bytes, 0, bytes.length, start);
    return bytes.buffer.slice(0, bytesRead);
  },
  async *stream() {
    // Windows cannot remove the directory of a file that is still being closed, so this waits.
    await using file = await open(name);
    yield* file.createReadStream();
  },
});

/**
 * Matches the timestamp that controllers append to a log's file name, such as `_2024_05_13_1500`.
 */
const TIME_IN_NAME = /[-_. ]*(?:19|20)\d{2}[-_.]?\d{2}[-_.]?\d{2}(?:[-_.T ]*\d{2,6})*$/;

/**
 * Derives a device id for a log that contains none: the file name without its timestamp or, if that
 * is empty, the directory name. All logs of one controller therefore get the same id.
 */
export const deviceIdFromPath = (path: string): string => {
  const name = basename(path).replace(/(\.(dat|datz|xml|csv|tsv|txt|jsonl?|gz|parquet))+$/i, '');
  return name.replace(TIME_IN_NAME, '') || basename(dirname(resolve(path)));
};
