/**
 * Parses the timestamp formats that controllers, databases and spreadsheets write. The result is
 * local time in milliseconds since 1970. A UTC offset in the text is ignored.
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
const TIME_OF_DAY =
  /^(\d{1,2}):(\d{2})(?::(\d{2})(?:[.,:](\d+))?)? *([ap]\.?m\.?)? *(?:Z|UTC|GMT|[+-]\d{2}(?::?\d{2})?)?$/i;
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

/** The order of day and month in a numeric date such as `13/05/2024`. */
export type DateOrder = 'dayFirst' | 'monthFirst';

/** Parses a timestamp. Returns undefined if the text is invalid or has no date. */
export const parseTimestamp = (text: string, order?: DateOrder): number | undefined => {
  const trimmed = text.trim();
  if (NUMBER.test(trimmed)) return parseNumericTimestamp(Number(trimmed.replace(',', '.')));
  const date = parseDate(trimmed, order);
  if (!date) return undefined;
  const dayMs = Date.UTC(date.year < 100 ? 2000 + date.year : date.year, date.month - 1, date.day);
  const isValidDate =
    new Date(dayMs).getUTCDate() === date.day && date.month >= 1 && date.month <= 12;
  const timeMs = parseTimeOfDay(date.time ?? '0:00');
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

/**
 * Parses a time such as `15:00:00.1` or `3:00 PM` into milliseconds since midnight. Ignores a UTC
 * offset.
 */
export const parseTimeOfDay = (text: string): number | undefined => {
  const [, hour, minute, second = '0', fraction = '0', meridiem] =
    TIME_OF_DAY.exec(text.trim()) ?? [];
  if (hour === undefined) return undefined;
  const hours =
    meridiem === undefined ? Number(hour) : (Number(hour) % 12) + (/^p/i.test(meridiem) ? 12 : 0);
  const [minutes, seconds] = [Number(minute), Number(second)];
  if (hours > 23 || minutes > 59 || seconds > 59) return undefined;
  const fractionMs = Math.round(Number(`0.${fraction}`) * 1000);
  return ((hours * 60 + minutes) * 60 + seconds) * 1000 + fractionMs;
};

const parseNumericTimestamp = (value: number): number => {
  if (value < SPREADSHEET_DAYS_MAX) return Math.round(SPREADSHEET_EPOCH_MS + value * DAY_MS);
  let ms = value * 1000;
  // Infer the unit of the Unix timestamp by assuming that no log is dated after the year 5000.
  while (ms > 1e14) ms /= 1000;
  return Math.round(ms);
};
