/** Locates and reads the files in which the processes of a cabinet store their events. */
import { type FileHandle, open, readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { createGapMarker } from '../log-gaps.ts';
import { type CabinetEvent, TICK_MS } from '../recording/cabinet-event.ts';
import { type CabinetRecord, parseRecord, readLastEventTime } from '../recording/records.ts';
import { StartOffsets } from './start-offset.ts';

/** Suffix of a log file that has been rotated. */
const ROTATED_SUFFIX = '.old';
const EXTENSION = '.log';

/**
 * Returns the log directory of an intersection. The id is encoded because it may contain any
 * character.
 */
export const cabinetFolder = (folder: string, intersection: string): string =>
  join(folder, encodeURIComponent(intersection));

/**
 * Returns the path of one process's log file. `writer` identifies the process, which is either the
 * lamp driver or a node.
 */
export const cabinetFile = (folder: string, intersection: string, writer: string): string =>
  join(cabinetFolder(folder, intersection), `${encodeURIComponent(writer)}${EXTENSION}`);

/** The writer name of a node is this prefix followed by its id. */
export const NODE_WRITER_PREFIX = 'node-';

/** The writer name of `greenwave ntcip`, which logs the events of a controller of another make. */
export const NTCIP_WRITER = 'ntcip';

export interface ReadOptions {
  /** Records that end before this time are skipped. In milliseconds since the Unix epoch. */
  readonly sinceMs: number;
  /** If true, every record after the first that reaches `sinceMs` is read, whatever its time. */
  readonly isTail?: boolean;
  /** A reader that polls passes the same object each time. */
  readonly startOffsets?: StartOffsets;
  /** Called with a warning about damaged records that are skipped. */
  readonly note: (text: string) => void;
}

/** Lists the files of each process, the current one first. Throws file system errors. */
export const listWriters = async (
  folder: string,
  intersection: string,
): Promise<{ writer: string; paths: string[] }[]> => {
  const directory = cabinetFolder(folder, intersection);
  const files = await readdir(directory);
  const names = new Set(
    files
      .map((name) => name.replace(ROTATED_SUFFIX, ''))
      .filter((name) => name.endsWith(EXTENSION)),
  );
  return [...names].sort().map((name) => ({
    writer: basename(name, EXTENSION),
    paths: [name, `${name}${ROTATED_SUFFIX}`]
      .filter((part) => files.includes(part))
      .map((part) => join(directory, part)),
  }));
};

/** Returns the records of one process, in the order in which they were written. */
export const openWriterRecords = async (
  paths: readonly string[],
  options: ReadOptions,
): Promise<AsyncIterable<CabinetRecord>> => {
  // Open the current log file before the rotated one. If a rotation happens in between, records
  // are duplicated rather than lost.
  const opened: OpenFile[] = [];
  for (const path of paths) opened.unshift({ path, file: await open(path) });
  return readWriterRecords(opened, options);
};

/** Returns one stream of records for each process. Throws file system errors. */
export const openCabinetRecords = async (
  folder: string,
  intersection: string,
  options: ReadOptions,
): Promise<AsyncIterable<CabinetRecord>[]> => {
  const writers = await listWriters(folder, intersection);
  return Promise.all(writers.map(({ paths }) => openWriterRecords(paths, options)));
};

/**
 * Returns the time of the oldest stored event of an intersection, or `Infinity` if there is none.
 */
export const findOldestEventTime = async (
  folder: string,
  intersection: string,
): Promise<number> => {
  let oldestMs = Number.POSITIVE_INFINITY;
  const options = { sinceMs: 0, note: () => {} };
  for (const records of await openCabinetRecords(folder, intersection, options)) {
    for await (const { events } of records) {
      oldestMs = Math.min(oldestMs, ...events.map(({ at }) => at));
      break;
    }
  }
  return oldestMs;
};

interface OpenFile {
  readonly path: string;
  readonly file: FileHandle;
}

/** The progress of reading the files of one process. */
interface Position {
  /** The last sequence number read from each instance of the writing process. */
  readonly counters: Map<string, number>;
  /** The last record, or its unparsed line if that was before the requested time. */
  previous?: CabinetRecord | string;
}

const isInTail = ({ counters }: Position, { isTail = false }: ReadOptions): boolean =>
  isTail && counters.size > 0;

/**
 * Returns gap markers if the process restarted or lost records before `record`. The
 * reader adds them, because a process that is killed cannot.
 */
const listGapMarkers = (
  path: string,
  { previous }: Position,
  record: CabinetRecord,
): CabinetEvent[] => {
  if (previous === undefined) return [];
  const last = typeof previous === 'string' ? parseRecord(previous) : previous;
  if (last?.run === record.run && last.counter + 1 === record.counter) return [];
  const timesOf = ({ events }: CabinetRecord) => events.map(({ at }) => at);
  const to = Math.min(...timesOf(record)) - TICK_MS;
  const from = Math.min(to, Math.max(...timesOf(last ?? record)) + TICK_MS);
  const marker = createGapMarker(
    basename(path).startsWith(NODE_WRITER_PREFIX) ? 'node' : 'signals',
  );
  const final = last?.events.at(-1);
  const start = marker
    .start(from)
    .filter(({ code, parameter }) => code !== final?.code || parameter !== final.parameter);
  return [...start, ...marker.end(to)];
};

/**
 * Yields the records of one process without duplicates. A file can contain a record twice, because
 * a write with an unknown outcome is retried.
 */
async function* readWriterRecords(
  parts: readonly OpenFile[],
  options: ReadOptions,
): AsyncGenerator<CabinetRecord> {
  const position: Position = { counters: new Map() };
  try {
    for (const part of parts) yield* readFileRecords(part, position, options);
  } finally {
    // Close the files even if the caller stops iterating early.
    for (const { file } of parts) await file.close();
  }
}

/** Yields the unread records of one file. */
async function* readFileRecords(
  { path, file }: OpenFile,
  position: Position,
  options: ReadOptions,
): AsyncGenerator<CabinetRecord> {
  const { sinceMs, startOffsets = new StartOffsets(), note } = options;
  const { counters } = position;
  let damaged = 0;
  const start = isInTail(position, options) ? 0 : await startOffsets.find(file, sinceMs);
  for await (const line of createInterface({ input: file.createReadStream({ start }) })) {
    if (line === '') continue;
    // Once the period has begun, nearly every line is needed, so it is parsed only once.
    const parsed = typeof position.previous === 'object' ? parseRecord(line) : undefined;
    const lastMs = parsed?.events.at(-1)?.at ?? readLastEventTime(line);
    if (!isInTail(position, options) && lastMs < sinceMs) {
      position.previous = line;
      continue;
    }
    const record = parsed ?? parseRecord(line);
    if (!record) damaged += 1;
    else if (record.counter > (counters.get(record.run) ?? 0)) {
      counters.set(record.run, record.counter);
      const markers = listGapMarkers(path, position, record);
      position.previous = record;
      yield { ...record, events: [...markers, ...record.events] };
    }
  }
  if (damaged === 0) return;
  const [records, pronoun] =
    damaged === 1 ? ['1 record was', 'it'] : [`${damaged} records were`, 'them'];
  note(`${path}: ${records} skipped because a power failure or a full disk truncated ${pronoun}`);
}
