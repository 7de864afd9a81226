/** Where the rows of measures go: to a file for each measure, or to standard output. */
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { Measure, Row } from '../../integrations/event-log/measures/measure.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { makeWritableFolder, writeFailure } from '../../runtime/files/system-errors.ts';
import { csvHeader, csvLine, jsonLine, tableOf } from './row-text.ts';

export interface RowOutlet {
  readonly give: (measure: Measure, row: Row) => void;
  /** After the last row. */
  readonly end: () => void;
}

/** A file for each measure, which has its header even if there are no rows. */
export const toFiles = (
  folder: string,
  measures: readonly Measure[],
  isJson: boolean,
): RowOutlet => {
  makeWritableFolder(folder);
  const fileOf = (measure: Measure): LineFile => {
    const file = new LineFile(join(folder, `${measure.name}.${isJson ? 'jsonl' : 'csv'}`));
    if (!isJson) file.write(csvHeader(measure));
    return file;
  };
  const files = new Map(measures.map((measure) => [measure, fileOf(measure)]));
  return {
    give: (measure, row) =>
      files.get(measure)?.write(isJson ? jsonLine(row) : csvLine(measure, row)),
    end: () => {
      for (const file of files.values()) file.end();
    },
  };
};

/** Text is written in pieces of this many characters. */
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

/** Each row names its measure. */
export const toJsonLines = (print: Print): RowOutlet => ({
  give: ({ name }, row) => print(jsonLine({ measure: name, ...row })),
  end: () => {},
});

/** One table, or several with their names above and an empty line between. */
export const toCsv = (print: Print, measures: readonly Measure[]): RowOutlet => {
  const [only, ...others] = measures;
  let last: Measure | undefined;
  if (only && others.length === 0) {
    last = only;
    print(csvHeader(only));
  }
  return {
    give: (measure, row) => {
      if (measure !== last) {
        print(`${last ? '\n' : ''}${measure.name}\n${csvHeader(measure)}`);
        last = measure;
      }
      print(csvLine(measure, row));
    },
    end: () => {},
  };
};

/** Tables for people, of which only the first rows are shown. */
export const toTables = (
  print: Print,
  measures: readonly Measure[],
  rowsMax: number,
): RowOutlet => {
  const tables = new Map(measures.map((measure) => [measure, { rows: [] as Row[], count: 0 }]));
  return {
    give: (measure, row) => {
      const table = tables.get(measure);
      if (!table) return;
      table.count += 1;
      if (table.count <= rowsMax) table.rows.push(row);
    },
    end: () => {
      let isShortened = false;
      for (const [measure, { rows, count }] of tables) {
        isShortened ||= count > rows.length;
        const title = `${measure.name}: ${measure.title}`;
        const more = count > rows.length ? `\n  and ${count - rows.length} more rows` : '';
        print(count === 0 ? `${title}: none\n` : `${title}\n${tableOf(measure, rows)}${more}\n`);
      }
      if (isShortened) print('--csv, --json or --output give all rows.');
    },
  };
};
