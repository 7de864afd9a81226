/** Writes CSV with Papa Parse. */
import Papa from 'papaparse';

export type CsvCell = string | number | boolean | null | undefined;

interface CsvOptions {
  readonly separator?: string;
  /** If false, only the fields that need quotes get them. */
  readonly quotesAll?: boolean;
}

/** Matches text that a spreadsheet would run as a formula (CSV injection). A negative number is none. */
const FORMULA = /^(?!-\d+([.,]\d+)?$)[=+@\t\r-]/;

/** Formats rows, with a line feed after each. */
export const formatCsv = (
  rows: readonly (readonly CsvCell[])[],
  { separator = ',', quotesAll = false }: CsvOptions = {},
): string => {
  const options = { delimiter: separator, quotes: quotesAll, escapeFormulae: FORMULA };
  return rows.length === 0 ? '' : `${Papa.unparse([...rows], { ...options, newline: '\n' })}\n`;
};

/** Formats one row, without a line break. */
export const formatCsvLine = (cells: readonly CsvCell[], options?: CsvOptions): string =>
  formatCsv([cells], options).slice(0, -1);
