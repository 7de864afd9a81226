/**
 * Computes when an operator override expires: after a duration, or at a given time in the
 * district's time zone.
 */
import { createLocalTimeConverter } from '../../actors/bus/clock.ts';
import { forcedMsMax } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../files/operator-error.ts';
import { isForcing, type OrderSpec } from './order-commands.ts';
import { formatTimeOfDay } from './timetable-rows.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 1440 * MINUTE_MS;
/** Maximum duration of an operator override, in days. */
export const DAYS_MAX = 366;

/** A local time: the minute of the day, and optionally a date. */
export interface LocalDeadline {
  readonly date: string | undefined;
  readonly minute: number;
}

/**
 * Returns the next occurrence after `nowMs` of the given local time in `timeZone`, in milliseconds
 * since the Unix epoch.
 */
export const findNextOccurrence = (
  { date, minute }: LocalDeadline,
  nowMs: number,
  timeZone: string | undefined,
): number => {
  const localTime = createLocalTimeConverter(timeZone);
  const label = `${date === undefined ? '' : `${date} `}${formatTimeOfDay(minute)}`;
  const firstMs = Math.ceil((nowMs + 1) / MINUTE_MS) * MINUTE_MS;
  const matches = (ms: number) => {
    const local = localTime(ms);
    return local.minute === minute && (date === undefined || local.date === date);
  };
  // Search a window of one day plus the largest daylight saving shift for the requested local time.
  // Every local time occurs in such a window, unless it is skipped when the clocks go forward.
  const startMs = date === undefined ? firstMs : Math.max(firstMs, Date.parse(date) - DAY_MS);
  if (startMs - nowMs > DAYS_MAX * DAY_MS) {
    throw new OperatorError(`${label} is more than a year in the future`);
  }
  const windowMs = date === undefined ? 1.25 * DAY_MS : 3 * DAY_MS;
  for (let ms = startMs; ms < startMs + windowMs; ms += MINUTE_MS) if (matches(ms)) return ms;
  throw new OperatorError(
    `${label} ${date === undefined ? 'is skipped by a clock change' : 'is in the past, or is skipped by a clock change'}`,
  );
};

/**
 * Returns the override's expiry time in milliseconds since the Unix epoch, or undefined if the
 * override lasts until another operator command ends it.
 */
export const computeOrderExpiry = (
  spec: OrderSpec,
  district: District,
  options: { readonly for?: number; readonly until?: LocalDeadline },
): number | undefined => {
  const nowMs = Date.now();
  const { for: forMs, until } = options;
  if (forMs !== undefined && until !== undefined) {
    throw new OperatorError('--for and --until are mutually exclusive');
  }
  const isEnd = spec.order === 'normal' || (isForcing(spec) && spec.on === undefined);
  if (isEnd && (forMs ?? until) !== undefined) {
    throw new OperatorError('a return to normal control does not expire: omit --for and --until');
  }
  const untilMs =
    forMs !== undefined
      ? nowMs + forMs
      : until && findNextOccurrence(until, nowMs, district.timeZone);
  if (isEnd || !isForcing(spec)) return untilMs;
  const lastMs = nowMs + forcedMsMax(district);
  if (untilMs !== undefined && untilMs > lastMs) {
    const hours = forcedMsMax(district) / 3_600_000;
    throw new OperatorError(
      `a forced value can last at most ${hours} h (forcedHoursMax in the district file)`,
    );
  }
  return untilMs ?? lastMs;
};
