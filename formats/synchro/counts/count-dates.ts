/**
 * Reads the dates of volume files, and chooses days among them. UTDF writes the month first, but a
 * spreadsheet may have saved the dates in the order or with the month names of its locale.
 */

import { formatList } from '../../../protocol/list-text.ts';
import { SynchroError } from '../utdf/tables.ts';

export interface CountDay {
  /** The date as the file spells it, or `iso` for a spreadsheet's serial number. */
  readonly date: string;
  /** Such as `2026-10-13`. Undefined if the text is no date. */
  readonly iso: string | undefined;
  readonly weekday: string | undefined;
  /** Such as `Tuesday 10/13/2026`. It names the month if the date could be read in two ways. */
  readonly label: string;
}

export type DateReader = (date: string) => CountDay;

const WEEKDAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const MONTHS =
  'January February March April May June July August September October November December'.split(
    ' ',
  );
export const DAY_MS = 86_400_000;
const SERIAL_NUMBER = /^[3-6]\d{4}$/;
/** The day 0 of a spreadsheet's serial numbers. */
const SERIAL_EPOCH_MS = Date.UTC(1899, 11, 30);

/** Returns the index of the name that `word` abbreviates with at least three letters, or -1. */
const findName = (names: readonly string[], word: string): number =>
  names.findIndex((name) => word.length >= 3 && name.toLowerCase().startsWith(word.toLowerCase()));

const toDate = (year: number, month: number, day: number): Date | undefined => {
  const date = new Date(Date.UTC(year < 100 ? 2000 + year : year, month - 1, day));
  return date.getUTCMonth() === month - 1 && date.getUTCDate() === day ? date : undefined;
};

/** Returns the date with the month first and with the day first. Often only one of them exists. */
const listReadings = (text: string): (Date | undefined)[] => {
  if (SERIAL_NUMBER.test(text)) return [new Date(SERIAL_EPOCH_MS + Number(text) * DAY_MS)];
  const parts = text.replace(/^(\d{4})(\d\d)(\d\d)$/, '$1-$2-$3').match(/\d+/g) ?? [];
  const [first = 0, second = 0, third] = parts.map(Number);
  const month = (text.match(/[a-z]+/gi) ?? [])
    .map((word) => findName(MONTHS, word) + 1)
    .find(Boolean);
  if (month && parts.length >= 2)
    return [first > 31 ? toDate(first, month, second) : toDate(second, month, first)];
  if (third === undefined) return [];
  if (first > 31) return [toDate(first, second, third)];
  if (/\d\.\s*\d+\./.test(text)) return [toDate(third, second, first)];
  return [toDate(third, first, second), toDate(third, second, first)];
};

/** Returns the orders of day and month for which some date has no other reading. */
const findOrders = (dates: Iterable<string>) => {
  const readings = [...new Set(dates)].map(listReadings).filter(({ length }) => length > 1);
  return {
    isMonthFirst: readings.some(([month, day]) => month && !day),
    isDayFirst: readings.some(([month, day]) => !month && day),
  };
};

/** Returns a warning if a date has two readings, and the other dates do not decide between them. */
export const describeGuessedOrder = (
  dates: readonly string[],
  readDate: DateReader,
): string | undefined => {
  const { isMonthFirst, isDayFirst } = findOrders(dates);
  const date = dates.find((one) => isAmbiguous(listReadings(one)));
  if (date === undefined || isMonthFirst !== isDayFirst) return undefined;
  const { iso } = readDate(date);
  return `“${date}” was read as ${iso} (${isDayFirst ? 'day' : 'month'} first); if that is wrong, write dates in the format ${iso}`;
};

const isAmbiguous = ([one, other]: readonly (Date | undefined)[]): boolean =>
  one !== undefined && other !== undefined && one.getTime() !== other.getTime();

/**
 * The reader returns the same object for all spellings of a day. The month comes first, unless one of
 * `dates` exists only with the day first.
 */
export const createDateReader = (dates: Iterable<string>): DateReader => {
  const { isDayFirst } = findOrders(dates);
  const read = (date: string): CountDay => {
    const readings = listReadings(date).filter((one) => one !== undefined);
    const day = readings.at(isDayFirst ? -1 : 0);
    if (!day) return { date, iso: undefined, weekday: undefined, label: date };
    const weekday = WEEKDAYS[day.getUTCDay()];
    const reading = isAmbiguous(readings)
      ? ` (${day.getUTCDate()} ${MONTHS[day.getUTCMonth()]})`
      : '';
    const iso = day.toISOString().slice(0, 10);
    const shown = SERIAL_NUMBER.test(date) ? iso : date;
    return { date: shown, iso, weekday, label: `${weekday} ${shown}${reading}` };
  };
  const known = new Map<string, CountDay>();
  return (date) => {
    const found = known.get(date);
    if (found) return found;
    const day = read(date);
    // The first spelling of a day stands for all others.
    const same = known.get(day.iso ?? date) ?? day;
    known.set(date, same).set(day.iso ?? date, same);
    return same;
  };
};

/**
 * Returns the days that any of `choices` selects. Each is a weekday, a date, or a range of either,
 * such as `tue..thu`. Throws `SynchroError` if a choice is invalid or selects no counted day.
 */
export const chooseDays = (
  days: readonly CountDay[],
  choices: readonly string[],
  readDate: DateReader,
): Set<CountDay> => {
  const undated = days.find(({ iso }) => iso === undefined);
  if (undated)
    throw new SynchroError(
      `--days needs dates such as 10/13/2026, but the counts have “${undated.date}”`,
    );
  return new Set(
    choices.flatMap((choice) => {
      const chosen = days.filter(parseChoice(choice, readDate));
      if (chosen.length > 0) return chosen;
      throw new SynchroError(
        `--days ${choice} selects no counted day; the counts have ${formatList(days.map(({ label }) => label))}`,
      );
    }),
  );
};

const splitRange = (choice: string): string[] =>
  choice.split(/^[a-z]+-[a-z]+$/i.test(choice) ? '-' : '..');

/** True for a weekday or a range of weekdays, and false for dates. */
export const namesWeekdays = (choice: string): boolean =>
  splitRange(choice).every((end) => findName(WEEKDAYS, end) >= 0);

const parseChoice = (choice: string, readDate: DateReader): ((day: CountDay) => boolean) => {
  const ends = splitRange(choice);
  const [from = -1, until = from] = ends.map((end) => findName(WEEKDAYS, end));
  const [first, last = first] = ends.map((end) => readDate(end).iso ?? '');
  if (ends.length <= 2 && from >= 0 && until >= 0) {
    const countDays = (to: number) => (to - from + WEEKDAYS.length) % WEEKDAYS.length;
    return ({ weekday = '' }) => countDays(WEEKDAYS.indexOf(weekday)) <= countDays(until);
  }
  if (ends.length <= 2 && first && last) return ({ iso = '' }) => iso >= first && iso <= last;
  throw new SynchroError(
    `--days has “${choice}” instead of a weekday, a date or a range, such as tue..thu or 2026-10-13`,
  );
};
