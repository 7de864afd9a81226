/** The files in which the processes of a cabinet keep its events, and how they are read. */
import { type FileHandle, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { TICK_MS } from '../recording/cabinet-event.ts';
import { type CabinetRecord, readRecord } from '../recording/records.ts';

/** What a file becomes when it is full and a new one begins. */
const OLD = '.old';
const ENDING = '.log';
/** Long enough for several records. */
const SAMPLE_BYTES = 8_192;
/** How much earlier than the record before it a record may be: a clock was set. In milliseconds. */
const UNORDERED_MS = 60 * 60_000;

/** The folder of an intersection. Its id may contain any character. */
export const cabinetFolder = (folder: string, intersection: string): string =>
  join(folder, encodeURIComponent(intersection));

/** The file of one process: `lamps`, or a node. */
export const cabinetFile = (folder: string, intersection: string, writer: string): string =>
  join(cabinetFolder(folder, intersection), `${encodeURIComponent(writer)}${ENDING}`);

export interface ReadOptions {
  /** Earlier records are not read. In milliseconds since the Unix epoch. */
  readonly sinceMs: number;
  /** Is told what is missing. */
  readonly note: (text: string) => void;
}

/** The records of each process, oldest first. Throws errors of the file system. */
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
    // The newer one first: if it becomes the older one meanwhile, it is there twice, and not missing.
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

/** From when on the cabinet has kept its events; infinity if it has none. */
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
 * A record is written again when it is unknown whether the disk has taken it, so one may be there twice.
 */
async function* readParts(
  parts: readonly OpenPart[],
  options: ReadOptions,
): AsyncGenerator<CabinetRecord> {
  const counters = new Map<string, number>();
  try {
    for (const part of parts) yield* recordsOf(part, counters, options);
  } finally {
    // Whoever reads may stop in the middle.
    for (const { file } of parts) await file.close();
  }
}

/** `counters`: the last record of each run. */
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
    damaged === 1 ? ['1 record is', 'it'] : [`${damaged} records are`, 'them'];
  note(`${path}: ${records} left out, because a power cut or a full disk has cut ${them} off`);
}

/** Where reading may begin: a place before all records since `sinceMs`, found by halving. */
const startOf = async (file: FileHandle, sinceMs: number): Promise<number> => {
  const buffer = Buffer.alloc(SAMPLE_BYTES);
  let start = 0;
  let end = (await file.stat()).size;
  while (end - start > 2 * SAMPLE_BYTES) {
    const middle = Math.floor((start + end) / 2);
    const { bytesRead } = await file.read(buffer, 0, SAMPLE_BYTES, middle);
    const [, tick] = /\n(\d+) /.exec(buffer.toString('latin1', 0, bytesRead)) ?? [];
    // Records are written nearly in the order of time.
    const isEarlier = tick !== undefined && Number(tick) * TICK_MS < sinceMs - UNORDERED_MS;
    if (isEarlier) start = middle;
    else end = middle;
  }
  return start;
};
