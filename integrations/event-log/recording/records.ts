/**
 * The lines in which a cabinet keeps its events: one for the events of a moment, such as
 *
 *     17979021234 k3x9a1 57 0:7:2 0:8:2 31:11:2 5f0c1b2a
 *
 * The first number is a time in tenths of a second since 1970; `k3x9a1` names the run of the process
 * that wrote the line, and 57 counts its lines. Each event has the tenths since that time, its code
 * and its parameter. The digest at the end tells a whole line from one that a power cut has left.
 *
 * Text, because whoever looks for a fault can read it with any tool, and a torn line costs no other.
 */
import { digestOf } from '../../../protocol/digest.ts';
import { type CabinetEvent, TICK_MS } from './cabinet-event.ts';

const DIGEST_CHARS = 8;
const EVENT = /^(\d{1,9}):(\d{1,5}):(\d{1,5})$/;

export interface CabinetRecord {
  /** The run of the process that wrote it. */
  readonly run: string;
  /** Counts from 1 in each run. */
  readonly counter: number;
  readonly events: readonly CabinetEvent[];
}

/** A line without its end. The events are in order of time. */
export const recordText = ({ run, counter, events }: CabinetRecord): string => {
  const ticks = events.map(({ at }) => Math.round(at / TICK_MS));
  const first = Math.min(...ticks);
  const told = events.map(
    ({ code, parameter }, k) => `${(ticks[k] ?? first) - first}:${code}:${parameter}`,
  );
  const text = [first, run, counter, ...told].join(' ');
  return `${text} ${checksumOf(text)}`;
};

/** The record of a line, or undefined if a part of it is missing or wrong. */
export const readRecord = (line: string): CabinetRecord | undefined => {
  const end = line.lastIndexOf(' ');
  const text = line.slice(0, Math.max(0, end));
  if (end < 0 || line.slice(end + 1) !== checksumOf(text)) return undefined;
  const [first = '', run = '', counter = '', ...told] = text.split(' ');
  const events = told.flatMap((part): CabinetEvent[] => {
    const [, after, code, parameter] = EVENT.exec(part) ?? [];
    const at = (Number(first) + Number(after)) * TICK_MS;
    return after === undefined ? [] : [{ at, code: Number(code), parameter: Number(parameter) }];
  });
  return events.length === 0 ? undefined : { run, counter: Number(counter), events };
};

const checksumOf = (text: string): string => digestOf(text).slice(-DIGEST_CHARS);
