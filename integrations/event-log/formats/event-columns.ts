/** Makes events of the rows of a table, whose values are text, numbers or dates. */

import { LogError } from '../log-error.ts';
import { EVENT_NUMBER_MAX, type LogEvent } from '../log-event.ts';
import { type DateOrder, guessedOrder } from './clock-text.ts';
import type { Wanted } from './csv-reader.ts';
import { LogClock } from './log-clock.ts';

export type EventColumn = 'TimeStamp' | 'DeviceId' | 'EventId' | 'Parameter';

/** The columns of a log. Many controllers write a log of their own, which does not name them. */
export const EVENT_COLUMNS: Wanted<EventColumn> = {
  names: {
    TimeStamp: ['DateTime', 'EventTime', 'Time'],
    DeviceId: [
      'Device',
      'SignalId',
      'Signal',
      'LocationIdentifier',
      'LocationId',
      'Location',
      'IntersectionId',
      'Intersection',
      'ControllerId',
      'TrafficSignal',
      'DeviceName',
      'Name',
    ],
    EventId: ['EventCode', 'EventTypeId', 'EventType', 'Event', 'Code'],
    Parameter: ['EventParameter', 'EventParam', 'Param'],
  },
  required: ['TimeStamp', 'EventId', 'Parameter'],
};

/** The values of a row: text, numbers or dates. */
export type EventValues = Readonly<Partial<Record<EventColumn, unknown>>>;

/** A whole number as tables have it: `82`, `82.0`, `82,0`; NaN for what is none. */
export const wholeNumberIn = (value: unknown): number => {
  if (typeof value !== 'string') return value === null ? Number.NaN : Number(value);
  const number = value.trim() === '' ? Number.NaN : Number(value);
  return Number.isNaN(number) ? Number(/^\s*(-?\d+),0*\s*$/.exec(value)?.[1]) : number;
};

/** The same cabinet has the same name in the log and in the file of detectors. */
export const deviceName = (value: unknown): string =>
  String(value ?? '')
    .trim()
    .replace(/^(\d+)[.,]0+$/, '$1');

/** Reads the rows of one table. */
export class EventRows {
  readonly #device: string;
  readonly #clock: LogClock;

  /** `device` is the cabinet of a log that names none. */
  constructor(device: string, order?: DateOrder) {
    this.#device = device;
    this.#clock = new LogClock(order);
  }

  /** Says how a date was read that may mean two days. */
  dateRemark(): string | undefined {
    const { guess } = this.#clock;
    if (guess === undefined || guessedOrder(guess) === 'dayFirst') return undefined;
    const day = new Date(this.#clock.read(guess) ?? 0).toISOString().slice(0, 10);
    return `“${guess}” was read as ${day}, with the month first; if that is wrong, write dates as ${day}`;
  }

  /**
   * The event, or undefined for numbers that no event has: databases mark gaps with -1. Throws
   * `LogError`; `place` is where the row stands.
   */
  event(values: EventValues, place: () => string): LogEvent | undefined {
    const event = {
      at: this.#time(values.TimeStamp, place),
      device: deviceName(values.DeviceId) || this.#device,
      code: numberIn(values, 'EventId', place),
      parameter: numberIn(values, 'Parameter', place),
    };
    return isNumberOfEvents(event.code) && isNumberOfEvents(event.parameter) ? event : undefined;
  }

  #time(value: unknown, place: () => string): number {
    const at = value instanceof Date ? value.getTime() : this.#clock.read(String(value ?? ''));
    if (at !== undefined && !Number.isNaN(at)) return at;
    const remedy = /^\s*\d{1,2}:\d{2}/.test(String(value))
      ? 'it has no date; export the log again with the whole time, not as a spreadsheet shows it'
      : 'write it as 2024-05-13 15:00:00.1';
    throw new LogError(`${place()}: the TimeStamp “${value}” cannot be read; ${remedy}`);
  }
}

const isNumberOfEvents = (value: number): boolean => value >= 0 && value <= EVENT_NUMBER_MAX;

const numberIn = (values: EventValues, column: EventColumn, place: () => string): number => {
  const number = wholeNumberIn(values[column]);
  if (Number.isInteger(number)) return number;
  throw new LogError(
    `${place()}: ${column} must be a whole number, but is “${values[column] ?? ''}”; correct or delete the row`,
  );
};
