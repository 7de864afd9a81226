/**
 * Parses the timestamp formats that controllers, databases and spreadsheets write. The result is
 * local time in milliseconds since 1970. A UTC offset in the text is not applied.
 */

/**
 * Matches dates such as `2024-05-13 15:00:00.1`, with `-`, `/` or `.` as separator. By far the most
 * common format.
 */
const YEAR_FIRST = /^(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})(?:[T ,]+(.+))?$/;
/** Matches dates such as `5/13/2024 3:00:00 PM` and `13.05.2024 15:00:00`. */
const YEAR_LAST = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4}|\d{2})(?:[T ,]+(.+))?$/;
/** Matches dates such as `13-May-2024 15:00:00`. */
const DAY_THEN_MONTH_NAME = /^(\d{1,2})[- ]([a-z]{3})[a-z]*\.?[- ,]+(\d{4}|\d{2})(?:[T ,]+(.+))?$/i;
/** Matches dates such as `May 13 2024 3:00PM`. */
const MONTH_NAME_THEN_DAY = /^([a-z]{3})[a-z]*\.? +(\d{1,2}),? +(\d{4})(?:[T ,]+(.+))?$/i;
/** Matches a time with an optional `AM` or `PM`, and an optional UTC offset or time zone. */
const TIME_OF_DAY =
  /^(\d{1,2}):(\d{1,2})(?::(\d{1,2})(?:[.,:](\d+))?)?\s*(?:([ap])\.?\s?m\.?\s*)?(Z|(?:UTC|GMT)?[+-]\d{2}(?::?\d{2})?|UTC|GMT|[ECMP][SD]T)?$/i;
const NUMBER = /^\d+(?:[.,]\d+)?$/;

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const DAY_MS = 86_400_000;
/** Spreadsheets count days from 30 December 1899. */
const SPREADSHEET_EPOCH_MS = -25_569 * DAY_MS;
/**
 * A numeric timestamp below this limit is a spreadsheet day number. A larger one is Unix time in
 * seconds, milliseconds, microseconds or nanoseconds.
 */
const SPREADSHEET_DAYS_MAX = 100_000;
/** Matches a timestamp without separators, such as `20240513150000.1` or `20240513T150000`. */
const COMPACT = /^((?:19|20)\d{2})(\d{2})(\d{2})[T _]?(\d{2})(\d{2})(\d{2}(?:[.,]\d+)?Z?)$/;
/** .NET counts ticks of 100 ns from the year 1. These values cover the years 1997 to 2060. */
const TICKS = { min: 6.3e17, max: 6.5e17, perMs: 10_000, epochMs: -62_135_596_800_000 };
/** The standard UTC offsets of the North American time zones, by their first letter. */
const ZONE_HOURS: Readonly<Record<string, number>> = { E: -5, C: -6, M: -7, P: -8 };

/** The order of day and month in a numeric date such as `13/05/2024`. */
export type DateOrder = 'dayFirst' | 'monthFirst';

/** Parses a timestamp. Returns undefined if the text is invalid or has no date. */
export const parseTimestamp = (text: string, order?: DateOrder): number | undefined => {
  const trimmed = text.trim().replace(/\s+/g, ' ').replace(COMPACT, '$1-$2-$3 $4:$5:$6');
  if (NUMBER.test(trimmed)) return parseNumericTimestamp(Number(trimmed.replace(',', '.')));
  const date = parseDate(trimmed, order);
  if (!date) return undefined;
  const dayMs = Date.UTC(date.year < 100 ? 2000 + date.year : date.year, date.month - 1, date.day);
  const isValidDate =
    new Date(dayMs).getUTCDate() === date.day && date.month >= 1 && date.month <= 12;
  const timeMs = parseTimeOfDay(date.time ?? '0:00')?.ms;
  return isValidDate && timeMs !== undefined ? dayMs + timeMs : undefined;
};

/**
 * Returns whether a date is day-first or month-first, if only one order is valid. For example,
 * `13/05/2024` must be day-first.
 */
export const detectDateOrder = (text: string): DateOrder | undefined => {
  const [, first, , second] = YEAR_LAST.exec(text.trim()) ?? [];
  if (Number(first) > 12) return 'dayFirst';
  return Number(second) > 12 ? 'monthFirst' : undefined;
};

interface DateParts {
  readonly year: number;
  readonly month: number;
  readonly day: number;
  readonly time: string | undefined;
}

