/** Converts the rows of a table to events, and reports the rows that it skips or has to guess. */
import { LogError } from '../log-error.ts';
import { EVENT_NUMBER_MAX, type LogEvent } from '../log-event.ts';
import { formatCount, formatTime } from '../message-text.ts';
import { formatCell, normaliseDeviceId, parseIntegerCell, quote } from './cells.ts';
import { chooseColumns, describeColumns, isMostly } from './column-choice.ts';
import {
  createEventRatings,
  DISTINCT_ROWS_MAX,
  EVENT_COLUMNS,
  type EventColumn,
  isEventNumber,
  isRowId,
  isTimeOfDay,
  isTimestampText,
  namesEvents,
} from './event-columns.ts';
import { inferEventHeader } from './event-header.ts';
import { TimestampParser } from './log-clock.ts';
import type { LogReader, ReaderContext } from './log-source.ts';
import { type Cells, type RowBatch, SAMPLE_ROWS, type TableReader } from './table.ts';
import { type DateOrder, guessDateOrder } from './timestamp-text.ts';

const DEVICE_ID_LENGTH_MAX = 200;
/** Maximum number of devices in one log. More of them suggest that the column holds something else. */
export const DEVICES_MAX = 20_000;
/**
 * Some programs omit the seconds when they are zero, which affects a small share of the rows. A
 * larger share has lost them.
 */
const ROWS_WITHOUT_SECONDS_SHARE_MAX = 0.25;

/** Creates a log reader for a table format. `dateOrder` is set if the format prescribes it. */
export const createTableLogReader = (readTable: TableReader, dateOrder?: DateOrder): LogReader =>
  async function* (source, context) {
    const parser = new EventParser(source.name, {
      ...context,
      dateOrder: context.dateOrder ?? dateOrder,
    });
    const spec = { ...EVENT_COLUMNS, inferHeader: inferEventHeader };
    for await (const batch of readTable(source, spec, context)) yield parser.parse(batch);
    parser.end();
  };

type Indexes = Partial<Record<EventColumn, number>>;

/** Thrown for an invalid cell. The parser adds the location of the row. */
class CellError extends Error {}

class EventParser {
  readonly #file: string;
  readonly #context: ReaderContext;
  readonly #clock: TimestampParser;
  readonly #indexesByHeader = new Map<string, Indexes>();
  /** The device id for each cell value. A log has few, so each is validated once. */
  readonly #devices = new Map<unknown, string>();
  readonly #counts = { rows: 0, outOfRange: 0, withoutDevice: 0, withoutSeconds: 0 };
  #firstWithoutSeconds: string | undefined;

  constructor(file: string, context: ReaderContext) {
    this.#file = file;
    this.#context = context;
    this.#clock = new TimestampParser(context.dateOrder);
  }

  /** Throws `LogError`, except for an invalid last line, which is reported as truncated. */
  parse(batch: RowBatch): LogEvent[] {
    const indexes = this.#indexesOf(batch);
    const events: LogEvent[] = [];
    let index = 0;
    try {
      for (const row of batch.rows) {
        const event = this.#parseRow(row, indexes);
        // Databases mark gaps with a code of -1.
        if (isEventNumber(event.code) && isEventNumber(event.parameter)) events.push(event);
        else this.#counts.outOfRange += 1;
        index += 1;
      }
    } catch (error) {
      if (!(error instanceof CellError)) throw error;
      const location = batch.locate(index);
      if (!batch.isUnterminated) throw new LogError(`${location}: ${error.message}`);
      const line = location.slice(this.#file.length + 1);
      this.#context.note(`${this.#file} is truncated at line ${line}; using the readable part`);
    }
    this.#counts.rows += index;
    return events;
  }

  /** Reports what concerns the whole log. Throws `LogError` if its times have no seconds. */
  end(): void {
    const { rows, outOfRange, withoutDevice, withoutSeconds } = this.#counts;
    if (withoutSeconds > Math.max(1, rows * ROWS_WITHOUT_SECONDS_SHARE_MAX)) {
      throw new LogError(
        `${this.#file}: times such as ${this.#firstWithoutSeconds} have no seconds, so events ` +
          'cannot be told apart; export the log again, without saving it from a spreadsheet',
      );
    }
    if (outOfRange > 0) {
      const range = `0 to ${EVENT_NUMBER_MAX}`;
      this.#warn(
        `skipped ${formatCount(outOfRange, 'row')} with a code or parameter outside ${range}`,
      );
    }
    if (withoutDevice > 0) {
      const device = quote(this.#context.device);
      this.#warn(
        `assigned ${formatCount(withoutDevice, 'row')} with an empty DeviceId to ${device}`,
      );
    }
    const { guess } = this.#clock;
    if (guess === undefined) return;
    const day = formatTime(this.#clock.read(guess) ?? 0).slice(0, 10);
    if (guessDateOrder(guess) === 'dayFirst') {
      this.#context.describe?.(`${quote(guess)} as ${day}`);
    } else {
      this.#warn(
        `${quote(guess)} was parsed as ${day} (month first); if that is wrong, write dates in the format ${day}`,
      );
    }
  }

