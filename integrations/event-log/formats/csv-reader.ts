/**
 * A lenient streaming CSV parser for files from databases, spreadsheets and text editors. It
 * detects the separator, and accepts lines before the header, quoted values and empty lines.
 */
import { splitLine } from '../../../protocol/csv-line.ts';
import { LogError } from '../log-error.ts';
import { type ColumnAliases, findColumns } from './column-names.ts';

/** The columns to read from a table, and which of them are required. */
export interface ColumnSpec<Column extends string> {
  readonly names: ColumnAliases<Column>;
  readonly required: readonly Column[];
}

export interface CsvLine {
  /** The line number, starting at 1. */
  readonly number: number;
  readonly fields: readonly string[];
}

const SEPARATORS = [',', ';', '\t', '|'];
/**
 * Maximum number of lines to search for the header. Exports have only a few lines before it, such
 * as a title, an address or `sep=;`.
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
  readonly #spec: ColumnSpec<Column>;
  #separator = ',';
  #width = 0;
  #line = 0;
  #buffer = '';
  #firstLine: string | undefined;

  constructor(file: string, spec: ColumnSpec<Column>) {
    this.#file = file;
    this.#spec = spec;
  }

  /**
   * Consumes a chunk of text and returns the lines that it completes. Throws `LogError` if no
   * header is found.
   */
  read(chunk: string): CsvLine[] {
    const text = this.#buffer + chunk;
    // Keep a trailing CR in the buffer, because a CRLF may be split across two chunks.
    const end = Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r', text.length - 2)) + 1;
    this.#buffer = text.slice(end);
    return end === 0 ? [] : this.#parseLines(text.slice(0, end));
  }

  /** Signals the end of the input. Returns the last line if it has no trailing line break. */
  end(): CsvLine[] {
    const lines = this.#parseLines(this.#buffer);
    this.#buffer = '';
    if (!this.columns) throw this.#missingHeaderError();
    return lines;
  }

  #parseLines(text: string): CsvLine[] {
    const lines = text.split(/\r\n|\n|\r/);
    if (lines.at(-1) === '') lines.pop();
    const parsed: CsvLine[] = [];
    for (const line of lines) {
      this.#line += 1;
      if (DECORATION.test(line)) continue;
      if (this.columns) parsed.push({ number: this.#line, fields: this.#parseFields(line) });
      else this.#tryHeader(line);
    }
    return parsed;
  }

  /**
   * Splits a line into fields. Throws `LogError` if an unquoted value contains the separator,
   * because the following fields would be misaligned.
   */
  #parseFields(line: string): string[] {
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
  #tryHeader(line: string): void {
    const { names, required } = this.#spec;
    this.#firstLine ??= line;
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
    if (this.#line >= LINES_BEFORE_HEADER_MAX) throw this.#missingHeaderError();
  }

  #missingHeaderError(): LogError {
    const { names, required } = this.#spec;
    if (this.#firstLine === undefined) return new LogError(`${this.#file} is empty`);
    const first = this.#firstLine;
    const headers = SEPARATORS.map((separator) => splitLine(first, separator));
    const [header = []] = headers.sort((one, other) => other.length - one.length);
    const found = findColumns(header, names);
    const missing = required.filter((column) => found[column] === undefined);
    const excerpt = first.length > 80 ? `${first.slice(0, 80)}…` : first;
    return new LogError(
      `${this.#file}:1 has no column ${missing.join(', ')} (found “${excerpt}”); ` +
        `start the file with a header such as ${Object.keys(names).join(',')}`,
    );
  }
}
