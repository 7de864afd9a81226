/** Detects the format of a log from its content. File extensions such as `.dat` are ambiguous. */
import { LogError } from '../log-error.ts';
import { readCsvLog } from './csv-log.ts';
import { HEADER_BYTES_MAX, isEconolite, readEconoliteLog } from './econolite-log.ts';
import { isJournal, readJournalLog } from './journal-log.ts';
import { decodeLatin1 } from './latin1.ts';
import type { LogReader, LogSource } from './log-source.ts';
import { readMaxtimeLog } from './maxtime-log.ts';
import { readParquetLog } from './parquet-log.ts';

const SUPPORTED_FORMATS = 'CSV, Econolite .dat or .datZ, MAXTIME XML, or Parquet';

/** Returns the reader for the log's format. Throws `LogError` if the format is not supported. */
export const detectReader = async (source: LogSource): Promise<LogReader> => {
  const head = new Uint8Array(await source.slice(0, Math.min(source.byteLength, HEADER_BYTES_MAX)));
  const headText = decodeLatin1(head);
  // Accept an empty file, because a power failure can leave one among hundreds of valid files.
  if (head.length === 0) return async function* () {};
  if (isParquet(head)) return readParquetLog;
  if (isEconolite(head)) return readEconoliteLog;
  if (headText.startsWith('PK')) {
    throw new LogError(
      `${source.name} is a workbook or a zip archive; save the sheet as CSV, or extract the archive`,
    );
  }
  // Strip the byte order mark, and the zero bytes of UTF-16 text.
  const text = headText.replace(/^(ÿþ|þÿ|ï»¿)/, '').replaceAll('\0', '');
  if (/^\s*</.test(text)) return readMaxtimeLog;
  if (isJournal(text)) return readJournalLog;
  if (isText(text)) return readCsvLog;
  throw new LogError(`${source.name} has an unknown format; export it as ${SUPPORTED_FORMATS}`);
};

export const isParquet = (head: Uint8Array): boolean =>
  decodeLatin1(head.subarray(0, 4)) === 'PAR1';

/** True if the text contains no control characters other than tabs, form feeds and line breaks. */
const isText = (text: string): boolean =>
  [...text].every((character) => character >= ' ' || '\t\n\f\r'.includes(character));
