/**
 * Parses the timestamps of one log. A log has millions of timestamps on a few dates, so the last
 * date is cached, and the common time format is parsed without regular expressions.
 */
import {
  type DateOrder,
  detectDateOrder,
  guessDateOrder,
  isAmbiguous,
  parseTimeOfDay,
  parseTimestamp,
} from './timestamp-text.ts';

/**
 * Thrown when a date shows that earlier dates were parsed with the wrong order of day and month.
 */
export class DateOrderError extends Error {
  readonly order: DateOrder;

  constructor(order: DateOrder) {
    super('the guessed order of day and month was wrong');
    this.order = order;
  }
}

export class TimestampParser {
  /**
   * The first date for which the order of day and month had to be guessed. Cleared when a later
   * date confirms the guess.
   */
  guess: string | undefined;
  #order: DateOrder | undefined;
  #date: string | undefined;
  #dateMs = 0;

  constructor(order?: DateOrder) {
    this.#order = order;
  }

  /**
   * Parses a timestamp. Returns undefined if the text is invalid or has no date. Throws
   * `DateOrderError` if the log must be parsed again with a different date order.
   */
  read(text: string): number | undefined {
    const colon = text.indexOf(':');
    if (colon < 0) return parseTimestamp(text, this.#resolveOrder(text));
    const start = colon - (parseDigits(text, colon - 2, colon) >= 0 ? 2 : 1);
    const date = text.slice(0, start);
    if (date !== this.#date) {
      const day = date.replace(/[T ,]+$/, '');
      const dateMs = parseTimestamp(day, this.#resolveOrder(day));
      if (dateMs === undefined) return undefined;
      [this.#date, this.#dateMs] = [date, dateMs];
    }
    const timeMs = parseTimeFast(text, start) ?? parseTimeOfDay(text.slice(start));
    return timeMs === undefined ? undefined : this.#dateMs + timeMs;
  }

  #resolveOrder(text: string): DateOrder | undefined {
    if (this.#order !== undefined) return this.#order;
    this.#order = detectDateOrder(text);
    if (this.#order === undefined) {
      if (isAmbiguous(text)) this.guess ??= text;
    } else if (this.guess !== undefined) {
      if (this.#order !== guessDateOrder(this.guess)) throw new DateOrderError(this.#order);
      this.guess = undefined;
    }
    return this.#order;
  }
}

const CHAR_CODE_ZERO = 48;
/** Parses a range of decimal digits. Returns NaN if the range contains any other character. */
const parseDigits = (text: string, from: number, to: number): number => {
  let value = 0;
  for (let k = from; k < to; k += 1) {
    const digit = text.charCodeAt(k) - CHAR_CODE_ZERO;
    if (!(digit >= 0 && digit <= 9)) return Number.NaN;
    value = value * 10 + digit;
  }
  return value;
};

/**
 * Fast path for a time such as `15:00:00.1` that starts at `start`. Returns undefined for other
 * formats.
 */
const parseTimeFast = (text: string, start: number): number | undefined => {
  const [hour, minute] = [
    parseDigits(text, start, start + 2),
    parseDigits(text, start + 3, start + 5),
  ];
  const second = parseDigits(text, start + 6, start + 8);
  const point = start + 8;
  const decimals = Math.max(0, text.length - point - 1);
  const fractionMs = parseDigits(text, point + 1, text.length) * 10 ** (3 - decimals);
  const isTime = hour < 24 && minute < 60 && second < 60 && fractionMs >= 0;
  const hasPoint = text.length === point || text[point] === '.' || text[point] === ',';
  if (!isTime || !hasPoint) return undefined;
  return ((hour * 60 + minute) * 60 + second) * 1000 + Math.round(fractionMs);
};
