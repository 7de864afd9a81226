/**
 * Econolite's event logs (`.dat`; compressed: `.datZ`), which other makers write as well. After a
 * header in text, each event has four bytes: code, parameter, and tenths of a second since the time
 * at the top, the higher byte first.
 */
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { parseClock } from './clock-text.ts';
import { latin1Of } from './latin1.ts';
import type { LogReader } from './log-source.ts';

/** The last line of the header. */
const HEADER_END = 'Phases in use';
/** The header has seven lines: version, file, intersection, two addresses, begin, phases. */
export const HEADER_BYTES_MAX = 4_096;
/** The header begins with the time: `05-13-2024 15:00:00` or `5/13/2024 3:00:00 PM`. */
const BEGIN = /^[\d\s/.:-]+(?:[ap]m)?/i;
const EVENT_BYTES = 4;
/** The tenths begin anew after this many: an hour and 49 minutes. */
const TENTHS = 65_536;

/** Whether a file that begins with these bytes is such a log. */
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

/** A controller begins a new file at least every hour or so, so it is read at once. */
export const readEconoliteLog: LogReader = async function* (source, { device, note }) {
  const bytes = new Uint8Array(await source.slice(0));
  const header = headerOf(bytes);
  const begin = header && parseClock(BEGIN.exec(header.text)?.[0] ?? '');
  if (!header || begin === undefined) {
    throw new LogError(
      `${source.name} does not begin with the time of an Econolite log; copy it from the controller again`,
    );
  }
  const count = Math.floor((bytes.length - header.length) / EVENT_BYTES);
  if (header.length + count * EVENT_BYTES < bytes.length) {
    note(`${source.name} is cut off in the middle of an event; it was read to there`);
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
