/**
 * Reads Econolite event logs (`.dat`, or compressed `.datZ`), a format that other vendors also
 * write. A text header is followed by four bytes per event: the code, the parameter, and a
 * big-endian offset in tenths of a second from the start time in the header.
 */
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { decodeLatin1, isText } from './latin1.ts';
import { assertSize, BATCH_LENGTH, type LogReader } from './log-source.ts';
import { parseTimestamp } from './timestamp-text.ts';

/** The text that identifies the last line of the header. */
const HEADER_END = 'Phases in use';
/**
 * The header has seven lines: version, file name, intersection, IP address, MAC address, start time
 * and phases.
 */
export const HEADER_BYTES_MAX = 4_096;
/**
 * Matches the start time at the beginning of the header: `05-13-2024 15:00:00` or `5/13/2024
 * 3:00:00 PM`.
 */
const START_TIME = /^[\d\s/.:-]+(?:[ap]m)?/i;
const EVENT_BYTES = 4;
/** The 16-bit offset wraps around after this many tenths of a second (1 hour 49 minutes). */
const WRAP_TENTHS = 65_536;
/** A step back within a file's first hour is one of the clock, such as the end of summer time. */
const HOUR_TENTHS = 36_000;
const HEADER_LINES_MAX = 16;
export const SIZE_LIMIT = {
  megabytes: 64,
  kind: 'an Econolite log',
  remedy: 'use the files as the controller wrote them',
};

/**
 * True if the first bytes of a file are an Econolite header and binary events. The header alone is
 * not enough, because the vendors' decoders keep it when they convert the events to text.
 */
export const isEconolite = (head: Uint8Array): boolean => {
  const header = parseHeader(head);
  if (!header) return false;
  const lines = header.text.slice(0, header.length).split('\n');
  if (lines.length > HEADER_LINES_MAX) return false;
  // A power failure can leave zeros at the end of a text file.
  const body = header.text.slice(header.length).replace(/\0+$/, '');
  if (!isText(body)) return true;
  // A few binary events can consist of printable bytes, but they do not look like a row or a line.
  const hasRows = /\d:\d|\d[,;\t]\d+[,;\t]\d|^\s+$/.test(body);
  return !hasRows && /^\s*\d/.test(header.text) && !lines.some((line) => EVENT_ROW.test(line));
};

/** Matches a decoded event: a time, a code and a parameter. */
const EVENT_ROW = /:[\d.]+[,;\t]\d+[,;\t]\d+/;

interface Header {
  readonly text: string;
  readonly length: number;
}

const parseHeader = (head: Uint8Array): Header | undefined => {
  const text = decodeLatin1(head.subarray(0, HEADER_BYTES_MAX));
  const last = text.indexOf(HEADER_END);
  const end = text.indexOf('\n', last);
  return last < 0 || end < 0 ? undefined : { text, length: end + 1 };
};

/**
 * Reads the whole file into memory, because a controller starts a new file about every hour or
 * sooner.
 */
export const readEconoliteLog: LogReader = async function* (source, { device, note }) {
  assertSize(source, SIZE_LIMIT);
  const bytes = new Uint8Array(await source.slice(0));
  const header = parseHeader(bytes);
  const begin = header && parseTimestamp(START_TIME.exec(header.text)?.[0] ?? '');
  if (!header || begin === undefined) {
    throw new LogError(
      `${source.name} has no start time in its Econolite header; copy it from the controller again`,
    );
  }
  const count = Math.floor((bytes.length - header.length) / EVENT_BYTES);
  if (header.length + count * EVENT_BYTES < bytes.length) {
    note(`${source.name} is truncated in the middle of an event; using the readable part`);
  }
  yield* decodeEvents(new DataView(bytes.buffer, header.length, count * EVENT_BYTES), {
    begin,
    device,
  });
};

function* decodeEvents(
  data: DataView,
  { begin, device }: { readonly begin: number; readonly device: string },
): Generator<LogEvent[]> {
  let events: LogEvent[] = [];
  let last = 0;
  let wrappedTenths = 0;
  for (let offset = 0; offset < data.byteLength; offset += EVENT_BYTES) {
    const tenths = data.getUint16(offset + 2);
    if (last >= HOUR_TENTHS && tenths + WRAP_TENTHS / 2 < last) wrappedTenths += WRAP_TENTHS;
    last = tenths;
    events.push({
      at: begin + (wrappedTenths + tenths) * 100,
      device,
      code: data.getUint8(offset),
      parameter: data.getUint8(offset + 1),
    });
    if (events.length < BATCH_LENGTH) continue;
    yield events;
    events = [];
  }
  yield events;
}
