/**
 * Writers for the result rows of `greenwave measures`: one file per measure, or standard output.
 */
import { appendFileSync, closeSync, lstatSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { formatWriteError, makeWritableFolder } from '../../runtime/files/system-errors.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import type { MeasureRow } from '../../studies/measures/compute-measures.ts';
import type { MeasureInfo, Row } from '../../studies/measures/measure.ts';
import { formatCsvHeader, formatCsvRow, formatJsonRow, formatMeasureTable } from './row-text.ts';

export interface RowWriter {
  readonly write: (row: MeasureRow) => void;
  /** Finishes the output. Must be called after the last row. */
  readonly end: () => void;
}

/**
 * Writes one file per measure. A CSV file always has a header line, even if the measure has no
 * rows. A failed write removes the files that are incomplete.
 */
export const createFileWriter = (
  folder: string,
  measures: readonly MeasureInfo[],
  isJson: boolean,
): RowWriter => {
  makeWritableFolder(folder);
  const discard = () => {
    for (const { file } of files.values()) file.discard();
  };
  const openFile = (measure: MeasureInfo): LineFile => {
    const file = new LineFile(join(folder, `${measure.name}.${isJson ? 'jsonl' : 'csv'}`), discard);
    if (!isJson) file.write(formatCsvHeader(measure));
    return file;
  };
  const files = new Map(measures.map((info) => [info.name, { info, file: openFile(info) }]));
  return {
    write: ({ measure, values }) => {
      const target = files.get(measure);
      target?.file.write(isJson ? formatJsonRow(values) : formatCsvRow(target.info, values));
    },
    end: () => {
      for (const { file } of files.values()) file.end();
    },
  };
};

/** Number of characters that are buffered before they are written to the file. */
const BUFFER_LENGTH = 16 * 1024;

class LineFile {
  readonly #path: string;
  readonly #file: number;
  readonly #onFailure: () => void;
  #buffer = '';
  #isComplete = false;

  constructor(path: string, onFailure: () => void) {
    this.#onFailure = onFailure;
    this.#path = path;
    this.#file = openSync(path, 'w');
  }

  write(line: string): void {
    this.#buffer += `${line}\n`;
    if (this.#buffer.length > BUFFER_LENGTH) this.#flush();
  }

  end(): void {
    this.#flush();
    closeSync(this.#file);
    this.#isComplete = true;
  }

  discard(): void {
    const isFile = lstatSync(this.#path, { throwIfNoEntry: false })?.isFile();
    if (isFile && !this.#isComplete) rmSync(this.#path);
  }

  #flush(): void {
    try {
      appendFileSync(this.#file, this.#buffer);
    } catch (error) {
      this.#onFailure();
      throw new OperatorError(formatWriteError(this.#path, error));
    }
    this.#buffer = '';
  }
}

type Print = (line: string) => void;

/** Number of lines that are printed at once. A system call for each line would dominate the time. */
const BUFFERED_LINES = 500;

/** Creates a writer whose lines are printed in blocks. */
export const createBufferedWriter = (
  print: Print,
  createWriter: (print: Print) => RowWriter,
): RowWriter => {
  const lines: string[] = [];
  const flush = () => print(lines.splice(0).join('\n'));
  const { write, end } = createWriter((line) => {
    if (lines.push(line) === BUFFERED_LINES) flush();
  });
  return {
    write,
    end: () => {
      end();
      if (lines.length > 0) flush();
    },
  };
};

/** Prints each row as a JSON line that includes the name of its measure. */
export const createJsonLinesWriter = (print: Print): RowWriter => ({
  write: ({ measure, values }) => print(formatJsonRow({ measure, ...values })),
  end: () => {},
});

/**
 * Prints the rows as CSV. With several measures, each table is preceded by its name, and tables are
 * separated by a blank line.
 */
export const createCsvWriter = (print: Print, measures: readonly MeasureInfo[]): RowWriter => {
  const [only, ...others] = measures;
  let last: MeasureInfo | undefined;
  if (only && others.length === 0) {
    last = only;
    print(formatCsvHeader(only));
  }
  return {
    write: (row) => {
      const measure = measures.find(({ name }) => name === row.measure);
      if (!measure) return;
      if (measure !== last) {
        print(`${last ? '\n' : ''}${measure.name}\n${formatCsvHeader(measure)}`);
        last = measure;
      }
      print(formatCsvRow(measure, row.values));
    },
    end: () => {},
  };
};

/** Prints human-readable tables, each limited to the first `rowsMax` rows. */
export const createTableWriter = (
  print: Print,
  measures: readonly MeasureInfo[],
  rowsMax: number,
): RowWriter => {
  const tables = new Map(
    measures.map((measure) => [measure.name, { measure, rows: [] as Row[], count: 0 }]),
  );
  return {
    write: ({ measure, values }) => {
      const table = tables.get(measure);
      if (!table) return;
      table.count += 1;
      if (table.count <= rowsMax) table.rows.push(values);
    },
    end: () => {
      let isTruncated = false;
      for (const { measure, rows, count } of tables.values()) {
        isTruncated ||= count > rows.length;
        const title = `${measure.name}: ${measure.title}`;
        const more =
          count > rows.length ? `\n  and ${pluralise(count - rows.length, 'more row')}` : '';
        print(
          count === 0
            ? `${title}: none\n`
            : `${title}\n${formatMeasureTable(measure, rows)}${more}\n`,
        );
      }
      if (isTruncated) print('Use --csv, --json or --output to get all rows.');
    },
  };
};
