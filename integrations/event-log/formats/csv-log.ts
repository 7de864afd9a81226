/** Reads CSV event logs, as exported by databases, controller software and spreadsheets. */
import { EncodingError, InputDecoder } from '../../../protocol/input-text.ts';
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { type CsvLine, CsvReader } from './csv-reader.ts';
import { EVENT_COLUMNS, type EventColumn, EventRowParser } from './event-columns.ts';
import type { LogReader, LogSource, ReaderContext } from './log-source.ts';

export const readCsvLog: LogReader = async function* (source, context) {
  const csv = new CsvReader(source.name, EVENT_COLUMNS);
  const rows = new EventRowParser(context.device, context.dateOrder);
  for await (const chunk of decodeText(source)) {
    yield parseEvents(csv.read(chunk), csv, { source, rows });
  }
  yield parseLastLine(csv, { source, rows }, context);
  const warning = rows.dateWarning();
  if (warning !== undefined) context.note(`${source.name}: ${warning}`);
};

interface ParseContext {
  readonly source: LogSource;
  readonly rows: EventRowParser;
}

const parseEvents = (
  lines: readonly CsvLine[],
  { columns = {} }: CsvReader<EventColumn>,
  { source, rows }: ParseContext,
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
    const event = rows.parse(values, () => `${source.name}:${number}`);
    if (event) events.push(event);
  }
  return events;
};

/**
 * Parses the unterminated last line, if any. If the line is invalid, the file is reported as
 * truncated and the line is skipped.
 */
const parseLastLine = (
  csv: CsvReader<EventColumn>,
  context: ParseContext,
  { note }: ReaderContext,
): LogEvent[] => {
  const lines = csv.end();
  try {
    return parseEvents(lines, csv, context);
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
    note(
      `${context.source.name} is truncated at line ${lines[0]?.number}; using the readable part`,
    );
    return [];
  }
};

/** Yields the text of a file in chunks. The encoding is detected from the first bytes. */
export async function* decodeText(source: LogSource): AsyncGenerator<string> {
  const decoder = new InputDecoder();
  try {
    for await (const bytes of source.stream()) yield decoder.write(bytes);
    yield decoder.end();
  } catch (error) {
    if (error instanceof EncodingError) throw new LogError(`${source.name}: ${error.message}`);
    throw error;
  }
}
