/**
 * Reads CSV records. Papa Parse decides where a record ends, and splits it into fields. These are two
 * steps, because the readers find the separator in a header, which can follow a title and can change.
 */
import Papa from 'papaparse';
import { type CreateLineError, type LineBatch, LineSplitter, type ReportLine } from './lines.ts';

export const SEPARATORS = [',', ';', '\t', '|'];
/** Maximum length of a record. A spreadsheet that saves all its 16,384 columns stays below it. */
export const ROW_LENGTH_MAX = 65_536;

/** One line, or several if a quoted value has line breaks. */
export interface CsvRecord {
  readonly text: string;
  /** The number of its first line, starting at 1. */
  readonly line: number;
}

const hasQuote = (text: string): boolean => text.includes('"');

/** The quotes of a valid record mean the same if all possible separators count as one. */
const withCommas = (text: string): string => text.replace(/[;\t|]/g, ',');

const classifyQuotes = (line: string): 'closed' | 'open' | 'malformed' => {
  const { errors } = Papa.parse(`\n${withCommas(line)}\n`, { delimiter: ',', newline: '\n' });
  if (errors.some(({ code }) => code === 'InvalidQuotes')) return 'malformed';
  return errors.length > 0 ? 'open' : 'closed';
};

const describeJoin = ({ text, line }: CsvRecord): string =>
  `has a quote that joins the rows up to the quote in line ${line + text.split('\n').length - 1}; ` +
  'remove both quotes, or the line breaks between them';

/** Joins lines while a quoted value is open. Throws if the quote that should close it is malformed. */
export class RecordJoiner {
  readonly #createError: CreateLineError;
  #open: CsvRecord | undefined;

  constructor(createError: CreateLineError) {
    this.#createError = createError;
  }

  write({ lines, first, isUnterminated }: LineBatch): CsvRecord[] {
    const quoted = lines.filter(hasQuote);
    if (!this.#open && splitQuoted(quoted.map(withCommas), ','))
      return lines.map((text, k) => ({ text, line: first + k }));
    const records: CsvRecord[] = [];
    lines.forEach((text, k) => {
      const open = this.#open;
      const record = open ? { ...open, text: `${open.text}\n${text}` } : { text, line: first + k };
      let isOpen = open !== undefined;
      if (hasQuote(text)) {
        const quotes = classifyQuotes(open ? `"${text}` : text);
        if (open && quotes === 'malformed')
          throw this.#createError(open.line, describeJoin(record));
        // A last line without a line break may be truncated, which is for its reader to judge.
        isOpen = quotes === 'open' && (isOpen || !isUnterminated);
      }
      this.#open = isOpen ? record : undefined;
      if (!isOpen) records.push(record);
      else if (record.text.length > ROW_LENGTH_MAX) this.end();
    });
    return records;
  }

  /** Throws if a quoted value is still open. */
  end(): void {
    if (!this.#open) return;
    throw this.#createError(
      this.#open.line,
      `has a quote that is not closed within ${ROW_LENGTH_MAX.toLocaleString('en')} characters; close or remove it`,
    );
  }
}

/**
 * Yields the records of a text or of its chunks in batches, so that they are never all in memory.
 * `onLine` receives the first line number of each batch.
 */
export function* readRecords(
  text: string | Iterable<string>,
  createError: CreateLineError,
  onLine?: ReportLine,
): Generator<CsvRecord[]> {
  const lines = new LineSplitter(ROW_LENGTH_MAX, createError);
  const records = new RecordJoiner(createError);
  for (const chunk of typeof text === 'string' ? [text] : text) {
    for (let at = 0; at < chunk.length; at += ROW_LENGTH_MAX) {
      const batch = lines.write(chunk.slice(at, at + ROW_LENGTH_MAX));
      onLine?.(batch.first);
      yield records.write(batch);
    }
  }
  yield records.write(lines.end());
  records.end();
}

interface RowTest {
  readonly separator: string;
  /** True if the cells fit the columns of the table. `isLast` marks the record's last line. */
  readonly isRow: (cells: readonly string[], isLast: boolean) => boolean;
  readonly createError: CreateLineError;
}

/**
 * Throws if a line inside a record is itself a row of the table. Two stray quotes, such as ditto marks,
 * are valid CSV, so only the columns can tell the rows between them from a value with line breaks.
 */
export const assertSingleRow = (
  record: CsvRecord,
  { separator, isRow, createError }: RowTest,
): void => {
  if (!record.text.includes('\n')) return;
  const lines = record.text.replaceAll('"', '').split('\n').slice(1);
  const rows = lines.map((line) => line.split(separator).map((cell) => cell.trim()));
  if (rows.some((cells, k) => isRow(cells, k === rows.length - 1)))
    throw createError(record.line, describeJoin(record));
};

/** The fast path for records without quotes. With Papa Parse, an event log takes 80% longer to read. */
const splitUnquoted = (text: string, separator: string): string[] => {
  const fields: string[] = [];
  let at = 0;
  for (let end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, at)) {
    fields.push(text.slice(at, end));
    at = end + 1;
  }
  fields.push(text.slice(at));
  return fields;
};

/** Returns undefined if a quote is malformed. */
const splitQuoted = (texts: readonly string[], delimiter: string): string[][] | undefined => {
  // Papa Parse treats the start and the end of a text differently, so those are empty lines.
  const { data, errors } = Papa.parse<string[]>(['', ...texts, ''].join('\n'), {
    delimiter,
    newline: '\n',
  });
  return errors.length === 0 && data.length === texts.length + 2 ? data.slice(1, -1) : undefined;
};

/** Returns the fields of a record. Quotes that enclose no whole field, as in `"A" Street`, are text. */
export const splitRecord = (text: string, separator: string): string[] =>
  (hasQuote(text) && splitQuoted([text], separator)?.[0]) || splitUnquoted(text, separator);

/** Like `splitRecord` for each record, and several times as fast on records with quotes. */
export const splitRecords = (records: readonly CsvRecord[], separator: string): string[][] => {
  const texts = records.map(({ text }) => text);
  return (
    (texts.some(hasQuote) && splitQuoted(texts, separator)) ||
    texts.map((text) => splitRecord(text, separator))
  );
};
