/** Parses a UTDF volume file: turning movement counts under the header `DATE,TIME,INTID,NBL,…`. */
import { formatList } from '../../../protocol/list-text.ts';
import { normaliseName } from '../../csv/column-names.ts';
import type { ReportLine } from '../../csv/lines.ts';
import {
  assertSingleRow,
  type CsvRecord,
  readRecords,
  SEPARATORS,
  splitRecord,
  splitRecords,
} from '../../csv/records.ts';
import type { Warning } from '../../import/imported-district.ts';
import { createRefusal, type Defect, describeOtherDefects } from '../utdf/defects.ts';
import { VOLUMES } from '../utdf/lanes.ts';
import { MOVEMENT_COLUMN } from '../utdf/movements.ts';
import {
  describeAmbiguity,
  isInRange,
  listReadings,
  type NumberFormat,
  parseDecimal,
  type Range,
} from '../utdf/numbers.ts';
import { createLineError, NODE_IDS, SynchroError } from '../utdf/tables.ts';
import { describeUnreadColumns, nameColumn, UNKNOWN_MOVEMENT } from '../utdf/unread-columns.ts';
import { CountRows, NOT_COUNTED } from './count-rows.ts';

export interface VolumeFile {
  /** Names the file in warnings. */
  readonly name: string;
  readonly intervalMinutes: number;
  readonly rows: CountRows;
  /** The columns that are not read, and the defects at nodes that were not asked for. */
  readonly warnings: readonly Warning[];
}

const KEY_COLUMNS = ['date', 'time', 'intid'];
const TABLE_TITLE = /^"?\[.*\]/;
const EMPTY_COUNT = /^(\*|-|–|n\/?a)?$/i;
/** Unlike an hourly volume, a count of a few minutes is often small. */
const COUNTS: Range = { ...VOLUMES, isInteger: true, plausible: { ...VOLUMES.plausible, min: 0 } };
/** Times of day without a colon, such as 715. */
const CLOCK_TIMES: Range = { min: 0, max: 2400, isInteger: true };
/** Matches a date in any order or language, a spreadsheet's serial number, or a removed ditto mark. */
const DATE = /^$|\d\D+\d|\d{5}/;
/** Further defects are not collected. A message lists only the first few. */
const DEFECTS_MAX = 10_000;

