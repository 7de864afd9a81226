/** Parsers for `--for` and `--until` of `greenwave order` and `greenwave plan`. */

import { InvalidArgumentError } from 'commander';
import { parseDuration } from '../../protocol/time-span.ts';
import { DAYS_MAX, type LocalDeadline } from '../../runtime/district/operator/order-expiry.ts';

const DAY_MS = 86_400_000;

/** Parses a duration such as `90`, `90s`, `30m`, `2h` or `3d`, and returns milliseconds. */
export const parseLongDuration = (text: string): number => {
  const ms = parseDuration(text, 's') * 1000;
  if (!(ms > 0 && ms <= DAYS_MAX * DAY_MS)) {
    throw new InvalidArgumentError('It must be a duration such as 90s, 30m, 2h or 3d.');
  }
  return Math.round(ms);
};

/** Whoever writes `dark --for 30` and means minutes would get greens while a crew is at work. */
export const parseDurationWithUnit = (text: string): number => {
  const ms = parseLongDuration(text);
  const bare = text.trim();
  if (/[a-z]$/i.test(bare)) return ms;
  throw new InvalidArgumentError(`It needs a unit: write ${bare}s, ${bare}m or ${bare}h.`);
};

/** Parses an end time such as `17:30` or `2026-12-24T17:30`. */
export const parseEndTime = (text: string): LocalDeadline => {
  const pattern = /^(?:(\d{4}-\d\d-\d\d)[T ])?([01]\d|2[0-3]):([0-5]\d)$/;
  const [, date, hours, minutes] = pattern.exec(text.trim()) ?? [];
  if (hours === undefined || (date !== undefined && Number.isNaN(Date.parse(date)))) {
    throw new InvalidArgumentError('It must be a time such as 17:30 or 2026-12-24T17:30.');
  }
  return { date, minute: Number(hours) * 60 + Number(minutes) };
};
