/**
 * Formats the tables of all commands for the width of the terminal, without omitting anything. The
 * cells of the widest columns are wrapped, and then the padding is dropped. Columns that still do
 * not fit continue in another table, which repeats the columns that identify a row.
 *
 * No line is wider than the terminal, so the printers, which wrap longer lines like sentences, leave
 * a table alone. A caller must therefore add nothing to its lines.
 */
import { stripVTControlCharacters } from 'node:util';
import Table from 'cli-table3';
import widthOf from 'string-width';
import { breakLine, columnsOf, wrapLines } from './fitted-text.ts';

export type TableRow = readonly (string | number)[];
type Alignment = 'left' | 'right';

/** The spaces before each line of a table without a frame, and between its columns. */
interface Spacing {
  readonly indent?: number;
  readonly gap: number;
}

interface TableOptions {
  /** Defaults to the width of standard output. */
  readonly widthMax?: number;
  /** The alignment of all columns but the first. */
  readonly align?: Alignment;
  /** The number of leading columns that identify a row. The default is 1. */
  readonly keyCount?: number;
  /** Separates the columns by spaces instead of a frame. */
  readonly frameless?: Spacing;
  /** The columns take these widths even if their cells need less, so that a redrawn table is steady. */
  readonly reservedWidths?: readonly number[];
}

interface Column {
  /** The heading and the values. */
  readonly cells: readonly string[];
  readonly align: Alignment;
  readonly width: number;
  /** The width of the longest word, but at most half of the table. */
  readonly widthMin: number;
}

interface Style {
  /** Returns the width that a table of `count` columns takes beside its cells. */
  readonly measureMargins: (count: number) => number;
  /** Precedes the further lines of a cell in the first column. */
  readonly hangingIndent: string;
  /** Stands between the parts of a table that is too wide. */
  readonly partSeparator: string;
  /** Draws columns whose cells fit their widths. */
  readonly draw: (columns: readonly Column[]) => string;
}

/** A figure before and after a change, such as `110 → 85`, counts as one word. */
const PAIR = /^[^→]+ → [^→]+$/;

const listRows = (columns: readonly Column[]): string[][] =>
  (columns[0]?.cells ?? []).map((_, k) => columns.map(({ cells }) => cells[k] ?? ''));

/** `padding` is the number of spaces on each side of a cell. */
const createFramedStyle = (padding: number): Style => ({
  measureMargins: (count) => count * (2 * padding + 1) + 1,
  hangingIndent: '',
  partSeparator: '\n',
  draw: (columns) => {
    const [head = [], ...body] = listRows(columns);
    const frame = { head: [], border: [], 'padding-left': padding, 'padding-right': padding };
    const table = new Table({
      head,
      colAligns: columns.map(({ align }) => align),
      // Only rows of several lines need a rule between them.
      style: { ...frame, compact: !body.flat().some((cell) => cell.includes('\n')) },
    });
    for (const row of body) table.push(row);
    return String(table);
  },
});

const padCell = (text: string, { width, align }: Column): string => {
  const spaces = ' '.repeat(Math.max(0, width - widthOf(text)));
  return align === 'left' ? text + spaces : spaces + text;
};

const createFramelessStyle = ({ indent = 0, gap }: Spacing): Style => ({
  measureMargins: (count) => indent + (count - 1) * gap,
  // Without rules, only the indent shows where a row begins.
  hangingIndent: '  ',
  partSeparator: '\n\n',
  draw: (columns) =>
    listRows(columns)
      .flatMap((row) => {
        const cellLines = row.map((cell) => cell.split('\n'));
        const height = Math.max(...cellLines.map(({ length }) => length));
        return Array.from({ length: height }, (_, line) =>
          columns.map((column, k) => padCell(cellLines[k]?.[line] ?? '', column)),
        );
      })
      .map((cells) => (' '.repeat(indent) + cells.join(' '.repeat(gap))).trimEnd())
      .join('\n'),
});

const measureWidest = (texts: readonly string[]): number =>
  texts.reduce((widest, text) => Math.max(widest, widthOf(text)), 1);

const measureTable = (columns: readonly Column[], key: 'width' | 'widthMin', style: Style) =>
  columns.reduce((sum, column) => sum + column[key], style.measureMargins(columns.length));

const hangingIndentOf = (columnIndex: number, style: Style): string =>
  columnIndex === 0 ? style.hangingIndent : '';

/** Each group begins with as many key columns as leave room for every other column. */
const groupColumns = (
  columns: readonly Column[],
  keyCount: number,
  fits: (group: readonly Column[]) => boolean,
): Column[][] => {
  const keys = columns.slice(0, keyCount);
  const rest = columns.slice(keyCount);
  if (keys.length === 0) return [];
  const hasRoom = fits(keys) && rest.every((column) => fits([...keys, column]));
  if (keyCount > 1 && !hasRoom) return groupColumns(columns, keyCount - 1, fits);
  let group = [...keys];
  const groups = [group];
  for (const column of rest) {
    if (!fits([...group, column])) {
      group = [...keys];
      groups.push(group);
    }
    group.push(column);
  }
  return groups;
};

const fitCell = (cell: string, width: number, hangingIndent: string): string =>
  wrapLines(cell, width, hangingIndent)
    .flatMap((line) =>
      widthOf(line) > width ? breakLine(stripVTControlCharacters(line), width) : line,
    )
    .join('\n');

const fitColumns = (columns: readonly Column[], widthMax: number, style: Style): Column[] => {
  const narrowed = columns.map((column) => ({ ...column }));
  while (measureTable(narrowed, 'width', style) > widthMax) {
    const [widest] = narrowed
      .filter(({ width, widthMin }) => width > widthMin)
      .sort((a, b) => b.width - a.width);
    if (!widest) break;
    widest.width -= 1;
  }
  return narrowed.map((column, k) => ({
    ...column,
    cells: column.cells.map((cell) => fitCell(cell, column.width, hangingIndentOf(k, style))),
  }));
};

export const formatTable = (
  head: readonly string[],
  rows: readonly TableRow[],
  options: TableOptions = {},
): string => {
  const { widthMax = columnsOf('stdout'), align = 'left', keyCount = 1 } = options;
  const { frameless, reservedWidths } = options;
  const usual = frameless ? createFramelessStyle(frameless) : createFramedStyle(1);
  const narrowest = frameless ? usual : createFramedStyle(0);
  const half = Math.max(1, Math.floor((widthMax - usual.measureMargins(2)) / 2));
  const columns = head.map((heading, k): Column => {
    const cells = [heading, ...rows.map((row) => `${row[k] ?? ''}`)];
    const lines = cells.flatMap((cell) => cell.split('\n'));
    const words = lines.flatMap((line) =>
      PAIR.test(line) ? line : wrapLines(line, 1, hangingIndentOf(k, usual)),
    );
    const width = Math.max(measureWidest(lines), reservedWidths?.[k] ?? 0);
    const widthMin = Math.min(half, measureWidest(words));
    return { cells, align: k === 0 ? 'left' : align, width, widthMin };
  });
  const fits = (group: readonly Column[]) => measureTable(group, 'widthMin', narrowest) <= widthMax;
  return groupColumns(columns, keyCount, fits)
    .map((group) => {
      const style = measureTable(group, 'widthMin', usual) > widthMax ? narrowest : usual;
      return style.draw(fitColumns(group, widthMax, style));
    })
    .join(usual.partSeparator);
};
