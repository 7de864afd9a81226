/** Changes single cells in the text of a UTDF file, in its own number format, and nothing else. */

import { assert } from '../../protocol/assert.ts';
import { formatCsvLine } from '../csv/csv-text.ts';
import { splitRecord } from '../csv/records.ts';
import type { Row } from './utdf/records.ts';
import type { Tables } from './utdf/tables.ts';

/** The cells that say to which node and timing plan a row belongs. */
const OWNER_COLUMNS = ['intid', 'planid'];
/** With three digits after it, a comma may separate thousands. */
const DECIMAL_COMMA = /^\d+,(?!\d{3}$)\d+$/;

/** `tables` must be those of `text`. A value of undefined empties the cell. */
export const createCellEditor = (text: string, tables: Tables) => {
  const { separator } = tables.format;
  // Lines are at the even indices, and their line breaks at the odd ones.
  const parts = text.split(/(\r\n|\n|\r)/);
  const lineBreak = parts[1] ?? '\n';
  const added = new Map<number, string[]>();
  const hasDecimalComma = [...tables.phases.values(), ...tables.lanes.values()].some((records) =>
    [...records.values()].some((row) => [...row.values()].some((cell) => DECIMAL_COMMA.test(cell))),
  );
  const open = (row: Row) => {
    const location = tables.locate(row);
    assert(location !== undefined, 'an edited row is in the file');
    const at = 2 * location.line;
    // The lines of a row become one part.
    const end = at + 2 * location.lineCount - 1;
    const record = parts.slice(at, end).join('');
    parts.fill('', at, end)[at] = record;
    // A cell keeps its spelling. It has as many separators in the file as in its value.
    const pieces = record.split(separator);
    const fields = splitRecord(record, separator).map((value) =>
      pieces.splice(0, value.split(separator).length).join(separator),
    );
    return { at, fields, columns: location.columns };
  };
  const format = (value: number | undefined, old = '') => {
    const cell = hasDecimalComma ? `${value ?? ''}`.replace('.', ',') : `${value ?? ''}`;
    return formatCsvLine([cell], { separator, quotesAll: old.startsWith('"') });
  };
  return {
    write: (row: Row, column: string, value: number | undefined): void => {
      const { at, fields, columns } = open(row);
      const index = columns.lastIndexOf(column);
      fields[index] = format(value, fields[index]);
      parts[at] = fields.join(separator);
    },
    /** Adds a record for the node of `row`, below that row. */
    add: (row: Row, record: string, values: ReadonlyMap<string, number | undefined>): void => {
      const { at, fields, columns } = open(row);
      const cells = columns.map((column, k) =>
        OWNER_COLUMNS.includes(column) ? (fields[k] ?? '') : format(values.get(column)),
      );
      added
        .getOrInsert(at, [])
        .push(cells.with(columns.indexOf('recordname'), record).join(separator));
    },
    toText: (): string =>
      parts.map((part, at) => [part, ...(added.get(at) ?? [])].join(lineBreak)).join(''),
  };
};
