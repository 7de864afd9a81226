/** The columns of an event log: their names, and what their content looks like. */
import { EVENT_NUMBER_MAX } from '../log-event.ts';
import { formatCell, isIntegerCell, normaliseDeviceId, parseIntegerCell } from './cells.ts';
import { isMostly, type Rating } from './column-choice.ts';
import { TimestampParser } from './log-clock.ts';
import type { Cells, TableSpec } from './table.ts';
import { parseTimeOfDay } from './timestamp-text.ts';

export type EventColumn = 'TimeStamp' | 'Date' | 'DeviceId' | 'EventId' | 'Parameter';

/** The names of a column of device ids, in logs and in detector tables. */
export const DEVICE_NAMES: readonly string[] = [
  'DeviceId',
  'SignalId',
  'LocationIdentifier',
  'IntersectionId',
  'ControllerId',
  'LocationId',
  'SignalNumber',
  'IntersectionNumber',
  'SiteId',
  'Device',
  'Signal',
  'Intersection',
  'Controller',
  'TrafficSignal',
  'Location',
  'DeviceName',
];

/**
 * `DeviceId` is optional, because many controllers omit it from their own logs. `Date` is used if
 * `TimeStamp` holds only the time of day.
 */
export const EVENT_COLUMNS: TableSpec<EventColumn> = {
  names: {
    TimeStamp: [
      'TimeStamp',
      'DateTime',
      'EventTimeStamp',
      'EventDateTime',
      'EventTime',
      'LocalTime',
      'Time',
      'Date',
    ],
    Date: ['Date', 'EventDate', 'Day'],
    DeviceId: [...DEVICE_NAMES, 'Name'],
    EventId: ['EventCode', 'EventTypeId', 'EventId', 'EventType', 'Event', 'Code'],
    Parameter: ['EventParameter', 'EventParam', 'Parameter', 'Param'],
  },
  required: ['TimeStamp', 'EventId', 'Parameter'],
  example: 'TimeStamp,DeviceId,EventId,Parameter',
  isRow: (line) =>
    line('TimeStamp').some((cell) => cell === '' || hasDate(cell) || isTimeOfDay(cell)) &&
    line('EventId').some(isIntegerCell) &&
    line('Parameter').some(isIntegerCell),
};

/** True if the cell holds a date, with or without a time. */
export const hasDate = (value: unknown): boolean =>
  value instanceof Date || new TimestampParser().read(formatCell(value)) !== undefined;

/** True if the cell holds a time without a date. */
export const isTimeOfDay = (value: unknown): boolean =>
  typeof value === 'string' && parseTimeOfDay(value) !== undefined;

/** True if the cell holds both a date and a time, as text. */
export const isTimestampText = (value: unknown): boolean =>
  typeof value === 'string' && value.includes(':') && hasDate(value);

export const isEventNumber = (value: number): boolean => value >= 0 && value <= EVENT_NUMBER_MAX;

/** Any real log repeats a code, a parameter and a device id within this number of rows. */
export const DISTINCT_ROWS_MAX = 200;

/** True if a column identifies rows: it counts up or down, or none of its many values repeats. */
export const isRowId = (values: Cells): boolean => {
  if (values.length < 3 || new Set(values).size < values.length) return false;
  const numbers = values.map(parseIntegerCell);
  const steps = numbers.slice(1).map((number, k) => Math.sign(number - (numbers[k] ?? 0)));
  return values.length > DISTINCT_ROWS_MAX || steps.every((step) => step === steps[0]);
};

/** True if a column such as `Name` describes the event codes: each has one text, and they differ. */
export const namesEvents = (values: Cells, codes: Cells): boolean => {
  const pairs = new Set(values.map((value, k) => `${formatCell(codes[k])} ${formatCell(value)}`));
  const isRepeated = values.length >= 2 * pairs.size;
  const isText = !isMostly(values, isIntegerCell);
  return isText && isRepeated && new Set(values).size > 1 && pairs.size === new Set(codes).size;
};

/** Prefers the column with the finest resolution, since the others are dates, bins or upload times. */
const rateTimes: Rating = (values) => {
  const clock = new TimestampParser('monthFirst');
  const times = values.map((value) => {
    if (value instanceof Date) return value.getTime();
    const text = formatCell(value);
    return parseTimeOfDay(text)?.ms ?? clock.read(text);
  });
  if (!isMostly(times, (time) => time !== undefined)) return 0;
  const unitsMs = [86_400_000, 60_000, 1_000];
  const resolution = unitsMs.filter((ms) => times.some((time = 0) => time % ms !== 0)).length;
  return 1 + 2 * resolution + Number(isMostly(values, hasDate));
};

const rateNumbers: Rating = (values) => {
  if (!isMostly(values, (value) => isEventNumber(parseIntegerCell(value)))) return 0;
  if (isRowId(values)) return 1;
  return new Set(values).size === 1 ? 2 : 3;
};

/** Prefers the ids that the other file uses, then a column that is named as an id, then numbers. */
export const createDeviceRating =
  (knownDevices: ReadonlySet<string> | undefined): Rating =>
  (values, name) => {
    const ids = values.map(normaliseDeviceId);
    const isUnusable = ids.length > DISTINCT_ROWS_MAX && isRowId(ids);
    if (isUnusable || isMostly(ids, (id) => id === '' || id === 'NULL')) return 0;
    if (ids.some((id) => knownDevices?.has(id))) return 4;
    if (/(id|identifier|number)\W*$/i.test(name)) return 3;
    return isMostly(ids, isIntegerCell) ? 2 : 1;
  };

export const createEventRatings = (
  knownDevices: ReadonlySet<string> | undefined,
): Record<EventColumn, Rating> => ({
  TimeStamp: rateTimes,
  Date: (values) => Number(isMostly(values, hasDate)),
  DeviceId: createDeviceRating(knownDevices),
  EventId: rateNumbers,
  Parameter: rateNumbers,
});
