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
import { type CabinetEvent, TICK_MS } from './cabinet-event.ts';

const CHECKSUM_CHARS = 8;
/** An offset spans decades if the clock was corrected within the record. */
const EVENT = / (\d{1,12}):(\d{1,5}):(\d{1,5})(?= )/g;
const HEAD = /^(\S*) (\S*) (\S*)/;
const BASE_AND_LAST_OFFSET = /^(-?\d+) .* (\d+):/;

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
  const end = line.length - CHECKSUM_CHARS - 1;
  if (line[end] !== ' ' || !line.endsWith(checksumOf(line.slice(0, end)))) return undefined;
  const [, first, run = '', counter] = HEAD.exec(line) ?? [];
  const baseTicks = Number(first);
  const events: CabinetEvent[] = [];
  for (let match = EVENT.exec(line); match; match = EVENT.exec(line)) {
    const at = (baseTicks + Number(match[1])) * TICK_MS;
    events.push({ at, code: Number(match[2]), parameter: Number(match[3]) });
  }
  return events.length === 0 ? undefined : { run, counter: Number(counter), events };
};

/** Returns the time of a line's last event, or NaN. Unlike `parseRecord`, it validates nothing. */
export const readLastEventTime = (line: string): number => {
  const match = BASE_AND_LAST_OFFSET.exec(line);
  return (Number(match?.[1]) + Number(match?.[2])) * TICK_MS;
};

/**
 * The low 32 bits of `digestOf(text)`, which hashes the text in quotes. A week has 400,000 records,
 * so only these bits are computed, without encoding the text.
 */
const checksumOf = (text: string): string => {
  const quoted = `"${text}"`;
  let hash = 0x84222325;
  for (let k = 0; k < quoted.length; k += 1) hash = Math.imul(hash ^ quoted.charCodeAt(k), 0x1b3);
  return (hash >>> 0).toString(16).padStart(CHECKSUM_CHARS, '0');
};
