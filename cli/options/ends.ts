/** The end of an order: after a duration, or at a time of the day or of the calendar. */
import { InvalidArgumentError } from 'commander';
import { localTimeIn } from '../../actors/bus/clock.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

const MINUTE_MS = 60_000;
const UNITS_MS: Readonly<Record<string, number>> = {
  s: 1000,
  m: MINUTE_MS,
  h: 60 * MINUTE_MS,
  d: 1440 * MINUTE_MS,
};
const DAYS_MAX = 366;

/** Reads `90`, `90s`, `30m`, `2h` or `3d`. In milliseconds. */
export const longDuration = (text: string): number => {
  const [, digits = '', unit = 's'] = /^(\d+(?:\.\d+)?)([smhd])?$/.exec(text.trim()) ?? [];
  const ms = Number(digits) * (UNITS_MS[unit] ?? 0);
  if (digits === '' || ms <= 0 || ms > DAYS_MAX * 1440 * MINUTE_MS) {
    throw new InvalidArgumentError('It must be a duration such as 90s, 30m, 2h or 3d.');
  }
  return Math.round(ms);
};

/** A time as it was typed. */
export interface Until {
  readonly date: string | undefined;
  readonly minute: number;
}

/** Reads `17:30` or `2026-12-24T17:30`. */
export const timeToCome = (text: string): Until => {
  const form = /^(?:(\d{4}-\d\d-\d\d)[T ])?([01]\d|2[0-3]):([0-5]\d)$/;
  const [, date, hours, minutes] = form.exec(text.trim()) ?? [];
  if (hours === undefined || (date !== undefined && Number.isNaN(Date.parse(date)))) {
    throw new InvalidArgumentError('It must be a time such as 17:30, or 2026-12-24T17:30.');
  }
  return { date, minute: Number(hours) * 60 + Number(minutes) };
};

/**
 * The next instant after `nowMs` at which a clock in the time zone shows this, in milliseconds since
 * the Unix epoch.
 */
export const nextTime = (
  { date, minute }: Until,
  nowMs: number,
  timeZone: string | undefined,
): number => {
  const localTime = localTimeIn(timeZone);
  const named = `${date === undefined ? '' : `${date} `}${clockText(minute)}`;
  const firstMs = Math.ceil((nowMs + 1) / MINUTE_MS) * MINUTE_MS;
  const isIt = (ms: number) => {
    const local = localTime(ms);
    return local.minute === minute && (date === undefined || local.date === date);
  };
  // A day and the longest shift of a clock: within it each time comes, unless the clocks leave it out.
  const startMs = date === undefined ? firstMs : Math.max(firstMs, Date.parse(date) - DAY_MS);
  if (startMs - nowMs > DAYS_MAX * DAY_MS) {
    throw new OperatorError(`${named} is more than a year ahead`);
  }
  const spanMs = date === undefined ? 1.25 * DAY_MS : 3 * DAY_MS;
  for (let ms = startMs; ms < startMs + spanMs; ms += MINUTE_MS) if (isIt(ms)) return ms;
  throw new OperatorError(`${named} does not come${date === undefined ? '' : ' any more'}`);
};

const DAY_MS = 1440 * MINUTE_MS;

const clockText = (minute: number): string =>
  [Math.floor(minute / 60), minute % 60].map((part) => String(part).padStart(2, '0')).join(':');

/** `17:30`, or `2026-12-24 17:30` when that is another day than `nowMs`. */
export const endText = (untilMs: number, nowMs: number, timeZone: string | undefined): string => {
  const localTime = localTimeIn(timeZone);
  const { date, minute } = localTime(untilMs);
  return date === localTime(nowMs).date ? clockText(minute) : `${date} ${clockText(minute)}`;
};
