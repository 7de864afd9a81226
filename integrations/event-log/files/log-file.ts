/** Opens files as log sources. Compressed files are detected by their content and decompressed. */
import { open, readFile, stat } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { constants, unzipSync } from 'node:zlib';
import type { LogSource } from '../formats/log-source.ts';
import { LogError } from '../log-error.ts';

/**
 * Size limit for a decompressed log, because logs are decompressed in memory. A controller's
 * compressed file holds one hour, about 100 kB.
 */
const DECOMPRESSED_BYTES_MAX = 1024 ** 3;

/**
 * Opens a log, and may be called repeatedly. The callback argument receives warnings about skipped
 * data.
 */
export type LogOpener = (note: (text: string) => void) => Promise<LogSource>;

/**
 * Returns a function that opens the log at `path`. Both this call and each call of the returned
 * function may throw `LogError` or a file system error.
 */
export const createLogOpener = async (path: string): Promise<LogOpener> => {
  const stats = await stat(path);
  if (stats.isFile() || stats.isDirectory()) return (note) => openFile(path, stats.size, note);
  // A pipe can be read only once, so its content is buffered.
  const bytes = await readFile(path);
  return async (note) => memorySource(path, decompress(path, bytes, note));
};

const openFile = async (path: string, size: number, note: (text: string) => void) => {
  const source = fileSource(path, size);
  const head = new Uint8Array(await source.slice(0, 2));
  return isCompressed(head)
    ? memorySource(path, decompress(path, await readFile(path), note))
    : source;
};

/**
 * A zlib stream starts with 0x78, and its first two bytes are a multiple of 31. A gzip stream
 * starts with 0x1f8b.
 */
const isCompressed = ([first = 0, second = 0]: Uint8Array): boolean =>
  (first === 0x78 && (first * 256 + second) % 31 === 0) || (first === 0x1f && second === 0x8b);

const decompress = (path: string, bytes: Buffer, note: (text: string) => void): Buffer => {
  if (!isCompressed(bytes)) return bytes;
  const limit = { maxOutputLength: DECOMPRESSED_BYTES_MAX };
  try {
    return unzipSync(bytes, limit);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'Z_BUF_ERROR') {
      note(`${path} is truncated; using the readable part`);
      return unzipSync(bytes, { ...limit, finishFlush: constants.Z_SYNC_FLUSH });
    }
    const reason =
      code === 'ERR_BUFFER_TOO_LARGE'
        ? 'is too large to decompress in memory; decompress it first'
        : 'contains corrupt compressed data; copy the file again';
    throw new LogError(`${path} ${reason}`);
  }
};

const codecs = async () => (await import('hyparquet-compressors')).compressors;

const memorySource = (name: string, bytes: Buffer): LogSource => ({
  name,
  codecs,
  byteLength: bytes.length,
  slice: async (start, end) => new Uint8Array(bytes.subarray(start, end)).buffer,
  async *stream() {
    yield bytes;
  },
});

const fileSource = (name: string, byteLength: number): LogSource => ({
  name,
  byteLength,
  codecs,
  slice: async (start, end = byteLength) => {
    const file = await open(name);
    try {
      const bytes = new Uint8Array(end - start);
      const { bytesRead } = await file.read(bytes, 0, bytes.length, start);
      return bytes.buffer.slice(0, bytesRead);
    } finally {
      await file.close();
    }
  },
  async *stream() {
    const file = await open(name);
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
  const name = basename(path).replace(/(\.(dat|datz|xml|csv|txt|gz|parquet))+$/i, '');
  return name.replace(TIME_IN_NAME, '') || basename(dirname(resolve(path)));
};