/** Spreadsheets keep leading zeros by writing `="0015"` or `'0015`. */
const cleanField = (field = ''): string => field.trim().replace(/^=?["']|["']$/g, '');

const parseHeader = (text: string) => {
  // Most lines are rows, and need not be split in every way.
  if (!/time/i.test(text) || !/date/i.test(text)) return undefined;
  for (const separator of SEPARATORS) {
    const headings = splitRecord(text, separator).map(cleanField);
    const columns = headings.map(normaliseName);
    if (!KEY_COLUMNS.every((key) => columns.includes(key))) continue;
    const movements = columns.filter((key) => MOVEMENT_COLUMN.test(key));
    /** The index of each column that is read. */
    const indexes = new Map(
      [...KEY_COLUMNS, ...movements].map((key) => [key, columns.indexOf(key)]),
    );
    // Counts are integers, so no cell shows a decimal mark.
    const format: NumberFormat = { separator, listDecimalMarks: () => [] };
    return { separator, format, headings, movements, indexes, read: new Set(indexes.values()) };
  }
  return undefined;
};

type Header = NonNullable<ReturnType<typeof parseHeader>>;

const assertMovements = (header: Header | undefined): void => {
  if (!header || header.movements.length === 0) {
    const found = header ? `, but ${formatList(header.headings)}` : '';
    throw new SynchroError(
      `the file has no header DATE,TIME,INTID,NBL,…${found}; export the counts as a UTDF volume file`,
    );
  }
  const repeated = header.movements.find((key, k, all) => all.indexOf(key) < k);
  if (repeated)
    throw new SynchroError(`the header has ${repeated.toUpperCase()} twice; remove one column`);
};

export const isVolumeFile = (head: string): boolean =>
  (head.match(/^.*date.*$/gim) ?? []).some(parseHeader);

/** Throws if stray quotes have joined a row of counts to the record. */
const assertSingleCountRow = (record: CsvRecord, header: Header): void => {
  const isRow = (cells: readonly string[]) => {
    const row = parseRow(cells, header);
    return row !== undefined && DATE.test(row.date) && Number.isFinite(row.id + row.minute);
  };
  assertSingleRow(record, { separator: header.separator, isRow, createError: createLineError });
};

/** Yields the fields of each record below a header, and the title above the first header. */
function* readRows(text: string | Iterable<string>, onLine?: ReportLine) {
  let header: Header | undefined;
  let title = '';
  let hasHeader = false;
  const findHeader = (record: CsvRecord): Header | undefined => {
    const content = record.text;
    // Joined files may differ in their columns, and in a combined UTDF file other tables follow.
    const startsTable = TABLE_TITLE.test(content);
    const next = parseHeader(content);
    if (next) assertMovements(next);
    const current = next ?? header;
    if (current && content.includes('\n')) assertSingleCountRow(record, current);
    header = startsTable ? undefined : (next ?? header);
    hasHeader ||= next !== undefined;
    if (!hasHeader) title = startsTable ? '' : `${title} ${content}`;
    return header;
  };
  for (const batch of readRecords(text, createLineError, onLine)) {
    for (const [own, records] of Map.groupBy(batch, findHeader)) {
      if (!own) continue;
      const rows = splitRecords(records, own.separator);
      for (const [k, { line }] of records.entries())
        yield { header: own, title, line, fields: rows[k] ?? [] };
    }
  }
  if (!hasHeader) assertMovements(undefined);
}

/** Returns undefined for a total, a note or a repeated header. A damaged cell is read as NaN. */
const parseRow = (fields: readonly string[], { format, indexes, movements }: Header) => {
  const cell = (key: string) => cleanField(fields[indexes.get(key) ?? -1]);
  const [date, time, intid] = [cell('date'), cell('time'), cell('intid')];
  if (!/\d/.test(date + time) || !(time + intid)) return undefined;
  const problems: string[] = [];
  const reject = (key: string, expected: string): number => {
    problems.push(`${key.toUpperCase()} “${cell(key).slice(0, 40)}” instead of ${expected}`);
    return Number.NaN;
  };
  const readInteger = (key: string, text: string, range: Range) => {
    const readings = listReadings(text, range, format);
    const value = readings[0] ?? Number.NaN;
    if (readings.length < 2)
      return isInRange(value, range) ? value : reject(key, `an integer from 0 to ${range.max}`);
    problems.push(`${key.toUpperCase()} ${describeAmbiguity(text, readings)}`);
    return Number.NaN;
  };
  const id = readInteger('intid', intid, NODE_IDS);
  if (date === '') reject('date', 'a date');
  const clock = listReadings(time, CLOCK_TIMES, format);
  const minute =
    parseTimeOfDay(clock.length === 1 ? `${clock[0]}` : time) ??
    reject('time', 'a time such as 0715 or 7:15');
  const counts = movements.map((key) => {
    const text = cell(key);
    return EMPTY_COUNT.test(text) ? NOT_COUNTED : readInteger(key, text, COUNTS);
  });
  return { id, intid, date, minute, counts, problems };
};

/**
 * Throws `SynchroError` with the line numbers if cells are damaged. If `nodes` is given, a damaged
 * row of any other node is only reported.
 */
export const parseVolumeFile = (
  text: string | Iterable<string>,
  nodes?: readonly string[],
  name = 'the volume file',
  onLine?: ReportLine,
): VolumeFile => {
  const needed = nodes && new Set(nodes);
  const unread = new Set<string>();
  const blocking: Defect[] = [];
  const others: Defect[] = [];
  const rows = new CountRows();
  let title = '';
  for (const { header, line, fields, title: above } of readRows(text, onLine)) {
    title = above;
    const row = parseRow(fields, header);
    if (!row) continue;
    const { id, intid, date, minute, counts, problems } = row;
    const node = `${id}`;
    // A row without a valid node number may belong to any node.
    const isNeeded = Number.isNaN(id) || (needed?.has(node) ?? true);
    for (const problem of problems) {
      const message = `line ${line} has ${problem}`;
      if (isNeeded) blocking.push({ node: intid, message });
      else if (others.length < DEFECTS_MAX)
        others.push({ node, message: `in ${name}, ${message}` });
    }
    fields.forEach((field, at) => {
      if (isNeeded && !header.read.has(at) && parseDecimal(cleanField(field)))
        unread.add(nameColumn(header.headings, at));
    });
    if (problems.length === 0) rows.add({ line, node, date, minute }, header.movements, counts);
    if (blocking.length >= DEFECTS_MAX) break;
  }
  const warnings = [
    ...(unread.size > 0 ? [describeUnreadColumns(name, [...unread], UNKNOWN_MOVEMENT)] : []),
    ...describeOtherDefects(others),
  ];
  if (blocking.length > 0)
    throw createRefusal(
      blocking,
      warnings.map(({ message }) => message),
    );
  if (rows.nodes.length === 0) throw new SynchroError('the file has no counts below its header');
  return { name, rows, warnings, intervalMinutes: findIntervalMinutes(title, rows) };
};

/** Parses `715`, `07:15` or `7:15:00 AM` into minutes after midnight. */
export const parseTimeOfDay = (text: string): number | undefined => {
  const [, hours, minutes, half] =
    /^(\d\d?):?([0-5]\d)(?::00)?\s*(?:([ap])\.?m\.?)?$/i.exec(text.padStart(4, '0')) ?? [];
  const hour = half ? (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0) : Number(hours);
  const minute = 60 * hour + Number(minutes);
  return text !== '' && minute <= 24 * 60 ? minute : undefined;
};

/** The title states the interval, as in `15 Minute Counts`. Without one, the times do. */
const findIntervalMinutes = (title: string, rows: CountRows): number => {
  let step = Number.POSITIVE_INFINITY;
  for (const node of rows.nodes) {
    for (const day of Map.groupBy(rows.listStarts(node), ({ date }) => date).values()) {
      const minutes = [...new Set(day.map(({ minute }) => minute))].sort((a, b) => a - b);
      step = Math.min(step, ...minutes.slice(1).map((minute, k) => minute - (minutes[k] ?? 0)));
    }
  }
  const minutes = Number(/(\d+)[\s-]*min/i.exec(title)?.[1] ?? step);
  if (minutes > step) {
    throw new SynchroError(
      `the title states ${minutes} minute counts, but rows are ${step} minutes apart; correct the title`,
    );
  }
  if (60 % minutes === 0) return minutes;
  throw new SynchroError(
    'the counting interval is unknown or does not divide an hour; state it above the header, as in “15 Minute Counts”',
  );
};
