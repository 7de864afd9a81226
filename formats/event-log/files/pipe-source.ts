/** Copies a log from a pipe, which can be read only once. A large copy is kept on disk. */
import { randomUUID } from 'node:crypto';
import { appendFile, close, createReadStream, openSync, read, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { MEGABYTE } from '../../../protocol/district/file-limits.ts';
import { describeCause } from '../../../runtime/files/system-errors.ts';
import { CHUNK_BYTES, createMemorySource, type LogSource } from '../formats/log-source.ts';
import { LogError } from '../log-error.ts';

export const PIPE_MEGABYTES_MAX = 1024;
/** A pipe up to this size needs no writable directory. */
const IN_MEMORY_BYTES_MAX = 32 * MEGABYTE;

/** Sources have no end of life that a caller could announce, so garbage collection closes them. */
const descriptors = new FinalizationRegistry<number>((fd) => close(fd, () => {}));

/** It has no name, so the system frees it when it is closed, or when the process ends. */
class TemporaryFile {
  readonly #fd: number;

  constructor() {
    const path = join(tmpdir(), `greenwave-${randomUUID()}`);
    this.#fd = openSync(path, 'wx+', 0o600);
    descriptors.register(this, this.#fd);
    unlinkSync(path);
  }

  async append(chunks: readonly Uint8Array[]): Promise<void> {
    for (const bytes of chunks) await promisify(appendFile)(this.#fd, bytes);
  }

  async read(start: number, end: number): Promise<Uint8Array<ArrayBuffer>> {
    const bytes = new Uint8Array(Math.max(0, end - start));
    await promisify(read)(this.#fd, bytes, 0, bytes.length, start);
    return bytes;
  }
}

const createDiskSource = (name: string, byteLength: number, file: TemporaryFile): LogSource => ({
  name,
  byteLength,
  slice: async (start, end = byteLength) =>
    (await file.read(start, Math.min(end, byteLength))).buffer,
  async *stream() {
    for (let at = 0; at < byteLength; at += CHUNK_BYTES)
      yield await file.read(at, Math.min(at + CHUNK_BYTES, byteLength));
  },
});

/** Throws `LogError` or a file system error. */
export const readPipe = async (path: string, megabytesMax: number): Promise<LogSource> => {
  let file: TemporaryFile | undefined;
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const bytes of createReadStream(path)) {
    length += bytes.length;
    if (length > megabytesMax * MEGABYTE) {
      throw new LogError(
        `${path} exceeds the limit of ${megabytesMax} MB for a pipe; save it as a file first`,
      );
    }
    chunks.push(bytes);
    if (length <= IN_MEMORY_BYTES_MAX) continue;
    try {
      file ??= new TemporaryFile();
      await file.append(chunks.splice(0));
    } catch (error) {
      throw new LogError(
        `${path} cannot be copied to ${tmpdir()}: ${describeCause(error)}; save it as a file first`,
      );
    }
  }
  return file
    ? createDiskSource(path, length, file)
    : createMemorySource(path, Buffer.concat(chunks));
};
