/**
 * Writers for the result rows of `greenwave measures`: one file per measure, or standard output.
 */
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { MeasureRow } from '../../integrations/event-log/measures/compute-measures.ts';
import type { MeasureInfo, Row } from '../../integrations/event-log/measures/measure.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { makeWritableFolder, writeFailure } from '../../runtime/files/system-errors.ts';
import { csvHeader, csvLine, jsonLine, tableOf } from './row-text.ts';

export interface RowOutlet {
  readonly write: (row: MeasureRow) => void;
  /** Finishes the output. Must be called after the last row. */
  readonly end: () => void;
}

/** Writes one file per measure. A CSV file gets its header even if the measure has no rows. */
export const toFiles = (
  folder: string,
  measures: readonly MeasureInfo[],
  isJson: boolean,
): RowOutlet => {
  makeWritableFolder(folder);
  const fileOf = (measure: MeasureInfo): LineFile => {
    const file = new LineFile(join(folder, `${measure.name}.${isJson ? 'jsonl' : 'csv'}`));
    if (!isJson) file.write(csvHeader(measure));
    return file;
  };
  const files = new Map(measures.map((info) => [info.name, { info, file: fileOf(info) }]));
  return {
    write: ({ measure, values }) => {
      const target = files.get(measure);
      target?.file.write(isJson ? jsonLine(values) : csvLine(target.info, values));
    },
    end: () => {
      for (const { file } of files.values()) file.end();
    },
  };
};

/** Number of characters that are buffered before they are written to the file. */
const PIECE_LENGTH = 64 * 1024;

class LineFile {
  readonly #path: string;
  readonly #file: number;
  #text = '';

  constructor(path: string) {
    this.#path = path;
    this.#file = openSync(path, 'w');
  }

  write(line: string): void {
    this.#text += `${line}\n`;
    if (this.#text.length > PIECE_LENGTH) this.#flush();
  }

  end(): void {
    this.#flush();
    closeSync(this.#file);
  }

  #flush(): void {
    try {
      appendFileSync(this.#file, this.#text);
    } catch (error) {
      throw new OperatorError(writeFailure(this.#path, error));
    }
    this.#text = '';
  }
}

type Print = (line: string) => void;

/** Prints each row as a JSON line that includes the name of its measure. */
export const toJsonLines = (print: Print): RowOutlet => ({
  write: ({ measure, values }) => print(jsonLine({ measure, ...values })),
  end: () => {},
});

/**
 * Prints the rows as CSV. With several measures, each table is preceded by its name, and tables are
 * separated by a blank line.
 */
export const toCsv = (print: Print, measures: readonly MeasureInfo[]): RowOutlet => {
  const [only, ...others] = measures;
  let last: MeasureInfo | undefined;
  if (only && others.length === 0) {
    last = only;
    print(csvHeader(only));
  }
  return {
    write: (row) => {
      const measure = measures.find(({ name }) => name === row.measure);
      if (!measure) return;
      if (measure !== last) {
        print(`${last ? '\n' : ''}${measure.name}\n${csvHeader(measure)}`);
        last = measure;
      }
      print(csvLine(measure, row.values));
    },
    end: () => {},
  };
};

/** Prints human-readable tables, each limited to the first `rowsMax` rows. */
export const toTables = (
  print: Print,
  measures: readonly MeasureInfo[],
  rowsMax: number,
): RowOutlet => {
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
      let isShortened = false;
      for (const { measure, rows, count } of tables.values()) {
        isShortened ||= count > rows.length;
        const title = `${measure.name}: ${measure.title}`;
        const more = count > rows.length ? `\n  and ${count - rows.length} more rows` : '';
        print(count === 0 ? `${title}: none\n` : `${title}\n${tableOf(measure, rows)}${more}\n`);
      }
      if (isShortened) print('Use --csv, --json or --output to get all rows.');
    },
  };
};
