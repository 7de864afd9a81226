/** Locates and reads the files in which the processes of a cabinet store their events. */
import { type FileHandle, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { TICK_MS } from '../recording/cabinet-event.ts';
import { type CabinetRecord, readRecord } from '../recording/records.ts';

/** Suffix of a log file that has been rotated. */
const OLD = '.old';
const ENDING = '.log';
/** Bytes read in each step of the binary search. Enough for several records. */
const SAMPLE_BYTES = 8_192;
/**
 * Maximum time by which a record may precede the previous record, for example after a clock
 * adjustment. In milliseconds.
 */
const UNORDERED_MS = 60 * 60_000;

/**
 * Returns the log directory of an intersection. The id is encoded because it may contain any
 * character.
 */
export const cabinetFolder = (folder: string, intersection: string): string =>
  join(folder, encodeURIComponent(intersection));

/** Returns the log file of one process. `writer` identifies the lamp driver (`lamps`) or a node. */
export const cabinetFile = (folder: string, intersection: string, writer: string): string =>
  join(cabinetFolder(folder, intersection), `${encodeURIComponent(writer)}${ENDING}`);

export interface ReadOptions {
  /** Records before this time are skipped. In milliseconds since the Unix epoch. */
  readonly sinceMs: number;
  /** Called with a warning about damaged records that are skipped. */
  readonly note: (text: string) => void;
}

/**
 * Returns one stream of records for each process, oldest record first. Throws file system errors.
 */
export const cabinetRecords = async (
  folder: string,
  intersection: string,
  options: ReadOptions,
): Promise<AsyncIterable<CabinetRecord>[]> => {
  const home = cabinetFolder(folder, intersection);
  const files = await readdir(home);
  const writers = new Set(
    files.map((name) => name.replace(OLD, '')).filter((name) => name.endsWith(ENDING)),
  );
  const parts: OpenPart[][] = [];
  for (const name of [...writers].sort()) {
    // Open the current file first: a concurrent rotation then duplicates records instead of losing
    // them.
    const present = [name, `${name}${OLD}`].filter((part) => files.includes(part));
    const opened: OpenPart[] = [];
    for (const part of present) {
      const path = join(home, part);
      opened.unshift({ path, file: await open(path) });
    }
    parts.push(opened);
  }
  return parts.map((opened) => readParts(opened, options));
};

/**
 * Returns the time of the oldest stored event of an intersection, or `Infinity` if there is none.
 */
export const keptSince = async (folder: string, intersection: string): Promise<number> => {
  let keptMs = Number.POSITIVE_INFINITY;
  const options = { sinceMs: 0, note: () => {} };
  for (const records of await cabinetRecords(folder, intersection, options)) {
    for await (const { events } of records) {
      keptMs = Math.min(keptMs, ...events.map(({ at }) => at));
      break;
    }
  }
  return keptMs;
};

interface OpenPart {
  readonly path: string;
  readonly file: FileHandle;
}

/**
 * Yields the records of one process without duplicates. A file can contain a record twice, because
 * a write with an unknown outcome is retried.
 */
async function* readParts(
  parts: readonly OpenPart[],
  options: ReadOptions,
): AsyncGenerator<CabinetRecord> {
  const counters = new Map<string, number>();
  try {
    for (const part of parts) yield* recordsOf(part, counters, options);
  } finally {
    // Close the files even if the caller stops iterating early.
    for (const { file } of parts) await file.close();
  }
}

/**
 * Yields the new records in one file. `counters` holds the last record counter of each process run.
 */
async function* recordsOf(
  { path, file }: OpenPart,
  counters: Map<string, number>,
  { sinceMs, note }: ReadOptions,
): AsyncGenerator<CabinetRecord> {
  let damaged = 0;
  const start = await startOf(file, sinceMs);
  let isWhole = start === 0;
  for await (const line of createInterface({ input: file.createReadStream({ start }) })) {
    if (!isWhole) {
      isWhole = true;
      continue;
    }
    if (line === '' || Number.parseInt(line, 10) * TICK_MS < sinceMs) continue;
    const record = readRecord(line);
    if (!record) damaged += 1;
    else if (record.counter > (counters.get(record.run) ?? 0)) {
      counters.set(record.run, record.counter);
      yield record;
    }
  }
  if (damaged === 0) return;
  const [records, them] =
    damaged === 1 ? ['1 record was', 'it'] : [`${damaged} records were`, 'them'];
  note(`${path}: ${records} skipped because a power failure or a full disk truncated ${them}`);
}

/** Finds, by binary search, a file offset that precedes all records at or after `sinceMs`. */
const startOf = async (file: FileHandle, sinceMs: number): Promise<number> => {
  const buffer = Buffer.alloc(SAMPLE_BYTES);
  let start = 0;
  let end = (await file.stat()).size;
  while (end - start > 2 * SAMPLE_BYTES) {
    const middle = Math.floor((start + end) / 2);
    const { bytesRead } = await file.read(buffer, 0, SAMPLE_BYTES, middle);
    const [, tick] = /\n(\d+) /.exec(buffer.toString('latin1', 0, bytesRead)) ?? [];
    // Records are only approximately in chronological order, so the comparison has a margin.
    const isEarlier = tick !== undefined && Number(tick) * TICK_MS < sinceMs - UNORDERED_MS;
    if (isEarlier) start = middle;
    else end = middle;
  }
  return start;
};
