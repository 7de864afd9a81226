/**
 * Formats the tables of all commands for the width of the terminal, without omitting anything. The
 * cells of the widest columns are wrapped, and then the padding is dropped. Columns that still do
 * not fit continue in another table, which repeats the first column.
 */
import { stripVTControlCharacters } from 'node:util';
import Table from 'cli-table3';
import widthOf from 'string-width';
import { breakLine, columnsOf, splitWords, wrapLines } from './fitted-text.ts';

/** The spaces on each side of a cell. */
const PADDING = 1;

export type TableRow = readonly (string | number)[];

interface TableOptions {
  /** Defaults to the width of standard output. */
  readonly widthMax?: number;
  /** The alignment of all columns but the first. */
  readonly align?: 'left' | 'right';
}

interface Column {
  /** The heading and the values. */
  readonly cells: readonly string[];
  readonly width: number;
  /** The width of the longest word, but at most half of the table. */
  readonly widthMin: number;
}

const measureWidest = (texts: readonly string[]): number =>
  texts.reduce((widest, text) => Math.max(widest, widthOf(text)), 1);

const measureTable = (widths: readonly number[], padding = PADDING): number =>
  widths.reduce((sum, width) => sum + width + 2 * padding + 1, 1);

const measureNarrowest = (columns: readonly Column[], padding: number): number =>
  measureTable(
    columns.map(({ widthMin }) => widthMin),
    padding,
  );

const measureColumn = (cells: readonly string[], widthMax: number): Column => {
  const lines = cells.flatMap((cell) => cell.split('\n'));
  const half = Math.max(1, Math.floor((widthMax - measureTable([0, 0])) / 2));
  const widthMin = Math.min(half, measureWidest(lines.flatMap(splitWords)));
  return { cells, width: measureWidest(lines), widthMin };
};

const groupColumns = ([first, ...rest]: readonly Column[], widthMax: number): Column[][] => {
  if (!first) return [];
  let group = [first];
  const groups = [group];
  for (const column of rest) {
    if (measureNarrowest([...group, column], 0) > widthMax) {
      group = [first];
      groups.push(group);
    }
    group.push(column);
  }
  return groups;
};

const narrowColumns = (columns: readonly Column[], widthMax: number, padding: number): Column[] => {
  const narrowed = columns.map((column) => ({ ...column }));
  while (
    measureTable(
      narrowed.map(({ width }) => width),
      padding,
    ) > widthMax
  ) {
    const [widest] = narrowed
      .filter(({ width, widthMin }) => width > widthMin)
      .sort((a, b) => b.width - a.width);
    if (!widest) break;
    widest.width -= 1;
  }
  return narrowed;
};

const fitCell = (cell: string, width: number): string =>
  wrapLines(cell, width, '')
    .flatMap((line) =>
      widthOf(line) > width ? breakLine(stripVTControlCharacters(line), width) : line,
    )
    .join('\n');

export const formatTable = (
  head: readonly string[],
  rows: readonly TableRow[],
  { widthMax = columnsOf('stdout'), align = 'left' }: TableOptions = {},
): string => {
  const draw = (group: readonly Column[]) => {
    const padding = measureNarrowest(group, PADDING) > widthMax ? 0 : PADDING;
    const columns = narrowColumns(group, widthMax, padding);
    const frame = { head: [], border: [], 'padding-left': padding, 'padding-right': padding };
    const fitRow = (k: number) => columns.map(({ cells, width }) => fitCell(cells[k] ?? '', width));
    const body = rows.map((_, k) => fitRow(k + 1));
    const table = new Table({
      head: fitRow(0),
      colAligns: columns.map((_, k) => (k === 0 ? 'left' : align)),
      // Only rows of several lines need a rule between them.
      style: { ...frame, compact: !body.flat().some((cell) => cell.includes('\n')) },
    });
    for (const row of body) table.push(row);
    return String(table);
  };
  const columns = head.map((heading, k) =>
    measureColumn([heading, ...rows.map((row) => `${row[k] ?? ''}`)], widthMax),
  );
  return groupColumns(columns, widthMax).map(draw).join('\n');
};
