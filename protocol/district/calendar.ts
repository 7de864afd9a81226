/**
 * Determines the days on which a plan's time range applies: days of the week, holidays and specific
 * dates.
 *
 * If two plans are scheduled at the same time, the one with the more specific day takes precedence:
 * a date, then a holiday, then a day of the week, then every day. The schedule for ordinary days
 * therefore needs no exceptions. On a holiday, schedules for that day of the week do not apply.
 */
import type { ConfiguredPlan } from './plan.ts';

export type Hours = NonNullable<ConfiguredPlan['hours']>;

/** Names of the days of the week, starting on Sunday. */
export const WEEKDAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
export const HOLIDAY = 'holiday';
const DAY_MINUTES = 24 * 60;

/**
 * The names that match today and yesterday in a plan's schedule (`hours.days`). Each name is a day
 * of the week, `holiday` or a date.
 */
export interface Days {
  readonly today: string[];
  readonly yesterday: string[];
  /** Present after the clocks have gone forward, for as long as the time that they skipped. */
  readonly skipped?: SkippedTime;
}

/** The time that the clocks would show without their change, such as 02:15 at 03:15. */
export interface SkippedTime extends Pick<Days, 'today' | 'yesterday'> {
  readonly minute: number;
  /** The skipped range, in minutes after midnight. */
  readonly fromMinute: number;
  readonly toMinute: number;
}

/**
 * Ranks a day name by how specific it is: 1 for a day of the week, 2 for `holiday` and 3 for a
 * date. A plan schedule that lists no `days` has rank 0.
 */
const specificity = (name: string): number => {
  if (WEEKDAYS.includes(name)) return 1;
  return name === HOLIDAY ? 2 : 3;
};

const specificityOn = ({ days }: Hours, names: readonly string[]): number | undefined => {
  if (!days) return 0;
  const found = days.filter((day) => names.includes(day)).map(specificity);
  return found.length === 0 ? undefined : Math.max(...found);
};

const markHoliday = (names: string[], holidays: readonly string[]): string[] =>
  names.some((name) => holidays.includes(name))
    ? names.map((name) => (WEEKDAYS.includes(name) ? HOLIDAY : name))
    : names;

/** Replaces the day of the week by `holiday` wherever the date is one of `holidays`. */
export const withHolidays = (days: Days, holidays: readonly string[] = []): Days => {
  const mark = ({ today, yesterday }: Days) => ({
    today: markHoliday(today, holidays),
    yesterday: markHoliday(yesterday, holidays),
  });
  const { skipped } = days;
  return { ...mark(days), ...(skipped && { skipped: { ...skipped, ...mark(skipped) } }) };
};

/** Converts a time of day, such as `07:30`, to minutes after midnight. */
export const parseMinuteOfDay = (time: string): number => {
  const [hours = 0, minutes = 0] = time.split(':').map(Number);
  return hours * 60 + minutes;
};

/** True if the clocks have skipped the whole time range. */
export const isSkipped = (hours: Hours, { fromMinute, toMinute }: SkippedTime): boolean => {
  const [from, to] = [parseMinuteOfDay(hours.from), parseMinuteOfDay(hours.to) || DAY_MINUTES];
  return fromMinute <= from && from < to && to <= toMinute;
};

/**
 * Returns the precedence of a plan's time range if the range contains `minute`, otherwise
 * undefined. A date outranks a holiday, which outranks a day of the week. Between days of the same
 * kind, a range that began today outranks one that continues from yesterday.
 */
export const computePrecedence = (
  hours: Hours,
  minute: number,
  { today, yesterday }: Days,
): number | undefined => {
  const [from, to] = [parseMinuteOfDay(hours.from), parseMinuteOfDay(hours.to)];
  const crossesMidnight = to < from;
  if (minute >= from && (crossesMidnight || minute < to)) {
    const specificity = specificityOn(hours, today);
    if (specificity !== undefined) return 2 * specificity + 1;
  }
  if (!crossesMidnight || minute >= to) return undefined;
  const specificity = specificityOn(hours, yesterday);
  return specificity === undefined ? undefined : 2 * specificity;
};

/**
 * Returns true if two plans' time ranges can apply at the same minute on the same kind of day
 * (date, holiday or day of the week), so that neither takes precedence.
 */
export const hoursConflict = (a: Hours, b: Hours): boolean => {
  if (!a.days && !b.days) return dailyRangesOverlap(a, b);
  const { days = [] } = a;
  return days.some((day) =>
    b.days?.some((other) => {
      const daysLater = daysBetween(day, other);
      return daysLater !== undefined && rangesOverlap(a, b, daysLater);
    }),
  );
};

/**
 * Returns the difference in days between `day` and `other` (-1, 0 or 1). Returns undefined if the
 * days are further apart or of different kinds (date, holiday or day of the week).
 */
const daysBetween = (day: string, other: string): number | undefined => {
  if (specificity(day) !== specificity(other)) return undefined;
  if (specificity(day) === 1) {
    const days = (WEEKDAYS.indexOf(other) - WEEKDAYS.indexOf(day) + 7) % 7;
    return days === 6 ? -1 : days > 1 ? undefined : days;
  }
  return day.endsWith(other) || other.endsWith(day) ? 0 : undefined;
};

/**
 * Returns true if two plans' time ranges overlap, assuming that range `b` starts `daysLater` days
 * after range `a`.
 */
const rangesOverlap = (a: Hours, b: Hours, daysLater: number): boolean => {
  const [rangeA, rangeB] = [toMinuteRange(a, 0), toMinuteRange(b, daysLater)];
  return rangeA.from < rangeB.to && rangeB.from < rangeA.to;
};

const toMinuteRange = (hours: Hours, day: number): { from: number; to: number } => {
  const [from, to] = [parseMinuteOfDay(hours.from), parseMinuteOfDay(hours.to)];
  const begin = from + day * DAY_MINUTES;
  return { from: begin, to: begin + (to < from ? to - from + DAY_MINUTES : to - from) };
};

/** Returns true if two daily time ranges overlap. */
const dailyRangesOverlap = (a: Hours, b: Hours): boolean =>
  [-1, 0, 1].some((daysLater) => rangesOverlap(a, b, daysLater));
