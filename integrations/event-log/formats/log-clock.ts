/**
 * Reads the times of one log. It has millions of them, on few days, so the last date is remembered,
 * and the usual form of the time of day is read without regular expressions.
 */
import {
  type DateOrder,
  guessedOrder,
  isAmbiguous,
  parseClock,
  provenOrder,
  timeOfDay,
} from './clock-text.ts';

/** A date proves another order than the one by which earlier dates were read. */
export class DateOrderError extends Error {
  readonly order: DateOrder;

  constructor(order: DateOrder) {
    super('the order of day and month is another');
    this.order = order;
  }
}

export class LogClock {
  /** The first date that was read by a guess, unless another date has proved the order. */
  guess: string | undefined;
  #order: DateOrder | undefined;
  #date: string | undefined;
  #dateMs = 0;

  constructor(order?: DateOrder) {
    this.#order = order;
  }

  /**
   * The time, or undefined if the text is no time with a date. Throws `DateOrderError` if the log has
   * to be read again, in this order.
   */
  read(text: string): number | undefined {
    const colon = text.indexOf(':');
    if (colon < 0) return parseClock(text, this.#orderOf(text));
    const start = colon - (digits(text, colon - 2, colon) >= 0 ? 2 : 1);
    const date = text.slice(0, start);
    if (date !== this.#date) {
      const day = date.replace(/[T ,]+$/, '');
      const dateMs = parseClock(day, this.#orderOf(day));
      if (dateMs === undefined) return undefined;
      [this.#date, this.#dateMs] = [date, dateMs];
    }
    const timeMs = quickTimeOfDay(text, start) ?? timeOfDay(text.slice(start));
    return timeMs === undefined ? undefined : this.#dateMs + timeMs;
  }

  #orderOf(text: string): DateOrder | undefined {
    if (this.#order !== undefined) return this.#order;
    this.#order = provenOrder(text);
    if (this.#order === undefined) {
      if (isAmbiguous(text)) this.guess ??= text;
    } else if (this.guess !== undefined) {
      if (this.#order !== guessedOrder(this.guess)) throw new DateOrderError(this.#order);
      this.guess = undefined;
    }
    return this.#order;
  }
}

const ZERO = 48;
/** NaN if there is anything else. */
const digits = (text: string, from: number, to: number): number => {
  let value = 0;
  for (let k = from; k < to; k += 1) {
    const digit = text.charCodeAt(k) - ZERO;
    if (!(digit >= 0 && digit <= 9)) return Number.NaN;
    value = value * 10 + digit;
  }
  return value;
};

/** `15:00:00.1` from this place to the end; undefined for other forms. */
const quickTimeOfDay = (text: string, start: number): number | undefined => {
  const [hour, minute] = [digits(text, start, start + 2), digits(text, start + 3, start + 5)];
  const second = digits(text, start + 6, start + 8);
  const point = start + 8;
  const places = Math.max(0, text.length - point - 1);
  const fractionMs = digits(text, point + 1, text.length) * 10 ** (3 - places);
  const isTime = hour < 24 && minute < 60 && second < 60 && fractionMs >= 0;
  const hasPoint = text.length === point || text[point] === '.' || text[point] === ',';
  if (!isTime || !hasPoint) return undefined;
  return ((hour * 60 + minute) * 60 + second) * 1000 + Math.round(fractionMs);
};
