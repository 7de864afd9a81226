/** Converts between Unix times and the local times that a user types, such as `2027-01-09T16:10`. */
import { createLocalMsConverter } from '../../../actors/district/time/local-time.ts';
import { DAY_MS } from '../../../protocol/cluster/time-base.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';

/** A report that ends earlier would reach back before 1970. */
const EARLIEST_MS = Date.UTC(1971);

/** Returns the local time as milliseconds since 1970, or undefined if there is no such date. */
export const parseLocalTime = (text: string): number | undefined => {
  if (!/^\d{4}-\d\d-\d\dT\d\d:\d\d$/.test(text)) return undefined;
  const localMs = Date.parse(`${text}Z`);
  return localMs >= EARLIEST_MS && formatLocalTime(localMs) === text ? localMs : undefined;
};

export const formatLocalTime = (localMs: number): string =>
  new Date(localMs).toISOString().slice(0, '2027-01-09T16:10'.length);

/**
 * Lists the Unix times at which the clocks of a zone show a local time, earliest first. There are two
 * when daylight saving time ends, and none when it begins. The default zone is this computer's.
 */
const listOccurrences = (localMs: number, timeZone: string | undefined): number[] => {
  const toLocalMs = createLocalMsConverter(timeZone);
  const candidates = [localMs - DAY_MS, localMs + DAY_MS].map(
    (nearMs) => localMs - (toLocalMs(nearMs) - nearMs),
  );
  return [...new Set(candidates)].filter((atMs) => toLocalMs(atMs) === localMs);
};

/** Returns the Unix time at which a local day begins, which is 01:00 if its midnight is skipped. */
export const findDayStart = (localMs: number, timeZone: string | undefined): number =>
  listOccurrences(localMs, timeZone)[0] ??
  listOccurrences(localMs + 3_600_000, timeZone)[0] ??
  localMs;

/** Formats a local time such as `Sat 9 Jan 2027, 16:10`, with the given fields. */
export const formatLocal = (localMs: number, fields: Intl.DateTimeFormatOptions): string =>
  new Date(localMs).toLocaleString('en-GB', { ...fields, timeZone: 'UTC' });

export const DAY_FIELDS = { weekday: 'short', day: 'numeric', month: 'short' } as const;
export const CLOCK_FIELDS = { hour: '2-digit', minute: '2-digit' } as const;

export interface PastChoice {
  /** The district's local time, such as `2027-01-09T16:10`. */
  readonly at: string;
  readonly minutes: number;
  /** Chooses the second occurrence of a time that the end of daylight saving time repeats. */
  readonly isRepeated: boolean;
}

export interface Period extends TimeRange {
  readonly atMs: number;
  /** True if the chosen local time occurs twice. */
  readonly isAmbiguous: boolean;
}

/** Returns the period, or why there is none. */
export const resolvePeriod = (
  { at, minutes, isRepeated }: PastChoice,
  timeZone: string | undefined,
  nowMs: number,
): Period | string => {
  const localMs = parseLocalTime(at);
  if (localMs === undefined) return `${at} is not a date and a time, such as 2027-01-09T16:10`;
  const occurrences = listOccurrences(localMs, timeZone);
  const atMs = occurrences.at(isRepeated ? -1 : 0);
  const text = at.replace('T', ' ');
  if (atMs === undefined) return `${text} does not exist, because the clocks went forward then`;
  if (atMs > nowMs) return `${text} is in the future`;
  const halfMs = minutes * 30_000;
  const toMs = Math.min(nowMs, atMs + halfMs);
  return { atMs, fromMs: atMs - halfMs, toMs, isAmbiguous: occurrences.length > 1 };
};
