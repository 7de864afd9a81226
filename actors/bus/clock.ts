/**
 * The clock of one node. XState's timers run on it, the bus stamps events with it, and `clock.wake`
 * asks for instants on it. It is monotonic and counts milliseconds from an arbitrary origin.
 */
import { type Days, HOLIDAY, WEEKDAYS } from '../../protocol/district/calendar.ts';

/** XState's `Clock` with the current time. */
export interface Clock {
  now(): number;
  setTimeout(fn: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}

/**
 * Watches for a suspension of the host, during which the clock stood still, and reports how long it
 * was.
 */
export type WatchSuspension = (jumped: (byMs: number) => void) => Suspension;

/** A running watch for suspensions of the host. */
export interface Suspension {
  /** Checks at once. Called before anything that depends on the time. */
  look(): void;
  stop(): void;
}

/** What a clock and a calendar on a wall show. */
export interface LocalTime {
  /** Since midnight. */
  readonly minute: number;
  /** As in `2026-12-24`. */
  readonly date: string;
}

/**
 * Returns a function that tells the time in a time zone, by default the host's. It is what a clock on
 * a wall there shows: in the night in which the clocks go back, an hour comes twice, and in the one
 * in which they go forward, an hour is missing. `wallMs` counts from the Unix epoch.
 */
export const localTimeIn = (timeZone?: string): ((wallMs: number) => LocalTime) => {
  // The first `DateTimeFormat` of a process takes 10 MB.
  if (timeZone === 'UTC') return timeInUtc;
  if (timeZone === undefined) {
    return (wallMs) => timeInUtc(wallMs - new Date(wallMs).getTimezoneOffset() * 60_000);
  }
  const clock = new Intl.DateTimeFormat('en', {
    timeZone,
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: 'numeric',
    minute: 'numeric',
    hourCycle: 'h23',
  });
  return (wallMs) => {
    const parts = new Map(clock.formatToParts(wallMs).map(({ type, value }) => [type, value]));
    return {
      minute: Number(parts.get('hour')) * 60 + Number(parts.get('minute')),
      date: `${parts.get('year')}-${parts.get('month')}-${parts.get('day')}`,
    };
  };
};

const timeInUtc = (ms: number): LocalTime => {
  const time = new Date(ms);
  const minute = time.getUTCHours() * 60 + time.getUTCMinutes();
  return { minute, date: time.toISOString().slice(0, 10) };
};

const DAY_MS = 86_400_000;

/**
 * The names that a day and the one before it have in the hours of plans. `date` as in `2026-12-24`;
 * holidays may lack the year.
 */
export const daysOf = (date: string, holidays: readonly string[]): Days => {
  const before = new Date(Date.parse(date) - DAY_MS).toISOString().slice(0, 10);
  return { today: namesOf(date, holidays), yesterday: namesOf(before, holidays) };
};

const namesOf = (date: string, holidays: readonly string[]): string[] => {
  const dates = [date, date.slice('2026-'.length)];
  const isHoliday = dates.some((one) => holidays.includes(one));
  return [...dates, isHoliday ? HOLIDAY : (WEEKDAYS[new Date(date).getUTCDay()] ?? '')];
};

/** The host's monotonic clock. */
export const realClock: Clock = {
  now: () => performance.now(),
  setTimeout: (fn, ms) => setTimeout(fn, ms),
  clearTimeout: (timer) => clearTimeout(timer as ReturnType<typeof setTimeout>),
};
