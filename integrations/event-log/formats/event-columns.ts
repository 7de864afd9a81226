/** Converts table rows to events. Cell values may be strings, numbers or dates. */

import { LogError } from '../log-error.ts';
import { EVENT_NUMBER_MAX, type LogEvent } from '../log-event.ts';
import type { ColumnSpec } from './csv-reader.ts';
import { TimestampParser } from './log-clock.ts';
import { type DateOrder, guessDateOrder } from './timestamp-text.ts';

export type EventColumn = 'TimeStamp' | 'DeviceId' | 'EventId' | 'Parameter';

/**
 * The columns of an event log. `DeviceId` is optional, because many controllers omit it from their
 * own logs.
 */
export const EVENT_COLUMNS: ColumnSpec<EventColumn> = {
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

/** The cells of a row: strings, numbers or dates. */
export type EventValues = Readonly<Partial<Record<EventColumn, unknown>>>;

/**
 * Parses an integer cell such as `82`, `82.0` or `82,0`. Returns NaN if the cell is not a number.
 */
export const parseIntegerCell = (value: unknown): number => {
  if (typeof value !== 'string') return value === null ? Number.NaN : Number(value);
  const number = value.trim() === '' ? Number.NaN : Number(value);
  return Number.isNaN(number) ? Number(/^\s*(-?\d+),0*\s*$/.exec(value)?.[1]) : number;
};

/** Normalises a device id, so that the ids in the log and in the detector file match. */
export const normaliseDeviceId = (value: unknown): string =>
  String(value ?? '')
    .trim()
    .replace(/^(\d+)[.,]0+$/, '$1');

/** Parses the rows of one table into events. */
export class EventRowParser {
  readonly #device: string;
  readonly #clock: TimestampParser;

  /** `device` is the default device id, used for rows that do not specify one. */
  constructor(device: string, order?: DateOrder) {
    this.#device = device;
    this.#clock = new TimestampParser(order);
  }

  /** Returns a warning if an ambiguous date was parsed as month-first. */
  dateWarning(): string | undefined {
    const { guess } = this.#clock;
    if (guess === undefined || guessDateOrder(guess) === 'dayFirst') return undefined;
    const day = new Date(this.#clock.read(guess) ?? 0).toISOString().slice(0, 10);
    return `“${guess}” was parsed as ${day} (month first); if that is wrong, write dates in the format ${day}`;
  }

  /**
   * Parses a row. Returns undefined if the code or parameter is out of range, because databases
   * mark gaps with -1. Throws `LogError`, with the row's location from `getLocation`.
   */
  parse(values: EventValues, getLocation: () => string): LogEvent | undefined {
    const event = {
      at: this.#parseTime(values.TimeStamp, getLocation),
      device: normaliseDeviceId(values.DeviceId) || this.#device,
      code: requireInteger(values, 'EventId', getLocation),
      parameter: requireInteger(values, 'Parameter', getLocation),
    };
    return isInEventRange(event.code) && isInEventRange(event.parameter) ? event : undefined;
  }

  #parseTime(value: unknown, getLocation: () => string): number {
    const at = value instanceof Date ? value.getTime() : this.#clock.read(String(value ?? ''));
    if (at !== undefined && !Number.isNaN(at)) return at;
    const remedy = /^\s*\d{1,2}:\d{2}/.test(String(value))
      ? 'it has no date; export the log again with full timestamps, not as a spreadsheet displays them'
      : 'use the format 2024-05-13 15:00:00.1';
    throw new LogError(`${getLocation()}: cannot parse the TimeStamp “${value}”; ${remedy}`);
  }
}

const isInEventRange = (value: number): boolean => value >= 0 && value <= EVENT_NUMBER_MAX;

const requireInteger = (
  values: EventValues,
  column: EventColumn,
  getLocation: () => string,
): number => {
  const number = parseIntegerCell(values[column]);
  if (Number.isInteger(number)) return number;
  throw new LogError(
    `${getLocation()}: ${column} must be an integer, but is “${values[column] ?? ''}”; correct or delete the row`,
  );
};
