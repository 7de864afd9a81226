/**
 * Derives the header of an event log that has none. The column with the times is recognised by its
 * content. The others are the event code, then the parameter, and possibly a device id.
 */
import { DETECTOR_OFF, DETECTOR_ON } from '../event-codes.ts';
import { isIntegerCell, parseIntegerCell } from './cells.ts';
import { isMostly } from './column-choice.ts';
import { hasDate, isRowId, isTimeOfDay } from './event-columns.ts';

interface Column {
  readonly index: number;
  readonly values: readonly string[];
}

/** A wider table without a header is ambiguous. The limit allows for empty columns. */
const COLUMNS_MAX = 16;
/** A row number needs this many rows to be told from a device id or an event code. */
const ROW_ID_ROWS_MIN = 20;

/** Returns the column names, or undefined if the rows are not events. Unused columns get none. */
export const inferEventHeader = (rows: readonly (readonly string[])[]): string[] | undefined => {
  const width = rows[0]?.length ?? 0;
  if (width > COLUMNS_MAX) return undefined;
  const columns = Array.from({ length: width }, (_, index) => {
    return { index, values: rows.map((row) => row[index]?.trim() ?? '') };
  }).filter(({ values }) => values.some((value) => value !== ''));
  const dates = columns.filter(({ values }) => isMostly(values, isDateCell));
  const times = columns.filter(({ values }) => isMostly(values, isTimeOfDay));
  const [date] = dates;
  if (!date || dates.length > 1 || times.length > 1) return undefined;
  const others = columns.filter((column) => column !== date && column !== times[0]);
  // A row number would pass as a device id, and make a controller of each row.
  if (rows.length >= ROW_ID_ROWS_MIN && others.some(({ values }) => isRowId(values))) {
    return undefined;
  }
  const roles = assignRoles(others, date);
  if (!roles) return undefined;
  const named = times[0]
    ? { ...roles, Date: date, TimeStamp: times[0] }
    : { ...roles, TimeStamp: date };
  const header = Array.from({ length: width }, () => '');
  for (const [name, column] of Object.entries(named)) if (column) header[column.index] = name;
  return header;
};

/** A short integer such as 45000 is an id rather than a spreadsheet's day number. */
const isDateCell = (value: unknown): boolean => hasDate(value) && !/^\d{1,9}$/.test(`${value}`);

const assignRoles = (columns: readonly Column[], date: Column) => {
  const numeric = columns.filter(({ values }) => isMostly(values, isIntegerCell));
  if (numeric.length < 2 || columns.length > 3) return undefined;
  const EventId = findCodeColumn(numeric, date);
  if (!EventId) return undefined;
  const position = numeric.indexOf(EventId);
  const Parameter = numeric[position + 1] ?? numeric[position - 1];
  // A number before the time is a device id, so such a log lacks its code or its parameter.
  if (!Parameter || Parameter.index < date.index !== EventId.index < date.index) return undefined;
  const DeviceId = columns.find((column) => column !== EventId && column !== Parameter);
  return { DeviceId, EventId, Parameter };
};

const findCodeColumn = (numeric: readonly Column[], date: Column): Column | undefined => {
  const withDetectorCodes = numeric.filter(({ values }) => {
    const codes = new Set(values.map(parseIntegerCell));
    return codes.has(DETECTOR_ON) && codes.has(DETECTOR_OFF);
  });
  if (withDetectorCodes.length === 1) return withDetectorCodes[0];
  // The device id is usually first. It is last if only the last column is constant.
  const [first, second, third] = numeric;
  if (!first || !second || !third) return first;
  const isConstant = ({ values }: Column) => new Set(values).size === 1;
  const isDeviceLast = first.index > date.index && isConstant(third) && !isConstant(first);
  return isDeviceLast ? first : second;
};
