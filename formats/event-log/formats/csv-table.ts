/**
 * A lenient streaming CSV reader for files from databases, spreadsheets and text editors. It
 * accepts quoted values, empty lines and the repeated headers of concatenated files.
 */

import { pluralise } from '../../../runtime/pluralise.ts';
import { createCsvDecoder, type WarnOfGuess } from '../../csv/code-page.ts';
import {
  assertSingleRow,
  type CsvRecord,
  RecordJoiner,
  ROW_LENGTH_MAX,
  splitRecord,
  splitRecords,
} from '../../csv/records.ts';
import { LogError } from '../log-error.ts';
import { formatCount } from '../message-text.ts';
import { parseDigits } from './cells.ts';
import { type CsvLayout, findLayout, parseHeader } from './csv-header.ts';
import type { LogSource } from './log-source.ts';
import { findColumns, type RowBatch, type TableReader, type TableSpec } from './table.ts';
import { assertRowsContinue, lineErrorsOf, readLines } from './text-lines.ts';

/**
 * Matches empty rows, and the lines that SQL clients add: `-----,-----` below the header, and
 * `(12 rows affected)` or the completion time at the end.
 */
const DECORATION = /^(?:[-+\s,;|"]*$|\(\d+ rows?(?: affected)?\)$|Completion time: )/;
/** Maximum number of different lines without a digit. Each is searched for column names. */
const HEADERS_MAX = 1_000;
const DOS_END_OF_FILE = '\x1a';
/** Matches the lines of an Econolite header, which the vendors' decoders copy into their output. */
const DECODER_HEADER =
  /^[\s"]*\d+[-/.][^,;\t]*[,;\t][\s"]{0,4}(?:Version #|Intersection #|IP Address|MAC Address|Controller Data Log Beginning|Phases in use|[^,;\t]*\.datz?[,;\s"]*$)/i;

export const readCsvTable: TableReader = async function* (source, spec, reporter) {
  let layout: CsvLayout | undefined;
  let isEmpty = true;
  let isDecoded = false;
  let lastRow = 0;
  const findHeader = createHeaderFinder(source.name, spec);
  const warnOfGuess = (message: string) => reporter.note(`${source.name}: ${message}`);
  if (spec.checkRowCount) await countRows(source, spec.checkRowCount);
  for await (const batch of readRows(source, warnOfGuess)) {
    assertRowsContinue(source.name, lastRow, batch.first);
    if (!layout) isDecoded ||= batch.lines.some(isDecoderHeader);
    let lines = isDecoded ? batch.lines.filter((line) => !isDecoderHeader(line)) : batch.lines;
    isEmpty &&= batch.lines.length === 0;
    if (lines.length === 0) continue;
    if (!layout) {
      const found = findLayout(source.name, lines, { spec, ...reporter });
      const above = lines.slice(0, lines.length - found.lines.length);
      ({ layout, lines } = found);
      assertSingleRows(source, spec, { layout, lines: above });
    }
    for (const section of splitAtHeaders(lines, layout, findHeader)) {
      layout = section.layout;
      if (section.lines.length === 0) continue;
      lastRow = batch.first;
      assertSingleRows(source, spec, section);
      yield { ...parseSection(source.name, section), isUnterminated: batch.isUnterminated };
    }
  }
  if (isEmpty) throw new LogError(`${source.name} is empty`);
};

/** Counting the lines with a number is several times faster than parsing and keeping them. */
const countRows = async (source: LogSource, check: (count: number) => void): Promise<void> => {
  let count = 0;
  let lastRow = 0;
  for await (const { lines, first } of readCsvLines(source)) {
    const found = lines.filter(hasDigit).length;
    if (found > 0) lastRow = first;
    assertRowsContinue(source.name, lastRow, first);
    count += found;
    check(count);
  }
};

const isDecoderHeader = ({ text }: CsvRecord): boolean => DECODER_HEADER.test(text);

const readCsvLines = (source: LogSource, warn?: WarnOfGuess) =>
  readLines(source, ROW_LENGTH_MAX, createCsvDecoder(warn));

/** Yields the records that have content. */
async function* readRows(source: LogSource, warn: WarnOfGuess) {
  const joiner = new RecordJoiner(lineErrorsOf(source));
  for await (const batch of readCsvLines(source, warn))
    yield { ...batch, lines: joiner.write(batch).filter(({ text }) => !isDecoration(text)) };
  joiner.end();
}

// Nearly every row starts with a digit, which is much faster to test than a regular expression.
const startsWithDigit = (text: string): boolean => parseDigits(text, 0, 1) >= 0;
const hasDigit = (text: string): boolean => startsWithDigit(text) || /\d/.test(text);
const isDecoration = (text: string): boolean =>
  !startsWithDigit(text) && (DECORATION.test(text) || text === DOS_END_OF_FILE);

interface Section {
  readonly layout: CsvLayout;
  readonly lines: CsvRecord[];
}

type HeaderFinder = (line: CsvRecord) => CsvLayout | undefined;

/** Like `parseHeader`, with a cache, because concatenated files repeat their header. */
const createHeaderFinder = (file: string, spec: TableSpec): HeaderFinder => {
  const layouts = new Map<string, CsvLayout | undefined>();
  return ({ text, line }) => {
    if (!layouts.has(text)) layouts.set(text, parseHeader(text, spec));
    if (layouts.size <= HEADERS_MAX) return layouts.get(text);
    throw new LogError(
      `${file}:${line} exceeds the limit of ${formatCount(HEADERS_MAX, 'different line')} ` +
        'without a number, such as headers; check that this is the right file',
    );
  };
};

/** Starts a new section at each further header, whose columns may be in a different order. */
const splitAtHeaders = (
  lines: readonly CsvRecord[],
  layout: CsvLayout,
  findHeader: HeaderFinder,
): Section[] => {
  let section: Section = { layout, lines: [] };
  const sections = [section];
  for (const line of lines) {
    // Every row contains numbers, so nearly all lines are ruled out cheaply.
    const mayBeHeader = line.text === section.layout.text || !hasDigit(line.text);
    const next = mayBeHeader ? findHeader(line) : undefined;
    if (next) {
      section = { layout: next, lines: [] };
      sections.push(section);
    } else section.lines.push(line);
  }
  return sections;
};

/** Throws `LogError` if stray quotes have joined rows. */
const assertSingleRows = (source: LogSource, spec: TableSpec, { layout, lines }: Section): void => {
  const { header, separator } = layout;
  const findCells = (cells: readonly string[]) => (column: string) =>
    findColumns(header, spec.names[column] ?? []).flatMap((index) => cells[index] ?? []);
  const createError = lineErrorsOf(source);
  for (const record of lines.filter(({ text }) => text.includes('\n'))) {
    const own = findCells(splitRecord(record.text, separator));
    const isRow = (cells: readonly string[]) =>
      cells.slice(header.length).join('') === '' && spec.isRow(findCells(cells), own);
    assertSingleRow(record, { separator, isRow, createError });
  }
};

/**
 * Splits lines into fields. Throws `LogError` if an unquoted value contains the separator, because
 * the following fields would be misaligned.
 */
const parseSection = (file: string, { layout, lines }: Section): RowBatch => {
  const { header, separator } = layout;
  const rows = splitRecords(lines, separator);
  const locate = (index: number) => `${file}:${lines[index]?.line}`;
  rows.forEach((fields, index) => {
    if (fields.length > header.length && fields.slice(header.length).join('').trim() !== '') {
      throw new LogError(
        `${locate(index)} has ${pluralise(fields.length, 'value')} for ${pluralise(header.length, 'column')}; ` +
          `put values that contain “${separator}” in quotes`,
      );
    }
  });
  return { header, rows, locate };
};
