/** Finds the separator and the header of a CSV file, or derives a missing header from the rows. */
import { type CsvRecord, SEPARATORS, splitRecord, splitRecords } from '../../csv/records.ts';
import { LogError } from '../log-error.ts';
import { formatCount } from '../message-text.ts';
import { quote } from './cells.ts';
import type { Reporter } from './log-source.ts';
import { findMissingColumns, SAMPLE_ROWS, type TableSpec } from './table.ts';

/**
 * Maximum number of lines to search for the header. Exports have only a few lines before it, such
 * as a title, an address or `sep=;`.
 */
const LINES_BEFORE_HEADER_MAX = 20;
/** Fields beyond this number are not searched for column names. */
const COLUMNS_MAX = 1_000;

export interface CsvLayout {
  readonly header: readonly string[];
  readonly separator: string;
  /** The header line, if the file has one. */
  readonly text?: string;
}

interface LayoutContext extends Reporter {
  readonly spec: TableSpec;
}

/** Splits a line at each possible separator. The split with the most fields is first. */
const splitEachWay = (text: string): CsvLayout[] =>
  SEPARATORS.map((separator) => {
    return { header: splitRecord(text, separator).slice(0, COLUMNS_MAX), separator, text };
  }).sort((one, other) => other.header.length - one.header.length);

/** Returns the layout that a line defines, if it names all required columns. */
export const parseHeader = (text: string, spec: TableSpec): CsvLayout | undefined =>
  splitEachWay(text).find(({ header }) => findMissingColumns(header, spec).length === 0);

/**
 * Finds the layout in the first lines of a file, and returns it with the lines that hold rows.
 * Throws `LogError` if there is none.
 */
export const findLayout = (
  file: string,
  lines: readonly CsvRecord[],
  { spec, note, describe }: LayoutContext,
): { layout: CsvLayout; lines: CsvRecord[] } => {
  const top = lines.slice(0, LINES_BEFORE_HEADER_MAX);
  const describeTitle = (count: number) => {
    if (count > 0) describe?.(`skipped ${formatCount(count, 'line')} above the table`);
  };
  const headerIndex = top.findIndex(({ text }) => parseHeader(text, spec));
  const named = headerIndex < 0 ? undefined : parseHeader(top[headerIndex]?.text ?? '', spec);
  // A header below the first row belongs to a later part of a concatenated file.
  const inferred = inferLayout(lines, named ? headerIndex : top.length, spec);
  if (named && !inferred) {
    describeTitle(headerIndex);
    return { layout: named, lines: lines.slice(headerIndex + 1) };
  }
  // A line with a name for each column is a header, even if the names are unknown. They may show
  // that the table is something else, so it is not read by position.
  const names = inferred && splitRecord(top[inferred.start - 1]?.text ?? '', inferred.separator);
  if (!inferred || (names ?? []).filter((name) => /\p{L}/u.test(name)).length > 2) {
    throw createHeaderError(file, top, spec);
  }
  describeTitle(inferred.start);
  const order = inferred.header.filter((name) => name !== '').join(', ');
  note(`${file} has no header; its columns were read as ${order}; add a header if that is wrong`);
  return { layout: inferred, lines: lines.slice(inferred.start) };
};

/** Searches the first `count` lines for the start of rows whose content reveals the columns. */
const inferLayout = (lines: readonly CsvRecord[], count: number, { inferHeader }: TableSpec) => {
  for (const [start, { text }] of lines.slice(0, count).entries()) {
    const layout = splitEachWay(text).find(({ header }) => inferHeader?.([header]));
    if (!layout) continue;
    const { separator } = layout;
    const sample = lines.slice(start, start + SAMPLE_ROWS);
    const header = inferHeader?.(splitRecords(sample, separator));
    return header && { header, separator, start };
  }
  return undefined;
};

/** Reports the missing columns of the line that is most like a header. */
const createHeaderError = (
  file: string,
  lines: readonly CsvRecord[],
  spec: TableSpec,
): LogError => {
  const [best] = lines
    .map((line) => {
      return {
        ...line,
        missing: findMissingColumns(splitEachWay(line.text)[0]?.header ?? [], spec),
      };
    })
    .sort((one, other) => one.missing.length - other.missing.length);
  return new LogError(
    `${file}:${best?.line} has no column ${best?.missing.join(', ')} (found ${quote(best?.text)}); ` +
      `start the file with a header that names its columns in their order, such as ${spec.example}`,
  );
};