const parseDate = (text: string, order: DateOrder | undefined): DateParts | undefined => {
  const [, year, month, day, time] = YEAR_FIRST.exec(text) ?? [];
  if (year !== undefined) {
    return { year: Number(year), month: Number(month), day: Number(day), time };
  }
  return parseNumericDate(text, order) ?? parseDateWithMonthName(text);
};

/**
 * Guesses the order of an ambiguous date: day-first (European) with dots, and month-first (US) with
 * slashes or hyphens.
 */
export const guessDateOrder = (text: string): DateOrder =>
  /^\s*\d+\./.test(text) ? 'dayFirst' : 'monthFirst';

/** True if day-first and month-first parsing give two different valid dates. */
export const isAmbiguous = (text: string): boolean => {
  const [, first, , second] = YEAR_LAST.exec(text.trim()) ?? [];
  return Number(first) !== Number(second) && Number(first) <= 12 && Number(second) <= 12;
};

const parseNumericDate = (text: string, order: DateOrder | undefined): DateParts | undefined => {
  const [, first, , second, year, time] = YEAR_LAST.exec(text) ?? [];
  if (first === undefined) return undefined;
  const resolvedOrder = detectDateOrder(text) ?? order ?? guessDateOrder(text);
  const [day, month] = resolvedOrder === 'dayFirst' ? [first, second] : [second, first];
  return { year: Number(year), month: Number(month), day: Number(day), time };
};

const parseDateWithMonthName = (text: string): DateParts | undefined => {
  const [, day, month, year, time] = DAY_THEN_MONTH_NAME.exec(text) ?? [];
  if (month !== undefined) {
    return { year: Number(year), month: monthNumberOf(month), day: Number(day), time };
  }
  const [, name, date, ofYear, clock] = MONTH_NAME_THEN_DAY.exec(text) ?? [];
  return name === undefined
    ? undefined
    : { year: Number(ofYear), month: monthNumberOf(name), day: Number(date), time: clock };
};

const monthNumberOf = (name: string): number => MONTHS.indexOf(name.toLowerCase()) + 1;

export interface TimeOfDay {
  /** The time since midnight. */
  readonly ms: number;
  readonly hasSeconds: boolean;
  /** The UTC offset, if the text states one. */
  readonly offsetMinutes: number | undefined;
}

/** Parses a time such as `15:00:00.1`, `15:00:2.3-04:00` or `3:00 PM`. */
export const parseTimeOfDay = (text: string): TimeOfDay | undefined => {
  const [, hour, minute, second, fraction = '0', meridiem, zone] =
    TIME_OF_DAY.exec(text.trim()) ?? [];
  if (hour === undefined) return undefined;
  const isAfternoon = meridiem?.toLowerCase() === 'p';
  if (Number(hour) > (meridiem === undefined || isAfternoon ? 23 : 12)) return undefined;
  const hours =
    meridiem === undefined ? Number(hour) : (Number(hour) % 12) + (isAfternoon ? 12 : 0);
  const [minutes, seconds] = [Number(minute), Number(second ?? 0)];
  if (minutes > 59 || seconds > 59) return undefined;
  const fractionMs = Math.round(Number(`0.${fraction}`) * 1000);
  return {
    ms: ((hours * 60 + minutes) * 60 + seconds) * 1000 + fractionMs,
    hasSeconds: second !== undefined,
    offsetMinutes: zone === undefined ? undefined : parseOffsetMinutes(zone.toUpperCase()),
  };
};

const parseOffsetMinutes = (zone: string): number => {
  const [, sign, hours, minutes = 0] = /([+-])(\d{2}):?(\d{2})?/.exec(zone) ?? [];
  if (sign !== undefined) return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
  return ((ZONE_HOURS[zone.charAt(0)] ?? 0) + (zone.endsWith('DT') ? 1 : 0)) * 60;
};

/** Converts a spreadsheet day number, .NET ticks or a Unix time in any unit to milliseconds. */
const parseNumericTimestamp = (value: number): number => {
  if (value < SPREADSHEET_DAYS_MAX) return Math.round(SPREADSHEET_EPOCH_MS + value * DAY_MS);
  if (value > TICKS.min && value < TICKS.max) {
    return Math.round(TICKS.epochMs + value / TICKS.perMs);
  }
  let ms = value * 1000;
  // Infer the unit of the Unix timestamp by assuming that no log is dated after the year 5000.
  while (ms > 1e14 && ms < Infinity) ms /= 1000;
  return Math.round(ms);
};
