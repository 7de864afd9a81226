/**
 * A lenient streaming CSV parser for files from databases, spreadsheets and text editors. It
 * detects the separator, and accepts lines before the header, quoted values and empty lines.
 */
import { splitLine } from '../../../protocol/csv-line.ts';
import { LogError } from '../log-error.ts';
import { findColumns, type Names } from './column-names.ts';

/** The columns to read from a table, and which of them are required. */
export interface Wanted<Column extends string> {
  readonly names: Names<Column>;
  readonly required: readonly Column[];
}

export interface CsvLine {
  /** The line number, starting at 1. */
  readonly number: number;
  readonly fields: readonly string[];
}

const SEPARATORS = [',', ';', '\t', '|'];
/**
 * Limits the search for the header. Only a few lines precede it in exports, such as a title, an
 * address or `sep=;`.
 */
const LINES_BEFORE_HEADER_MAX = 20;
/**
 * Matches the lines that SQL Server adds: `-----,-----` below the header, and `(12 rows affected)`
 * at the end.
 */
const DECORATION = /^[-\s,;|\t]*$|^\(\d+ rows? affected\)$/i;

export class CsvReader<Column extends string> {
  /** The index of each column. Undefined until the header has been read. */
  columns: Partial<Record<Column, number>> | undefined;
  readonly #file: string;
  readonly #wanted: Wanted<Column>;
  #separator = ',';
  #width = 0;
  #line = 0;
  #rest = '';
  #first: string | undefined;

  constructor(file: string, wanted: Wanted<Column>) {
    this.#file = file;
    this.#wanted = wanted;
  }

  /**
   * Consumes a chunk of text and returns the lines that it completes. Throws `LogError` if no
   * header is found.
   */
  read(piece: string): CsvLine[] {
    const text = this.#rest + piece;
    // Keep a trailing CR in the buffer, because a CRLF may be split across two chunks.
    const end = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r', text.length - 2)) + 1;
    this.#rest = text.slice(end);
    return end === 0 ? [] : this.#linesOf(text.slice(0, end));
  }

  /** Ends the input, and returns the last line if it is unterminated. */
  end(): CsvLine[] {
    const lines = this.#linesOf(this.#rest);
    this.#rest = '';
    if (!this.columns) throw this.#withoutHeader();
    return lines;
  }

  #linesOf(text: string): CsvLine[] {
    const lines = text.split(/\r\n|\n|\r/);
    if (lines.at(-1) === '') lines.pop();
    const read: CsvLine[] = [];
    for (const line of lines) {
      this.#line += 1;
      if (DECORATION.test(line)) continue;
      if (this.columns) read.push({ number: this.#line, fields: this.#fieldsOf(line) });
      else this.#look(line);
    }
    return read;
  }

  /**
   * Splits a line into fields. Throws `LogError` if an unquoted value contains the separator,
   * because the following fields would be misaligned.
   */
  #fieldsOf(line: string): string[] {
    const fields = splitLine(line, this.#separator);
    if (fields.length > this.#width && fields.slice(this.#width).some((field) => field !== '')) {
      throw new LogError(
        `${this.#file}:${this.#line} has ${fields.length} values for ${this.#width} columns; ` +
          `put values that contain “${this.#separator}” in quotes`,
      );
    }
    return fields;
  }

  /** Accepts the line as the header if it contains all required columns. */
  #look(line: string): void {
    const { names, required } = this.#wanted;
    this.#first ??= line;
    for (const separator of SEPARATORS) {
      const header = splitLine(line, separator);
      const columns = findColumns(header, names);
      if (required.every((column) => columns[column] !== undefined)) {
        this.columns = columns;
        this.#separator = separator;
        this.#width = header.length;
        return;
      }
    }
    if (this.#line >= LINES_BEFORE_HEADER_MAX) throw this.#withoutHeader();
  }

  #withoutHeader(): LogError {
    const { names, required } = this.#wanted;
    if (this.#first === undefined) return new LogError(`${this.#file} is empty`);
    const first = this.#first;
    const headers = SEPARATORS.map((separator) => splitLine(first, separator));
    const [header = []] = headers.sort((one, other) => other.length - one.length);
    const found = findColumns(header, names);
    const missing = required.filter((column) => found[column] === undefined);
    const shown = first.length > 80 ? `${first.slice(0, 80)}…` : first;
    return new LogError(
      `${this.#file}:1 has no column ${missing.join(', ')} (found “${shown}”); ` +
        `start the file with a header such as ${Object.keys(names).join(',')}`,
    );
  }
}
