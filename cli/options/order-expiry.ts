/** Parsers for `--for` and `--until` of `greenwave order`. */

import { InvalidArgumentError } from 'commander';
import { DAYS_MAX, type LocalDeadline } from '../../runtime/operator/order-expiry.ts';

const MINUTE_MS = 60_000;
const UNITS_MS: Readonly<Record<string, number>> = {
  s: 1000,
  m: MINUTE_MS,
  h: 60 * MINUTE_MS,
  d: 1440 * MINUTE_MS,
};

/** Parses a duration such as `90`, `90s`, `30m`, `2h` or `3d`, and returns milliseconds. */
export const parseLongDuration = (text: string): number => {
  const [, digits = '', unit = 's'] = /^(\d+(?:\.\d+)?)([smhd])?$/.exec(text.trim()) ?? [];
  const ms = Number(digits) * (UNITS_MS[unit] ?? 0);
  if (digits === '' || ms <= 0 || ms > DAYS_MAX * 1440 * MINUTE_MS) {
    throw new InvalidArgumentError('It must be a duration such as 90s, 30m, 2h or 3d.');
  }
  return Math.round(ms);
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
