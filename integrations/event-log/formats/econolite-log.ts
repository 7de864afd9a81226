/**
 * Reads Econolite event logs (`.dat`, or compressed `.datZ`), a format that other vendors also
 * write. A text header is followed by four bytes per event: the code, the parameter, and a
 * big-endian offset in tenths of a second from the start time in the header.
 */
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { parseClock } from './clock-text.ts';
import { latin1Of } from './latin1.ts';
import type { LogReader } from './log-source.ts';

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
const BEGIN = /^[\d\s/.:-]+(?:[ap]m)?/i;
const EVENT_BYTES = 4;
/** The 16-bit offset wraps around after this many tenths of a second (1 hour 49 minutes). */
const TENTHS = 65_536;

/** True if the first bytes of a file contain an Econolite header. */
export const isEconolite = (head: Uint8Array): boolean => headerOf(head) !== undefined;

interface Header {
  readonly text: string;
  readonly length: number;
}

const headerOf = (head: Uint8Array): Header | undefined => {
  const text = latin1Of(head.subarray(0, HEADER_BYTES_MAX));
  const last = text.indexOf(HEADER_END);
  const end = text.indexOf('\n', last);
  return last < 0 || end < 0 ? undefined : { text, length: end + 1 };
};

/**
 * Reads the whole file into memory, because a controller starts a new file about every hour or
 * sooner.
 */
export const readEconoliteLog: LogReader = async function* (source, { device, note }) {
  const bytes = new Uint8Array(await source.slice(0));
  const header = headerOf(bytes);
  const begin = header && parseClock(BEGIN.exec(header.text)?.[0] ?? '');
  if (!header || begin === undefined) {
    throw new LogError(
      `${source.name} has no start time in its Econolite header; copy it from the controller again`,
    );
  }
  const count = Math.floor((bytes.length - header.length) / EVENT_BYTES);
  if (header.length + count * EVENT_BYTES < bytes.length) {
    note(`${source.name} is truncated in the middle of an event; using the readable part`);
  }
  yield eventsIn(new DataView(bytes.buffer, header.length, count * EVENT_BYTES), { begin, device });
};

const eventsIn = (
  data: DataView,
  { begin, device }: { readonly begin: number; readonly device: string },
): LogEvent[] => {
  const events: LogEvent[] = [];
  let last = 0;
  let before = 0;
  for (let at = 0; at < data.byteLength; at += EVENT_BYTES) {
    const tenths = data.getUint16(at + 2);
    if (tenths + TENTHS / 2 < last) before += TENTHS;
    last = tenths;
    events.push({
      at: begin + (before + tenths) * 100,
      device,
      code: data.getUint8(at),
      parameter: data.getUint8(at + 1),
    });
  }
  return events;
};
