/** Formats the result rows of `greenwave measures` as CSV, JSON or human-readable tables. */

import { type CsvCell, formatCsv, formatCsvLine } from '../../formats/csv/csv-text.ts';
import type { SheetCell } from '../../protocol/district/phase-settings.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';
import type { MeasureInfo, Row, Value } from '../../studies/measures/measure.ts';

const SIGNIFICANT_DIGITS = 9;
const DAY_MS = 86_400_000;
/** The day that was formatted last. `toISOString` is slow, and a day has many rows. */
let lastDay = { from: Number.NaN, text: '' };

const pad = (value: number, length = 2): string => `${Math.floor(value)}`.padStart(length, '0');

/** Formats a timestamp in the cabinet's local time, without a UTC offset. */
const formatTimestamp = (time: Date): string => {
  const from = Math.floor(time.getTime() / DAY_MS) * DAY_MS;
  if (from !== lastDay.from) lastDay = { from, text: time.toISOString().replace(/T.*/, '') };
  const ms = time.getTime() - from;
  const clock = `${pad(ms / 3_600_000)}:${pad((ms / 60_000) % 60)}:${pad((ms / 1_000) % 60)}`;
  return `${lastDay.text} ${clock}${ms % 1_000 === 0 ? '' : `.${pad(ms % 1_000, 3)}`}`;
};

/**
 * Rounds a number to nine significant digits. This is enough for 32-bit floats, the type used in
 * the performance measure tables of the Oregon Department of Transportation.
 */
const roundNumber = (value: number): number =>
  `${value}`.length <= SIGNIFICANT_DIGITS ? value : Number(value.toPrecision(SIGNIFICANT_DIGITS));

const toCsvCell = (value: Value | undefined): CsvCell => {
  if (value instanceof Date) return formatTimestamp(value);
  return typeof value === 'number' ? roundNumber(value) : value;
};

export const formatSheetCsv = (rows: readonly (readonly (Value | undefined)[])[]): string =>
  formatCsv(rows.map((cells) => cells.map(toCsvCell)));

/** Without a byte order mark, Excel reads a name such as Peña in the local code page. */
export const formatSheet = (rows: readonly (readonly SheetCell[])[]): string => {
  const text = formatSheetCsv(rows);
  return /\P{ASCII}/u.test(text) ? `\ufeff${text}` : text;
};

export const formatCsvHeader = ({ columns }: MeasureInfo): string => formatCsvLine(columns);

export const formatCsvRow = ({ columns }: MeasureInfo, row: Row): string =>
  formatCsvLine(columns.map((column) => toCsvCell(row[column])));

/** Converts a value for JSON output. Numeric device ids become numbers, as in the event logs. */
const toJsonValue = (value: Value): Value => {
  if (value instanceof Date) return formatTimestamp(value).replace(' ', 'T');
  if (typeof value === 'number') return roundNumber(value);
  return typeof value === 'string' && /^(0|[1-9]\d{0,14})$/.test(value) ? Number(value) : value;
};

export const formatJsonRow = (row: Row): string =>
  JSON.stringify(
    Object.fromEntries(Object.entries(row).map(([column, value]) => [column, toJsonValue(value)])),
  );

const formatCell = (value: Value): string =>
  typeof value === 'number' ? `${Math.round(value * 1000) / 1000}` : `${toCsvCell(value) ?? ''}`;

/** The leading columns with these names identify a row. */
const KEY_COLUMNS = ['TimeStamp', 'DeviceId', 'Phase', 'Detector', 'EventId'];

export const formatMeasureTable = ({ columns }: MeasureInfo, rows: readonly Row[]): string => {
  const cells = rows.map((row) => columns.map((column) => formatCell(row[column] ?? null)));
  const keyCount = columns.findIndex((column) => !KEY_COLUMNS.includes(column));
  return formatTable(columns, cells, { keyCount: Math.max(1, keyCount) });
};