  #warn(text: string): void {
    this.#context.note(`${this.#file}: ${text}`);
  }

  #indexesOf({ header, rows }: RowBatch): Indexes {
    const key = header.join('\n');
    const known = this.#indexesByHeader.get(key);
    if (known) return known;
    const sample = { header, rows: rows.slice(0, SAMPLE_ROWS) };
    const ratings = createEventRatings(this.#context.knownDevices);
    const { indexes, warnings } = chooseColumns(sample, EVENT_COLUMNS, ratings);
    const valuesOf = (index = -1) => sample.rows.map((row) => row[index]);
    if (!isMostly(valuesOf(indexes.TimeStamp), isTimeOfDay)) delete indexes.Date;
    if (namesEvents(valuesOf(indexes.DeviceId), valuesOf(indexes.EventId))) delete indexes.DeviceId;
    for (const warning of warnings) this.#warn(warning);
    if (sample.rows.length > DISTINCT_ROWS_MAX && isRowId(valuesOf(indexes.EventId))) {
      throw new LogError(
        `${this.#file}: ${quote(header[indexes.EventId ?? 0])} holds row numbers, not event codes; ` +
          'name the column with the codes EventCode',
      );
    }
    for (const phrase of describeColumns(header, indexes)) this.#context.describe?.(phrase);
    this.#indexesByHeader.set(key, indexes);
    return indexes;
  }

  #parseRow(row: Cells, indexes: Indexes): LogEvent {
    const { TimeStamp = 0, Date: date, DeviceId, EventId = 0, Parameter = 0 } = indexes;
    const time = date === undefined ? row[TimeStamp] : joinDateAndTime(row[date], row[TimeStamp]);
    return {
      at: this.#parseTime(time),
      device: DeviceId === undefined ? this.#context.device : this.#parseDevice(row[DeviceId]),
      code: requireInteger(row[EventId], 'EventId'),
      parameter: requireInteger(row[Parameter], 'Parameter'),
      offsetMinutes: this.#clock.offsetMinutes,
    };
  }

  #parseTime(value: unknown): number {
    if (value instanceof Date && !Number.isNaN(value.getTime())) return value.getTime();
    const at = this.#clock.read(typeof value === 'string' ? value : formatCell(value));
    if (at === undefined) {
      const remedy = /^\s*\d{1,2}:\d{2}/.test(formatCell(value))
        ? 'it has no date; export the log again with full timestamps, not as a spreadsheet displays them'
        : 'check the order of the columns, or use the format 2024-05-13 15:00:00.1';
      throw new CellError(`cannot parse the TimeStamp ${quote(value)}; ${remedy}`);
    }
    if (!this.#clock.hasSeconds) {
      this.#counts.withoutSeconds += 1;
      this.#firstWithoutSeconds ??= quote(value);
    }
    return at;
  }

  #parseDevice(value: unknown): string {
    const device = this.#devices.get(value) ?? this.#addDevice(value);
    if (device !== '') return device;
    this.#counts.withoutDevice += 1;
    return this.#context.device;
  }

  #addDevice(value: unknown): string {
    const device = normaliseDeviceId(value);
    const problem =
      (device.length > DEVICE_ID_LENGTH_MAX &&
        `exceeds the limit of ${DEVICE_ID_LENGTH_MAX} characters`) ||
      ((value instanceof Date || isTimestampText(device)) && 'is a timestamp') ||
      (this.#devices.size === DEVICES_MAX &&
        `exceeds the limit of ${formatCount(DEVICES_MAX, 'device')} in a log`);
    if (problem) {
      throw new CellError(
        `the DeviceId ${quote(device)} ${problem}; check the order of the columns`,
      );
    }
    this.#devices.set(value, device);
    return device;
  }
}

/** Joins two cells to a timestamp. Databases and spreadsheets may add midnight to the date. */
const joinDateAndTime = (date: unknown, time: unknown): string => {
  const day = date instanceof Date ? date.toISOString() : formatCell(date);
  return `${day.replace(/[T\s]\d{1,2}:.*/, '')} ${formatCell(time)}`;
};

const requireInteger = (value: unknown, column: EventColumn): number => {
  const number = parseIntegerCell(value);
  if (!Number.isNaN(number)) return number;
  throw new CellError(
    `${column} must be an integer, but is ${quote(value)}; correct or delete the row`,
  );
};
