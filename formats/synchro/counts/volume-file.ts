/** Parses a UTDF volume file: turning movement counts under the header `DATE,TIME,INTID,NBL,…`. */
import { normaliseName, splitLine } from '../../../protocol/csv-line.ts';
import { formatList } from '../../../protocol/list-text.ts';
import type { Warning } from '../../import/imported-district.ts';
import { createRefusal, type Defect, describeOtherDefects } from '../utdf/defects.ts';
import { isAmbiguousCount, VOLUMES } from '../utdf/lanes.ts';
import { MOVEMENT_COLUMN } from '../utdf/movements.ts';
import { parseNumber, SynchroError } from '../utdf/tables.ts';
import { describeUnreadColumns, nameColumn, UNKNOWN_MOVEMENT } from '../utdf/unread-columns.ts';

/** The counts of one node in one interval. */
export interface CountRow {
  readonly line: number;
  readonly node: string;
  /** As the file spells it. */
  readonly date: string;
  /** The start of the interval, in minutes after midnight. */
  readonly minute: number;
  /** The vehicles of each counted movement, keyed by column, such as `nbl`. */
  readonly counts: ReadonlyMap<string, number>;
}

export interface VolumeFile {
  /** Names the file in warnings. */
  readonly name: string;
  readonly intervalMinutes: number;
  readonly rows: readonly CountRow[];
  /** The columns that are not read, and the defects at nodes that were not asked for. */
  readonly warnings: readonly Warning[];
}

const SEPARATORS = [',', ';', '\t', '|'];
const KEY_COLUMNS = ['date', 'time', 'intid'];
const TABLE_TITLE = /^"?\[.*\]/;
const NOT_COUNTED = /^(\*|-|–|n\/?a)?$/i;

/** Spreadsheets keep leading zeros by writing `="0015"` or `'0015`. */
const readFields = (line: string, separator: string): string[] =>
  splitLine(line, separator).map((field) => field.trim().replace(/^=?["']|["']$/g, ''));

const parseHeader = (line: string) => {
  // Most lines are rows, and need not be split in every way.
  if (!/time/i.test(line)) return undefined;
  for (const separator of SEPARATORS) {
    const headings = readFields(line, separator);
    const columns = headings.map(normaliseName);
    const movements = columns.filter((key) => MOVEMENT_COLUMN.test(key));
    if (KEY_COLUMNS.every((key) => columns.includes(key)))
      return { separator, columns, headings, movements };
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

export const isVolumeFile = (head: string): boolean => head.split(/[\r\n]+/).some(parseHeader);

/**
 * Throws `SynchroError` with the line numbers if cells are damaged. If `nodes` is given, a damaged
 * row of any other node is only reported.
 */
export const parseVolumeFile = (
  text: string,
  nodes?: readonly string[],
  name = 'the volume file',
): VolumeFile => {
  const lines = text.split(/\r\n|\n|\r/);
  const headers = lines.map(parseHeader);
  const index = headers.findIndex(Boolean);
  for (const one of index < 0 ? [undefined] : headers.filter(Boolean)) assertMovements(one);
  let header: Header | undefined;
  const unread = new Set<string>();
  const blocking: Defect[] = [];
  const others: Defect[] = [];
  const rows = lines.flatMap((content, k): CountRow | [] => {
    // Joined files may differ in their columns, and in a combined UTDF file other tables follow.
    header = TABLE_TITLE.test(content) ? undefined : (headers[k] ?? header);
    if (!header) return [];
    const { separator, columns, headings, movements } = header;
    const isRead = (at: number) =>
      [...KEY_COLUMNS, ...movements].some((key) => columns.indexOf(key) === at);
    const fields = readFields(content, separator);
    const cell = (key: string) => fields[columns.indexOf(key)] ?? '';
    // Totals and repeated headers have no date or time, and notes have no time or node.
    if (!/\d/.test(cell('date') + cell('time')) || !(cell('time') + cell('intid'))) return [];
    const problems: string[] = [];
    const reject = (key: string, expected: string): number => {
      problems.push(
        `line ${k + 1} has ${key.toUpperCase()} “${cell(key).slice(0, 40)}” instead of ${expected}`,
      );
      return Number.NaN;
    };
    const readInteger = (key: string, max: number) => {
      const value = parseNumber(cell(key), separator) ?? -1;
      if (isAmbiguousCount(cell(key), value))
        return reject(key, 'an integer without a thousands separator');
      return Number.isInteger(value) && value >= 0 && value <= max
        ? value
        : reject(key, `an integer from 0 to ${max}`);
    };
    const counted = movements.filter((key) => !NOT_COUNTED.test(cell(key)));
    const id = readInteger('intid', 999_999_999);
    if (cell('date') === '') reject('date', 'a date');
    const row = {
      line: k + 1,
      node: `${id}`,
      date: cell('date'),
      minute:
        parseTimeOfDay(`${parseNumber(cell('time'), separator) ?? cell('time')}`) ??
        reject('time', 'a time such as 0715 or 7:15'),
      counts: new Map(counted.map((key) => [key, readInteger(key, VOLUMES.max)])),
    };
    // A row without a valid node number may belong to any node.
    const isNeeded = Number.isNaN(id) || (nodes?.includes(row.node) ?? true);
    for (const message of problems) {
      if (isNeeded) blocking.push({ node: cell('intid'), message });
      else others.push({ node: row.node, message: `in ${name}, ${message}` });
    }
    for (const [at, field] of fields.entries())
      if (isNeeded && !isRead(at) && parseNumber(field, separator))
        unread.add(nameColumn(headings, at));
    return problems.length > 0 ? [] : row;
  });
  const warnings = [
    ...(unread.size > 0 ? [describeUnreadColumns(name, [...unread], UNKNOWN_MOVEMENT)] : []),
    ...describeOtherDefects(others),
  ];
  if (blocking.length > 0)
    throw createRefusal(
      blocking,
      warnings.map(({ message }) => message),
    );
  if (rows.length === 0) throw new SynchroError('the file has no counts below its header');
  const above = lines.slice(0, index);
  const title = above.slice(above.findLastIndex((line) => TABLE_TITLE.test(line)) + 1).join(' ');
  return {
    name,
    rows,
    warnings,
    intervalMinutes: findIntervalMinutes(title, rows),
  };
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
const findIntervalMinutes = (title: string, rows: readonly CountRow[]): number => {
  const sorted = rows.toSorted(
    (a, b) =>
      Number(a.node) - Number(b.node) || a.date.localeCompare(b.date) || a.minute - b.minute,
  );
  const step = sorted.reduce((shortest, { node, date, minute }, k) => {
    const last = sorted[k - 1];
    const follows = last?.node === node && last.date === date && last.minute < minute;
    return follows ? Math.min(shortest, minute - last.minute) : shortest;
  }, Number.POSITIVE_INFINITY);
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
