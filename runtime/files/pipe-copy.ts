/**
 * Holds the content of a pipe or a device. Such an input has no size and may never end, so every
 * reader copies it before parsing it. Copying reaches the size limit in about a second and in little
 * memory, whereas parsing would take minutes or exhaust the heap.
 */
import { randomUUID } from 'node:crypto';
import { appendFileSync, closeSync, openSync, readSync, type Stats, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MEGABYTE } from '../../protocol/file-limits.ts';
import { describeCause } from './system-errors.ts';
import { TextFileError } from './text-file-error.ts';

/** The size of the largest city file, or of about 50 days of one signal's events in CSV. */
export const PIPE_BYTES_MAX = 512 * MEGABYTE;
/** A copy up to this size needs no writable directory. Keys and secrets are far smaller. */
export const PIPE_MEMORY_BYTES_MAX = 32 * MEGABYTE;
/** The capacity of a pipe on Linux, and the size of the chunks of a file stream. */
export const CHUNK_BYTES = 64 * 1024;

/** True for a pipe, a socket or a device. A directory is left to the error of the read. */
export const isPipe = (stats: Stats): boolean => !stats.isFile() && !stats.isDirectory();

/** A log source has no end of life that a caller could announce, so garbage collection closes it. */
const descriptors = new FinalizationRegistry<number>(closeSync);

export class PipeCopy {
  /** The system provides only the pages that are written to. */
  #memory = new Uint8Array(PIPE_MEMORY_BYTES_MAX);
  /** A temporary file without a name, which the system frees when it is closed. */
  #fd: number | undefined;
  #byteLength = 0;

  get byteLength(): number {
    return this.#byteLength;
  }

  /** Throws `TextFileError` if the temporary directory is full or not writable. */
  append(bytes: Uint8Array): void {
    if (this.#byteLength + bytes.length <= this.#memory.length) {
      this.#memory.set(bytes, this.#byteLength);
    } else {
      try {
        appendFileSync(this.#fd ?? this.#moveToDisk(), bytes);
      } catch (error) {
        throw new TextFileError(
          `the pipe cannot be copied to ${tmpdir()}: ${describeCause(error)}; save it as a file first`,
        );
      }
    }
    this.#byteLength += bytes.length;
  }

  slice(start: number, end = this.#byteLength): Uint8Array<ArrayBuffer> {
    const length = Math.max(0, Math.min(end, this.#byteLength) - start);
    if (this.#fd === undefined) return this.#memory.slice(start, start + length);
    const bytes = new Uint8Array(length);
    readSync(this.#fd, bytes, 0, length, start);
    return bytes;
  }

  async *stream(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < this.#byteLength; at += CHUNK_BYTES) {
      // A file stream also lets timers and signal handlers run between its chunks.
      await new Promise(setImmediate);
      yield this.slice(at, at + CHUNK_BYTES);
    }
  }

  close(): void {
    if (this.#fd !== undefined && descriptors.unregister(this)) closeSync(this.#fd);
  }

  #moveToDisk(): number {
    const path = join(tmpdir(), `greenwave-${randomUUID()}`);
    this.#fd = openSync(path, 'wx+', 0o600);
    descriptors.register(this, this.#fd, this);
    unlinkSync(path);
    appendFileSync(this.#fd, this.#memory.subarray(0, this.#byteLength));
    this.#memory = new Uint8Array();
    return this.#fd;
  }
}
