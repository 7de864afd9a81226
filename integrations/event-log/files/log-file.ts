/** Opens files as sources of logs. What is compressed is recognised by its content, and unpacked. */
import { open, readFile, stat } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { constants, unzipSync } from 'node:zlib';
import type { LogSource } from '../formats/log-source.ts';
import { LogError } from '../log-error.ts';

/** A log is unpacked in memory. Controllers compress an hour at a time, some 100 kB. */
const UNPACKED_BYTES_MAX = 1024 ** 3;

/** Opens a log, and may be called again. `note` is told what was left out. */
export type OpenLog = (note: (text: string) => void) => Promise<LogSource>;

/** Throws errors of the file system, and `LogError`, as does the function that it returns. */
export const findLog = async (path: string): Promise<OpenLog> => {
  const about = await stat(path);
  if (about.isFile() || about.isDirectory()) return (note) => openFile(path, about.size, note);
  // A pipe can be read only once.
  const bytes = await readFile(path);
  return async (note) => memorySource(path, unpacked(path, bytes, note));
};

const openFile = async (path: string, size: number, note: (text: string) => void) => {
  const source = fileSource(path, size);
  const head = new Uint8Array(await source.slice(0, 2));
  return isCompressed(head)
    ? memorySource(path, unpacked(path, await readFile(path), note))
    : source;
};

/** zlib's streams begin with 0x78 and a multiple of 31, those of gzip with 0x1f8b. */
const isCompressed = ([first = 0, second = 0]: Uint8Array): boolean =>
  (first === 0x78 && (first * 256 + second) % 31 === 0) || (first === 0x1f && second === 0x8b);

const unpacked = (path: string, bytes: Buffer, note: (text: string) => void): Buffer => {
  if (!isCompressed(bytes)) return bytes;
  const limit = { maxOutputLength: UNPACKED_BYTES_MAX };
  try {
    return unzipSync(bytes, limit);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'Z_BUF_ERROR') {
      note(`${path} is cut off; it was read to there`);
      return unzipSync(bytes, { ...limit, finishFlush: constants.Z_SYNC_FLUSH });
    }
    const reason =
      code === 'ERR_BUFFER_TOO_LARGE'
        ? 'is too long to be unpacked in memory; unpack it first'
        : 'is compressed, and damaged; copy it again';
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

/** `_2024_05_13_1500`, as controllers add the time to the name of a log. */
const TIME_IN_NAME = /[-_. ]*(?:19|20)\d{2}[-_.]?\d{2}[-_.]?\d{2}(?:[-_.T ]*\d{2,6})*$/;

/**
 * The cabinet of a log that names none: the name of the file without its time, or else of its
 * folder. So all logs of a cabinet have the same.
 */
export const deviceOfFile = (path: string): string => {
  const name = basename(path).replace(/(\.(dat|datz|xml|csv|txt|gz|parquet))+$/i, '');
  return name.replace(TIME_IN_NAME, '') || basename(dirname(resolve(path)));
};
