/** Converts Unix times to the local times and the names of days by which timetables select plans. */

import { DAY_MS } from '../../../protocol/cluster/time-base.ts';
import type { Days } from '../../../protocol/district/calendar.ts';
import { WEEKDAYS } from '../../../protocol/district/calendar.ts';
import { createOffsetReader } from '../../../protocol/district/time-zone.ts';

/** A local date and time of day. */
export interface LocalTime {
  /** Minutes since midnight. */
  readonly minute: number;
  /** The date in ISO 8601 format, such as `2026-12-24`. */
  readonly date: string;
}

/**
 * Returns a function that adds to a Unix time the UTC offset of a time zone, by default the host's.
 * Daylight saving time applies: one hour repeats when the clocks go back, and one hour is skipped
 * when they go forward.
 */
export const createLocalMsConverter = (timeZone?: string): ((wallMs: number) => number) => {
  // Avoid `Intl.DateTimeFormat` if possible: the first instance in a process uses 10 MB of memory.
  if (timeZone === 'UTC') return (wallMs) => wallMs;
  if (timeZone === undefined)
    return (wallMs) => wallMs - new Date(wallMs).getTimezoneOffset() * 60_000;
  const readOffsetMs = createOffsetReader(timeZone);
  return (wallMs) => wallMs + readOffsetMs(wallMs);
};

/** Like `createLocalMsConverter`, but the function returns the date and the minute. */
export const createLocalTimeConverter = (timeZone?: string): ((wallMs: number) => LocalTime) => {
  const toLocalMs = createLocalMsConverter(timeZone);
  return (wallMs) => toUtcTime(toLocalMs(wallMs));
};

const toUtcTime = (ms: number): LocalTime => {
  const time = new Date(ms);
  const minute = time.getUTCHours() * 60 + time.getUTCMinutes();
  return { minute, date: time.toISOString().slice(0, 10) };
};

/**
 * Returns the names that a schedule can match, for `date` and for the previous day: the date with and
 * without its year, and the day of the week. `date` has the format `2026-12-24`.
 */
export const getDayNames = (date: string): Days => {
  const previousDate = new Date(Date.parse(date) - DAY_MS).toISOString().slice(0, 10);
  return { today: dayNamesOf(date), yesterday: dayNamesOf(previousDate) };
};

const dayNamesOf = (date: string): string[] => [
  date,
  date.slice('2026-'.length),
  WEEKDAYS[new Date(date).getUTCDay()] ?? '',
];
