/** Fits text and tables into a terminal of 100 columns, by wrapping instead of cutting them. */
import { stripVTControlCharacters } from 'node:util';
import Table from 'cli-table3';
import widthOf from 'string-width';
import { wrapText } from '../../visualizer/views/statecharts/text-size.ts';

const LINE_CHARS_MAX = 100;
/** The left border and the padding of a cell. */
const CELL_FRAME_CHARS = 3;

/** Wraps text at spaces. Words are kept whole, so that paths and commands can be copied. */
export const fitTextTo = (text: string, width: number): string =>
  text
    .split('\n')
    .flatMap((line) => (widthOf(line) > width ? wrapText(line, width, '  ', widthOf) : line))
    .join('\n');

export const fitText = (text: string): string => fitTextTo(text, LINE_CHARS_MAX);

export const breakLine = (line: string, width: number): string[] => {
  const parts: string[] = [];
  let part = '';
  for (const char of line) {
    if (part !== '' && widthOf(part + char) > width) {
      parts.push(part);
      part = '';
    }
    part += char;
  }
  return [...parts, part];
};

const fitLine = (cell: string, width: number): string =>
  widthOf(cell) <= width
    ? cell
    : wrapText(stripVTControlCharacters(cell), width, '', widthOf)
        .flatMap((line) => breakLine(line, width))
        .join('\n');

const fitCell = (cell: string, width: number): string =>
  cell
    .split('\n')
    .map((line) => fitLine(line, width))
    .join('\n');

/**
 * Formats a table, and narrows its widest columns until it fits. A row with a single cell spans all
 * columns.
 */
export const formatFittedTable = (
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string => {
  const texts = rows.map((row) => row.map(String));
  const fullRows = [head, ...texts.filter((row) => row.length > 1)];
  const widths = head.map((_, k) =>
    Math.max(...fullRows.flatMap((row) => (row[k] ?? '').split('\n')).map((line) => widthOf(line))),
  );
  const measure = () => widths.reduce((sum, width) => sum + width + CELL_FRAME_CHARS, 1);
  while (measure() > LINE_CHARS_MAX) {
    const widest = Math.max(...widths);
    widths[widths.indexOf(widest)] = widest - 1;
  }
  const table = new Table({
    head: head.map((cell, k) => fitCell(cell, widths[k] ?? 1)),
    style: { head: [], border: [] },
  });
  for (const row of texts) {
    const [first = ''] = row;
    table.push(
      row.length > 1
        ? row.map((cell, k) => fitCell(cell, widths[k] ?? 1))
        : [
            {
              colSpan: head.length,
              content: fitCell(first, LINE_CHARS_MAX - CELL_FRAME_CHARS - 1),
            },
          ],
    );
  }
  return String(table);
};
