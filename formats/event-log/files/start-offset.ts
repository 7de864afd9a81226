/**
 * Finds where a reader of a cabinet's log file must start. The host's clock can go back by any
 * amount, for example to 1970, so the file is not sorted, and a binary search would skip records.
 */
import type { FileHandle } from 'node:fs/promises';
import { readLastEventTime } from '../recording/records.ts';

const CHUNK_BYTES = 256 * 1024;
/** The first record identifies a file, also after a rotation has renamed it. */
const IDENTITY_BYTES = 128;
const REMEMBERED_FILES_MAX = 1_000;

/** The offset of a line, and the latest time of any event up to the end of that line. */
interface Prefix {
  readonly offset: number;
  readonly latestMs: number;
}

const EMPTY: Prefix = { offset: 0, latestMs: Number.NEGATIVE_INFINITY };

const readText = async (file: FileHandle, position: number, length: number): Promise<string> => {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.toString('latin1', 0, bytesRead);
};

/** Extends a prefix up to the first event at or after `sinceMs`. Yields it after each chunk, and at its end. */
async function* extendPrefix(
  file: FileHandle,
  known: Prefix,
  sinceMs: number,
): AsyncGenerator<Prefix> {
  let { offset, latestMs } = known;
  let position = offset;
  for (;;) {
    const lines = (await readText(file, position, CHUNK_BYTES)).split('\n').slice(0, -1);
    if (lines.length === 0) return;
    for (const line of lines) {
      const atMs = readLastEventTime(line);
      if (atMs >= sinceMs) return yield { offset, latestMs };
      if (!Number.isNaN(atMs)) [offset, latestMs] = [position, Math.max(latestMs, atMs)];
      position += line.length + 1;
    }
    yield { offset, latestMs };
  }
}

/** Remembers a prefix for each chunk, so that a reader scans each part of a file only once. */
export class StartOffsets {
  readonly #prefixes = new Map<string, (Prefix | undefined)[]>();

  /** Returns the offset of the last record before the first event at or after `sinceMs`, or 0. */
  async find(file: FileHandle, sinceMs: number): Promise<number> {
    if (this.#prefixes.size >= REMEMBERED_FILES_MAX) this.#prefixes.clear();
    const byChunk = this.#prefixes.getOrInsert(await readText(file, 0, IDENTITY_BYTES), []);
    let prefix = byChunk.findLast((one) => one && one.latestMs < sinceMs) ?? EMPTY;
    for await (prefix of extendPrefix(file, prefix, sinceMs))
      byChunk[Math.floor(prefix.offset / CHUNK_BYTES)] = prefix;
    return prefix.offset;
  }
}
