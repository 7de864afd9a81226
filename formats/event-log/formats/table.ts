/**
 * The common form of CSV, JSON, Parquet and XML tables, and the lookup of columns by name. Case,
 * spaces and punctuation are ignored, so `Event ID` matches `event_id`.
 */
import { normaliseName } from '../../csv/column-names.ts';
import type { LogSource, Reporter } from './log-source.ts';

/** The number of rows whose content determines the columns of a log. */
export const SAMPLE_ROWS = 500;

export type Cells = readonly unknown[];

/** Consecutive rows with the same header. The header can change within a file. */
export interface RowBatch {
  readonly header: readonly string[];
  readonly rows: readonly Cells[];
  /** Returns the location of a row for error messages. */
  readonly locate: (index: number) => string;
  /** True if the batch is a last line without a line break, which may be truncated. */
  readonly isUnterminated?: boolean;
}

/** Returns a row's cells in all columns that have one of the names of `column`. */
type CellFinder<Column> = (column: Column) => readonly string[];

/** The columns to read from a table. */
export interface TableSpec<Column extends string = string> {
  /** The names that agencies and tools use for each column, the most specific one first. */
  readonly names: Readonly<Record<Column, readonly string[]>>;
  readonly required: readonly Column[];
  /** A valid header, for error messages. */
  readonly example: string;
  /** True if a `line` inside a quoted value of `record` has the content of a row. */
  isRow(line: CellFinder<Column>, record: CellFinder<Column>): boolean;
  /** Throws `LogError` if the table may not have so many rows. Readers call it as early as they can. */
  readonly checkRowCount?: (count: number) => void;
  /** Derives a header from the first rows of a file that has none, if their content permits it. */
  readonly inferHeader?: (rows: readonly (readonly string[])[]) => string[] | undefined;
}

/** Yields the rows of a table, in batches that are not empty. Throws `LogError`. */
export type TableReader = (
  source: LogSource,
  spec: TableSpec,
  reporter: Reporter,
) => AsyncIterable<RowBatch>;

/** A unit or a remark in brackets, as in `Timestamp (local)`, is not part of the name. */
export const normaliseColumn = (name: string): string =>
  normaliseName(name.replace(/(?<=\S)\s?\([^()]*\)\s*$/, ''));

/** Returns the indexes of the columns that have one of the names, in the order of the names. */
export const findColumns = (header: readonly string[], names: readonly string[]): number[] => {
  const found = header.map(normaliseColumn);
  return names.map(normaliseName).flatMap((name) => {
    return found.flatMap((other, index) => (other === name ? [index] : []));
  });
};

/** Returns the required columns that a header lacks. */
export const findMissingColumns = (
  header: readonly string[],
  { names, required }: TableSpec,
): string[] => required.filter((column) => findColumns(header, names[column] ?? []).length === 0);
