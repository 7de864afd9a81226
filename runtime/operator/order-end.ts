/**
 * Computes when an operator order expires: after a duration, or at a local time of the district.
 */
import { localTimeIn } from '../../actors/bus/clock.ts';
import { forcedMsMax } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { OperatorError } from '../files/operator-error.ts';
import { isForcing, type Wish } from './order-commands.ts';
import { timeText } from './timetable-rows.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 1440 * MINUTE_MS;
/** The longest duration of an order. */
export const DAYS_MAX = 366;

/** A local time: the minute of the day, and optionally a date. */
export interface Until {
  readonly date: string | undefined;
  readonly minute: number;
}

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
  const named = `${date === undefined ? '' : `${date} `}${timeText(minute)}`;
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

/** When the order ends, in milliseconds since the Unix epoch; undefined if another order ends it. */
export const computeOrderEnd = (
  wish: Wish,
  district: District,
  options: { readonly for?: number; readonly until?: Until },
): number | undefined => {
  const nowMs = Date.now();
  const { for: forMs, until } = options;
  if (forMs !== undefined && until !== undefined) {
    throw new OperatorError('--for and --until name the same end: say one of them');
  }
  const isEnd = wish.order === 'normal' || (isForcing(wish) && wish.on === undefined);
  if (isEnd && (forMs ?? until) !== undefined) {
    throw new OperatorError('normal control has no end: leave out --for and --until');
  }
  const untilMs =
    forMs !== undefined ? nowMs + forMs : until && nextTime(until, nowMs, district.timeZone);
  if (isEnd || !isForcing(wish)) return untilMs;
  const lastMs = nowMs + forcedMsMax(district);
  if (untilMs !== undefined && untilMs > lastMs) {
    const hours = forcedMsMax(district) / 3_600_000;
    throw new OperatorError(
      `what is forced ends after ${hours} h at the latest (forcedHoursMax in the district file)`,
    );
  }
  return untilMs ?? lastMs;
};
