/** Reads CSV event logs, as exported by databases, controller software and spreadsheets. */
import { EncodingError, InputDecoder } from '../../../protocol/input-text.ts';
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { type CsvLine, CsvReader } from './csv-reader.ts';
import { EVENT_COLUMNS, type EventColumn, EventRows } from './event-columns.ts';
import type { LogReader, LogSource, ReaderContext } from './log-source.ts';

export const readCsvLog: LogReader = async function* (source, context) {
  const csv = new CsvReader(source.name, EVENT_COLUMNS);
  const rows = new EventRows(context.device, context.dateOrder);
  for await (const piece of textOf(source)) {
    yield eventsOf(csv.read(piece), csv, { source, rows });
  }
  yield withoutHalfEvent(csv, { source, rows }, context);
  const remark = rows.dateRemark();
  if (remark !== undefined) context.note(`${source.name}: ${remark}`);
};

interface Reading {
  readonly source: LogSource;
  readonly rows: EventRows;
}

const eventsOf = (
  lines: readonly CsvLine[],
  { columns = {} }: CsvReader<EventColumn>,
  { source, rows }: Reading,
): LogEvent[] => {
  const { TimeStamp = -1, DeviceId = -1, EventId = -1, Parameter = -1 } = columns;
  const events: LogEvent[] = [];
  for (const { number, fields } of lines) {
    const values = {
      TimeStamp: fields[TimeStamp],
      DeviceId: fields[DeviceId],
      EventId: fields[EventId],
      Parameter: fields[Parameter],
    };
    const event = rows.event(values, () => `${source.name}:${number}`);
    if (event) events.push(event);
  }
  return events;
};

/**
 * Parses the unterminated last line, if any. If the line is invalid, the file is reported as
 * truncated and the line is skipped.
 */
const withoutHalfEvent = (
  csv: CsvReader<EventColumn>,
  reading: Reading,
  { note }: ReaderContext,
): LogEvent[] => {
  const lines = csv.end();
  try {
    return eventsOf(lines, csv, reading);
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
    note(
      `${reading.source.name} is truncated at line ${lines[0]?.number}; using the readable part`,
    );
    return [];
  }
};

/** Yields the text of a file in chunks. The encoding is detected from the first bytes. */
export async function* textOf(source: LogSource): AsyncGenerator<string> {
  const decoder = new InputDecoder();
  try {
    for await (const bytes of source.stream()) yield decoder.write(bytes);
    yield decoder.end();
  } catch (error) {
    if (error instanceof EncodingError) throw new LogError(`${source.name}: ${error.message}`);
    throw error;
  }
}
