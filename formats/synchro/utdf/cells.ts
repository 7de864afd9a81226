/**
 * Reads the numeric cells of a UTDF file. Files are often edited in a spreadsheet, so a cell may be
 * empty or hold text such as `#REF!`. No such cell is replaced by a default in silence: the reader
 * rejects the file or reports a warning, and names the node, the column and the record.
 */
import { normaliseName } from '../../csv/column-names.ts';
import type { Warning } from '../../import/imported-district.ts';
import { describeAmbiguity, isInRange, listReadings, type Range } from './numbers.ts';
import type { Records } from './records.ts';
import { SynchroError, type Tables } from './tables.ts';

export type Warn = (warning: Warning) => void;

export const REMEDY = 'correct the file, or export it again';

/** A defect at one place of a UTDF file. `defect` describes it without the remedy. */
export class DefectError extends SynchroError {
  readonly defect: string;

  constructor(defect: string) {
    super(`${defect}; ${REMEDY}`);
    this.defect = defect;
  }
}

export const integers = (min: number, max: number): Range => ({ min, max, isInteger: true });

/** One column of one node in a table. */
export interface Column {
  /** The title of the table, such as `Phases`. */
  readonly table: string;
  /** Empty for the settings of the whole network. */
  readonly node: string;
  readonly records: Records | undefined;
  /** The key of the column, such as `d2`. */
  readonly key: string;
  /** The name of the column in messages, such as `phase 2`. */
  readonly label?: string;
}

/**
 * The cells of a column. Records are named as in the file, such as `Cycle Length`. Every method
 * that returns a number throws `SynchroError` if the cell is not a number within the range, unless
 * the tables have `onDefect`.
 */
export interface Cells {
  text(record: string): string | undefined;
  /** Reads a cell that may be empty. */
  optional(record: string, range: Range): number | undefined;
  /** Reads a cell that should have a value. If it is empty, warns of the consequence. */
  expected(record: string, range: Range, consequence: string): number | undefined;
  /** Reads a cell that must have a value. */
  required(record: string, range: Range): number;
  /** Reports a warning about the column. */
  warn(problem: string, consequence: string): void;
  /** Reports a damaged value like the other methods do. Returns NaN if the reading continues. */
  damaged(problem: string): number;
  /** Rejects the file because of a problem in the column, after which nothing can be read. */
  reject(problem: string): never;
}

/** Caches the keys of the readers' few record names, which are looked up for every cell. */
const recordKeys = new Map<string, string>();

const keyOf = (record: string): string => {
  if (!recordKeys.has(record)) recordKeys.set(record, normaliseName(record));
  return recordKeys.get(record) ?? record;
};

export const readCells = (
  { format, onDefect }: Pick<Tables, 'format' | 'onDefect'>,
  { table, node, records, key, label }: Column,
  onWarning: Warn,
): Cells => {
  const owner = node === '' ? 'the file' : `node ${node}`;
  const subject = label === undefined ? owner : `${label} of ${owner}`;
  const describe = (problem: string) => `${subject} ${problem} in [${table}]`;
  const text = (record: string) => records?.get(keyOf(record))?.get(key);
  const warn = (problem: string, consequence: string) =>
    onWarning({ place: node || `[${table}]`, message: `${describe(problem)}; ${consequence}` });
  const reject = (problem: string): never => {
    throw new DefectError(describe(problem));
  };
  const damaged = (problem: string): number => {
    if (!onDefect) return reject(problem);
    onDefect(describe(problem));
    return Number.NaN;
  };
  const optional = (record: string, range: Range) => {
    const cell = text(record);
    if (cell === undefined) return undefined;
    const readings = listReadings(cell, range, format);
    if (readings.length > 1) return damaged(`has ${record} ${describeAmbiguity(cell, readings)}`);
    const [value = Number.NaN] = readings;
    if (isInRange(value, range)) return value;
    const { min, max, isInteger } = range;
    const kind = isInteger ? 'an integer' : 'a number';
    return damaged(`has ${record} “${cell.slice(0, 40)}” instead of ${kind} from ${min} to ${max}`);
  };
  return {
    text,
    optional,
    warn,
    damaged,
    reject,
    expected: (record, range, consequence) => {
      if (text(record) === undefined) warn(`has no ${record}`, consequence);
      return optional(record, range);
    },
    required: (record, range) => optional(record, range) ?? damaged(`has no ${record}`),
  };
};
