/**
 * Writers for the result rows of `greenwave measures`: one file per measure, or standard output.
 */
import { join } from 'node:path';
import { ignoreErrors } from '../../protocol/ignore-errors.ts';
import { writeOutputFiles } from '../../runtime/files/output-file.ts';
import { OutputSpool } from '../../runtime/files/output-spool.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import type { MeasureRow } from '../../studies/measures/compute-measures.ts';
import type { MeasureInfo, Row } from '../../studies/measures/measure.ts';
import { formatCsvHeader, formatCsvRow, formatJsonRow, formatMeasureTable } from './row-text.ts';

export interface RowWriter {
  readonly write: (row: MeasureRow) => void;
  /** Finishes the output. Must be called after the last row. */
  readonly end: () => void;
}

/** True if a text begins with the header of the measure, or with one of its rows in JSON. */
const isTableOf = (measure: MeasureInfo, head: string): boolean => {
  const [line = ''] = head.split(/\r?\n/, 1);
  const keys = ignoreErrors(() => Object.keys(JSON.parse(line))) ?? [];
  const isJsonRow = keys.length > 0 && keys.every((key) => measure.columns.includes(key));
  return isJsonRow || line === formatCsvHeader(measure);
};

/** Writes one file per measure. A CSV file always has a header line, even if the measure has no rows. */
export const createFileWriter = (
  folder: string,
  measures: readonly MeasureInfo[],
  isJson: boolean,
): RowWriter => {
  makeWritableFolder(folder);
  const openSpool = (measure: MeasureInfo): OutputSpool => {
    const path = join(folder, `${measure.name}.${isJson ? 'jsonl' : 'csv'}`);
    const isEarlierReport = (head: string) => isTableOf(measure, head);
    const spool = new OutputSpool({ path, kind: 'report', isEarlierReport });
    if (!isJson) spool.append(`${formatCsvHeader(measure)}\n`);
    return spool;
  };
  const tables = new Map(measures.map((info) => [info.name, { info, spool: openSpool(info) }]));
  return {
    write: ({ measure, values }) => {
      const table = tables.get(measure);
      table?.spool.append(`${isJson ? formatJsonRow(values) : formatCsvRow(table.info, values)}\n`);
    },
    end: () => {
      const spools = [...tables.values()].map(({ spool }) => spool);
      writeOutputFiles(spools.map((spool) => spool.end()));
      for (const spool of spools) spool.close();
    },
  };
};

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
