/** Detects the format of a file from its content. File extensions such as `.dat` are ambiguous. */
import {
  decodeHead,
  describeUndecodable,
  describeWorkbook,
  isXml,
} from '../../../protocol/input-text.ts';
import { LogError } from '../log-error.ts';
import { readCsvTable } from './csv-table.ts';
import { HEADER_BYTES_MAX, isEconolite, readEconoliteLog } from './econolite-log.ts';
import { createTableLogReader } from './event-table.ts';
import { isJournal, readJournalLog } from './journal-log.ts';
import { isJson, readJsonTable } from './json-table.ts';
import { isText } from './latin1.ts';
import type { LogReader, LogSource } from './log-source.ts';
import { readMaxtimeTable } from './maxtime-table.ts';
import { isParquet, readParquetTable } from './parquet-table.ts';
import type { TableReader } from './table.ts';

const SUPPORTED_FORMATS = 'CSV, JSON, Econolite .dat or .datZ, MAXTIME XML, or Parquet';

export interface Format<Reader> {
  readonly name: string;
  readonly read: Reader;
}

/** Returns the format of a log. Throws `LogError` if the format is not supported. */
export const detectLogFormat = async (source: LogSource): Promise<Format<LogReader>> => {
  const head = await readHead(source);
  const text = decodeHead(head);
  // Accept an empty file, because a power failure can leave one among hundreds of valid files.
  if (head.length === 0) return { name: 'an empty file', read: async function* () {} };
  if (isJournal(text)) return { name: 'a Greenwave journal', read: readJournalLog };
  if (isXml(text) && isText(text)) {
    const read = createTableLogReader(readMaxtimeTable, 'monthFirst');
    return { name: 'MAXTIME XML', read };
  }
  if (!isParquet(head) && isEconolite(head)) {
    return { name: 'Econolite binary', read: readEconoliteLog };
  }
  const table = findTableFormat(head);
  if (table) return { name: table.name, read: createTableLogReader(table.read) };
  throw createFormatError(source, head, SUPPORTED_FORMATS);
};

/** Returns the format of a detector table. Throws `LogError` if the format is not supported. */
export const detectTableFormat = async (source: LogSource): Promise<Format<TableReader>> => {
  const head = await readHead(source);
  const table = findTableFormat(head);
  if (table) return table;
  throw createFormatError(source, head, 'CSV, JSON or Parquet');
};

const createFormatError = ({ name }: LogSource, head: Uint8Array, formats: string): LogError => {
  const problem = describeUndecodable(head);
  return new LogError(
    problem ? `${name}: ${problem}` : `${name} has an unknown format; export it as ${formats}`,
  );
};

/** Reads the first bytes of a file. Throws `LogError` if the file is a workbook. */
const readHead = async (source: LogSource): Promise<Uint8Array> => {
  const head = new Uint8Array(await source.slice(0, Math.min(source.byteLength, HEADER_BYTES_MAX)));
  const workbook = describeWorkbook(head);
  if (workbook !== undefined) throw new LogError(`${source.name} is ${workbook}`);
  return head;
};

const findTableFormat = (head: Uint8Array): Format<TableReader> | undefined => {
  if (isParquet(head)) return { name: 'Parquet', read: readParquetTable };
  const text = decodeHead(head);
  if (isJson(text)) return { name: 'JSON', read: readJsonTable };
  return isText(text) ? { name: 'CSV', read: readCsvTable } : undefined;
};
