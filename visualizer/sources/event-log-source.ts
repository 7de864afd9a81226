/** Opens controller event logs and their detector table from files that the user selects. */
import type { Detector } from '../../integrations/event-log/detectors.ts';
import { detectorsIn } from '../../integrations/event-log/formats/detector-table.ts';
import { readerFor } from '../../integrations/event-log/formats/log-format.ts';
import type { LogSource } from '../../integrations/event-log/formats/log-source.ts';
import { inProvenOrder } from '../../integrations/event-log/formats/proven-order.ts';
import { LogError } from '../../integrations/event-log/log-error.ts';
import { compareEvents, type LogEvent } from '../../integrations/event-log/log-event.ts';
import { journalOfLog } from './event-log-journal.ts';
import { FileSource } from './file-source.ts';

/** Maximum size of a detector table, in bytes. Even the table for a whole city is smaller. */
const DETECTORS_BYTES_MAX = 2_000_000;
/** Maximum number of events to load. A busy cabinet logs about 250,000 events per day. */
const EVENTS_MAX = 2_000_000;

/**
 * Opens event logs as a journal source. Throws an error with a user-facing message if they cannot
 * be loaded.
 */
export const openEventLogs = async (files: readonly File[]): Promise<FileSource> => {
  const detectors: Detector[] = [];
  const events: LogEvent[] = [];
  for (const file of files) {
    const source = memorySource(file.name, await unpacked(file));
    const listed = await detectorsOf(source);
    if (listed) {
      detectors.push(...listed);
      continue;
    }
    for (const event of await eventsIn(source)) events.push(event);
    if (events.length > EVENTS_MAX) {
      throw new Error('too many events to open in the browser; select fewer hours at a time');
    }
  }
  if (events.length === 0) throw new Error('no events found');
  events.sort(compareEvents);
  const name = files.map((file) => file.name).join(', ');
  const { opening, logged } = journalOfLog(name, events, detectors);
  return new FileSource(name, opening, logged);
};

/** Parses a detector table. Returns undefined if the file is not a detector table. */
const detectorsOf = async (source: LogSource): Promise<Detector[] | undefined> => {
  if (source.byteLength > DETECTORS_BYTES_MAX) return undefined;
  try {
    return await detectorsIn(source);
  } catch (error) {
    if (error instanceof LogError) return undefined;
    throw error;
  }
};

const eventsIn = async (source: LogSource): Promise<LogEvent[]> => {
  const read = await readerFor(source);
  // If a log does not identify its cabinet, the file name is used as the cabinet id.
  const context = { device: source.name.replace(/\.\w+$/, ''), note: () => {} };
  return inProvenOrder(async (dateOrder) => {
    const events: LogEvent[] = [];
    for await (const some of read(source, { ...context, dateOrder })) {
      for (const event of some) events.push(event);
    }
    return events;
  }).then(({ found }) => found);
};

/** Decompresses a file if necessary. Controllers use zlib, while users typically use gzip. */
const unpacked = async (file: File): Promise<ArrayBuffer> => {
  const [first = 0, second = 0] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  const isZlib = first === 0x78 && (first * 256 + second) % 31 === 0;
  const isGzip = first === 0x1f && second === 0x8b;
  if (!isZlib && !isGzip) return file.arrayBuffer();
  const plain = file.stream().pipeThrough(new DecompressionStream(isZlib ? 'deflate' : 'gzip'));
  return new Response(plain).arrayBuffer();
};

const memorySource = (name: string, bytes: ArrayBuffer): LogSource => ({
  name,
  byteLength: bytes.byteLength,
  slice: async (start, end) => bytes.slice(start, end),
  async *stream() {
    yield new Uint8Array(bytes);
  },
});
