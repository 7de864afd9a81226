/**
 * Reads the time by which plans are scheduled. It is the local time, except just after a change of
 * daylight saving time, where each period of a schedule must still run exactly once.
 */
import type { Days } from '../../../protocol/district/calendar.ts';
import { createLocalTimeConverter, getDayNames, type LocalTime } from './local-time.ts';

const MINUTE_MS = 60_000;
/** No time zone changes its clocks by more than this for daylight saving time. */
const SHIFT_MS_MAX = 120 * MINUTE_MS;

export const readUtc = createLocalTimeConverter('UTC');

type ToLocalTime = (utcMs: number) => LocalTime;

export interface ScheduleTime {
  /** Minutes since midnight. */
  readonly minute: number;
  readonly days: Days;
}

/** A change of a time zone's offset from UTC. */
export interface ClockChange {
  readonly atMs: number;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns the offset of local time from UTC. */
export const findZoneMs = (toLocalTime: ToLocalTime, utcMs: number): number => {
  const wholeMs = Math.floor(utcMs / MINUTE_MS) * MINUTE_MS;
  const { date, minute } = toLocalTime(wholeMs);
  return Date.parse(date) + minute * MINUTE_MS - wholeMs;
};

/** Returns the latest change, if it is more recent than the time that it repeated or skipped. */
export const findClockChange = (
  toLocalTime: ToLocalTime,
  utcMs: number,
): ClockChange | undefined => {
  const toMs = findZoneMs(toLocalTime, utcMs);
  const fromMs = findZoneMs(toLocalTime, utcMs - SHIFT_MS_MAX);
  if (fromMs === toMs) return undefined;
  let atMs = Math.floor(utcMs / MINUTE_MS) * MINUTE_MS;
  while (findZoneMs(toLocalTime, atMs - MINUTE_MS) === toMs) atMs -= MINUTE_MS;
  return utcMs - atMs < Math.abs(toMs - fromMs) ? { atMs, fromMs, toMs } : undefined;
};

/** Holds the last minute before a repeated hour, and reports a skipped hour beside the local time. */
export const readScheduleTime = (toLocalTime: ToLocalTime, utcMs: number): ScheduleTime => {
  const read = (atMs: number): ScheduleTime => {
    const { minute, date } = toLocalTime(atMs);
    return { minute, days: getDayNames(date) };
  };
  const change = findClockChange(toLocalTime, utcMs);
  if (!change) return read(utcMs);
  const { atMs, fromMs, toMs } = change;
  if (toMs < fromMs) return read(atMs - MINUTE_MS);
  const { minute: fromMinute, date } = readUtc(atMs + fromMs);
  const skipped = {
    ...getDayNames(date),
    minute: fromMinute + Math.floor((utcMs - atMs) / MINUTE_MS),
    fromMinute,
    toMinute: fromMinute + (toMs - fromMs) / MINUTE_MS,
  };
  const { minute, days } = read(utcMs);
  return { minute, days: { ...days, skipped } };
};
