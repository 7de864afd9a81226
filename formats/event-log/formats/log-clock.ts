/**
 * Parses the timestamps of one log. A log has millions of timestamps on a few dates, so the last
 * date is cached, and the common time format is parsed without regular expressions.
 */
import { parseDigits } from './cells.ts';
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

/**
 * A number is a timestamp only if it falls in this period. Otherwise, any column of ids or of
 * seconds since the start of a run would pass as dates.
 */
const NUMERIC_FROM_MS = Date.UTC(1990, 0);
const NUMERIC_TO_MS = Date.UTC(2100, 0);
/** Matches a number, or a timestamp without separators such as `20240513T150000`. */
const NUMERIC = /^\s*\d+([T _]\d{6})?([.,]\d+)?Z?\s*$/;

export class TimestampParser {
  /**
   * The first date for which the order of day and month had to be guessed. Cleared when a later
   * date confirms the guess.
   */
  guess: string | undefined;
  /** The UTC offset of the last timestamp, if it states one. */
  offsetMinutes: number | undefined;
  /** True if the last timestamp states seconds. */
  hasSeconds = true;
  #order: DateOrder | undefined;
  /** The text before the time of day in the last timestamp. */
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
    this.offsetMinutes = undefined;
    const colon = text.indexOf(':');
    this.hasSeconds = colon >= 0 || NUMERIC.test(text);
    if (colon < 0) return this.#readDate(text);
    const start = colon - (parseDigits(text, colon - 2, colon) >= 0 ? 2 : 1);
    const date = text.slice(0, start);
    if (date !== this.#date) {
      const dateMs = this.#readDate(date.trimEnd().replace(/[T,]$/, ''));
      if (dateMs === undefined) return undefined;
      [this.#date, this.#dateMs] = [date, dateMs];
    }
    const timeMs = parseTimeFast(text, start, colon) ?? this.#readTime(text.slice(start));
    return timeMs === undefined ? undefined : this.#dateMs + timeMs;
  }

  /** Parses a date, or a number that stands for a date or a timestamp. */
  #readDate(text: string): number | undefined {
    const at = parseTimestamp(text, this.#resolveOrder(text));
    const isPlausible = at !== undefined && at >= NUMERIC_FROM_MS && at < NUMERIC_TO_MS;
    return isPlausible || !NUMERIC.test(text) ? at : undefined;
  }

  #readTime(text: string): number | undefined {
    const time = parseTimeOfDay(text);
    this.offsetMinutes = time?.offsetMinutes;
    this.hasSeconds = time?.hasSeconds ?? false;
    return time?.ms;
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

/**
 * Fast path for a time such as `15:00:00.1` that starts at `start` and has its first colon at
 * `colon`. Returns undefined for other formats.
 */
const parseTimeFast = (text: string, start: number, colon: number): number | undefined => {
  const point = colon + 6;
  if (text.length < point || text[colon + 3] !== ':') return undefined;
  if (text.length > point && text[point] !== '.' && text[point] !== ',') return undefined;
  const hour = parseDigits(text, start, colon);
  const minute = parseDigits(text, colon + 1, colon + 3);
  const second = parseDigits(text, colon + 4, point);
  const decimals = Math.max(0, text.length - point - 1);
  const fractionMs = (parseDigits(text, point + 1, text.length) * 1000) / (SCALES[decimals] ?? 0);
  if (!(hour < 24 && minute < 60 && second < 60 && fractionMs < 1000)) return undefined;
  return ((hour * 60 + minute) * 60 + second) * 1000 + Math.round(fractionMs);
};

/** The powers of ten, for fractions of a second down to nanoseconds. */
const SCALES = Array.from({ length: 10 }, (_, decimals) => 10 ** decimals);
