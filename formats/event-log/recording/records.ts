/**
 * The line format of a cabinet's log files. Each line is a record that holds a batch of events:
 *
 *     17979021234 k3x9a1 57 0:7:2 0:8:2 31:11:2 5f0c1b2a
 *
 * The first field is the base time in tenths of a second since 1970. `k3x9a1` identifies the run of
 * the writing process, and 57 is the record counter within that run. Each event consists of its
 * offset from the base time in tenths of a second, its code and its parameter. The final checksum
 * detects lines that a power failure has truncated.
 *
 * The format is text so that it can be inspected with any tool, and so that a torn write affects
 * only one line.
 */
import { digestOf } from '../../../protocol/digest.ts';
import { type CabinetEvent, TICK_MS } from './cabinet-event.ts';

const CHECKSUM_CHARS = 8;
/** An offset spans decades if the clock was corrected within the record. */
const EVENT = /^(\d{1,12}):(\d{1,5}):(\d{1,5})$/;

export interface CabinetRecord {
  /** Identifies the process instance that wrote the record. It changes on every restart. */
  readonly run: string;
  /** The sequence number of the record. It starts again at 1 when the writing process restarts. */
  readonly counter: number;
  readonly events: readonly CabinetEvent[];
}

/** Formats a record as a line without a line break. The events must be in chronological order. */
export const formatRecord = ({ run, counter, events }: CabinetRecord): string => {
  const ticks = events.map(({ at }) => Math.round(at / TICK_MS));
  const first = Math.min(...ticks);
  const eventFields = events.map(
    ({ code, parameter }, k) => `${(ticks[k] ?? first) - first}:${code}:${parameter}`,
  );
  const text = [first, run, counter, ...eventFields].join(' ');
  return `${text} ${checksumOf(text)}`;
};

/** Parses a line. Returns undefined if the line is truncated or corrupt. */
export const parseRecord = (line: string): CabinetRecord | undefined => {
  const end = line.lastIndexOf(' ');
  const text = line.slice(0, Math.max(0, end));
  if (end < 0 || line.slice(end + 1) !== checksumOf(text)) return undefined;
  const [first = '', run = '', counter = '', ...eventFields] = text.split(' ');
  const events = eventFields.flatMap((part): CabinetEvent[] => {
    const [, offset, code, parameter] = EVENT.exec(part) ?? [];
    const at = (Number(first) + Number(offset)) * TICK_MS;
    return offset === undefined ? [] : [{ at, code: Number(code), parameter: Number(parameter) }];
  });
  return events.length === 0 ? undefined : { run, counter: Number(counter), events };
};

/** Returns the time of a line's last event, or NaN. Unlike `parseRecord`, it validates nothing. */
export const readLastEventTime = (line: string): number => {
  const lastField = line.slice(line.lastIndexOf(' ', line.lastIndexOf(':')) + 1);
  return (Number.parseInt(line, 10) + Number.parseInt(lastField, 10)) * TICK_MS;
};

const checksumOf = (text: string): string => digestOf(text).slice(-CHECKSUM_CHARS);
