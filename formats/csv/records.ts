/**
 * Reads CSV records. Papa Parse splits them into fields. They are delimited before that, because the
 * readers find the separator in the text of a header, which can follow a title and can change.
 */
import Papa from 'papaparse';
import { type CreateLineError, type LineBatch, LineSplitter, type ReportLine } from './lines.ts';

export const SEPARATORS = [',', ';', '\t', '|'];
/** Maximum length of a record. A spreadsheet that saves all its 16,384 columns stays below it. */
export const ROW_LENGTH_MAX = 65_536;
/** Matches a line that ends inside a quoted value, if the line has an odd number of quotes. */
const OPEN_QUOTE = /(?:^|[,;\t|])"[^"]*(?:""[^"]*)*$/;

/** One line, or several if a quoted value has line breaks. */
export interface CsvRecord {
  readonly text: string;
  /** The number of its first line, starting at 1. */
  readonly line: number;
}

const hasOddQuotes = (text: string): boolean => {
  let isOdd = false;
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) isOdd = !isOdd;
  return isOdd;
};

/** A row has at least three cells. In prose, a space or a line break follows a comma. */
const containsRow = (value: string, separator: string): boolean => {
  const cells = value.split(separator).slice(1);
  return value.includes('\n') && cells.filter((cell) => !/^[ \n]/.test(cell)).length >= 2;
};

/**
 * True if a record of several lines is malformed, or has rows inside a value. Two stray quotes, such
 * as ditto marks, can be valid CSV. Only a separator that fits the quotes splits the record.
 */
const hasStrayQuotes = (text: string): boolean => {
  const separators = SEPARATORS.filter((separator) => text.includes(separator));
  const verdicts = separators.flatMap(
    (separator) =>
      splitQuoted([text], separator)?.[0]?.some((value) => containsRow(value, separator)) ?? [],
  );
  return separators.length > 0 && (verdicts.length === 0 || verdicts.includes(true));
};

/** Joins lines while a quoted value is open. Throws if that would join rows. */
export class RecordJoiner {
  readonly #createError: CreateLineError;
  #open: CsvRecord | undefined;

  constructor(createError: CreateLineError) {
    this.#createError = createError;
  }

  write({ lines, first, isUnterminated }: LineBatch): CsvRecord[] {
    const records: CsvRecord[] = [];
    lines.forEach((text, k) => {
      const open = this.#open;
      const record = open ? { ...open, text: `${open.text}\n${text}` } : { text, line: first + k };
      const isOdd = hasOddQuotes(text);
      const isOpen = open ? !isOdd : isOdd && !isUnterminated && OPEN_QUOTE.test(text);
      this.#open = isOpen ? record : undefined;
      if (open && !isOpen && hasStrayQuotes(record.text)) {
        throw this.#createError(
          open.line,
          `has a quote that joins the rows up to the quote in line ${first + k}; remove both quotes, or the line breaks between them`,
        );
      }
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

const hasQuote = (text: string): boolean => text.includes('"');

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
