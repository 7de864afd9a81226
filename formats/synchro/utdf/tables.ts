/**
 * Parses the tables of a UTDF file, Synchro's format for street networks and signal timing. The
 * parser also accepts files saved by spreadsheets: any separator, decimal commas, titles, empty
 * lines and columns, and any letter case.
 */

import { normaliseName } from '../../csv/column-names.ts';
import type { CreateLineError, ReportLine } from '../../csv/lines.ts';
import { assertSingleRow, type CsvRecord, readRecords, splitRecords } from '../../csv/records.ts';
import { withDestinations } from './derived-destinations.ts';
import {
  describeAmbiguity,
  findDecimalMarks,
  listReadings,
  type NumberFormat,
  parseDecimal,
  type Range,
} from './numbers.ts';
import { isRecordName } from './record-names.ts';
import type { Records, Row } from './records.ts';

/** An error in a UTDF file. The message is intended to be printed after the file name. */
export class SynchroError extends Error {
  override readonly name = 'SynchroError';
}

export const createLineError: CreateLineError = (line, problem) =>
  new SynchroError(`line ${line} ${problem}`);

interface RowLocation {
  /** The index of the line, from 0. */
  readonly line: number;
  /** More than one if a cell has line breaks. */
  readonly lineCount: number;
  readonly columns: readonly string[];
  /** The headings of the columns as the file spells them. */
  readonly headings: readonly string[];
  /** The values that the row lacks, because their heading is empty or appears again. */
  readonly dropped: readonly { readonly index: number; readonly value: string }[];
}

/** A record that a node has twice in one timing plan, with different values. */
interface RepeatedRecord {
  readonly node: string;
  readonly problem: string;
}

/**
 * The tables of a UTDF file. Record and column names are lower-case, without spaces or punctuation.
 */
export interface Tables {
  readonly settings: Records;
  readonly nodes: ReadonlyMap<string, Row>;
  readonly links: ReadonlyMap<string, Records>;
  readonly lanes: ReadonlyMap<string, Records>;
  readonly timeplans: ReadonlyMap<string, Records>;
  readonly phases: ReadonlyMap<string, Records>;
  /** The ids of the file's timing plans. Empty if the file has a single plan without an id. */
  readonly plans: readonly string[];
  /** The id of the timing plan that is selected in these tables. */
  readonly plan: string | undefined;
  readonly format: NumberFormat;
  /** The tables have the last row of each. */
  readonly repeated: readonly RepeatedRecord[];
  /** If set, a damaged cell is reported here and read as NaN, instead of ending the reading. */
  readonly onDefect?: (defect: string) => void;
  /** Returns where a row stands in the file. */
  locate(row: Row): RowLocation | undefined;
  /** Returns the tables of the same file with another timing plan selected. */
  withPlan(id: string): Tables;
  /**
   * Parses a number. Returns undefined if it is missing, invalid or ambiguous. A value that can reach
   * 1,000 needs its `range`, because a mark is otherwise taken for a decimal mark.
   */
  number(text: string | undefined, range?: Range): number | undefined;
}

const REQUIRED_TABLES = ['nodes', 'links', 'lanes', 'timeplans', 'phases'] as const;
const SEPARATOR = /record\s*name["']?\s*([,;\t|])/i;
/** Matches the empty columns to the left of the tables. */
const MARGIN = /^([,;\t|"]*)record\s*name/im;
/** Matches the title of a table, and the first cell of its header. */
const STRUCTURE = /^(\[(network|nodes|links|lanes|timeplans|phases)\]|record\s*name|intid)$/i;
/** Matches the header of a single-table UTDF file, such as Timing.csv. */
const SINGLE_TABLE = /^"?(planid|intid)"?[,;\t]/im;

/** True if the start of a text looks like a UTDF file. */
export const isUtdf = (head: string): boolean => SEPARATOR.test(head) || SINGLE_TABLE.test(head);

/**
 * Parses UTDF text. `requestedPlan` selects a timing plan by id, and defaults to the first plan.
 * Throws `SynchroError` if a required table or the requested plan is missing.
 */
export const readTables = (text: string, requestedPlan?: string, onLine?: ReportLine): Tables => {
  const separator = SEPARATOR.exec(text)?.[1] ?? ',';
  const firstColumn = (MARGIN.exec(text)?.[1] ?? '').split(separator).length - 1;
  // Few files have an ambiguous number, and only those are read a second time.
  let marks: string[] | undefined;
  const listDecimalMarks = () =>
    (marks ??= findDecimalMarks(readRows(text, separator).flatMap(({ fields }) => fields)));
  const format = { separator, listDecimalMarks };
  const tables = new Map<string, Table>();
  let table: Table | undefined;
  for (const { record, fields } of readRows(text, separator, onLine)) {
    const first = fields[firstColumn] ?? '';
    const title = /^\[(.*)\]$/.exec(first)?.[1];
    if (title !== undefined) {
      // Some files repeat a table for each timing plan, so tables with the same title are merged.
      table = tables.get(normaliseName(title)) ?? new Table(firstColumn);
      table.startSection();
      tables.set(normaliseName(title), table);
    } else if (first !== '') table?.add(fields, format, record);
    const isRow = (cells: readonly string[], isLast: boolean) =>
      !(normaliseName(first) === 'name' && isPartOfName(cells.slice(firstColumn), isLast)) &&
      (STRUCTURE.test(cells[firstColumn] ?? '') || table?.isRow(cells, fields) === true);
    assertSingleRow(record, { separator, isRow, createError: createLineError });
  }
  const missing = REQUIRED_TABLES.filter((name) => !tables.has(name));
  if (missing.length > 0) {
    const names = missing.map((name) => `[${name[0]?.toUpperCase()}${name.slice(1)}]`).join(', ');
    throw new SynchroError(`the file has no table ${names}; export all tables into one UTDF file`);
  }
  const [line] = REQUIRED_TABLES.flatMap((name) => tables.get(name)?.headerWithoutIds ?? []);
  if (line !== undefined)
    throw createLineError(line, 'is a header without the column INTID; correct its headings');
  const plans = [...new Set([...tables.values()].flatMap((one) => [...one.plans]))];
  const plan =
    requestedPlan === undefined
      ? plans[0]
      : plans.find((id) => normaliseName(id) === normaliseName(requestedPlan));
  if (requestedPlan !== undefined && plan === undefined) {
    const available =
      plans.length > 0 ? `available plans: ${plans.join(', ')}` : 'the file has no named plans';
    throw new SynchroError(`timing plan ${requestedPlan} not found (${available})`);
  }
  return selectPlan(tables, { plans, plan, format });
};

/** Matches the rows of `[Links]` that hold only numbers. */
const NUMERIC_LINK_RECORD = /^(upid|lanes|distance|speed|time|grade|median|offset|crosswalkwidth)$/;

/**
 * True if a line inside a row of street names only resembles a title or a row. A swallowed title
 * takes its header with it, or leaves its table missing. A swallowed row of numbers has a number.
 */
const isPartOfName = ([name = '', , ...values]: readonly string[], isLast: boolean): boolean =>
  name.startsWith('[')
    ? !isLast
    : NUMERIC_LINK_RECORD.test(normaliseName(name)) &&
      values.some((value) => value !== '') &&
      !values.some((value) => /^\W*\d[\d\W]*$/.test(value));

function* readRows(text: string, separator: string, onLine?: ReportLine) {
  for (const records of readRecords(text, createLineError, onLine)) {
    const rows = splitRecords(records, separator);
    for (const [k, record] of records.entries())
      yield { record, fields: (rows[k] ?? []).map((field) => field.trim().replaceAll('\n', ' ')) };
  }
}

const selectPlan = (
  tables: ReadonlyMap<string, Table>,
  selection: Pick<Tables, 'plans' | 'plan' | 'format'>,
): Tables => {
  const { plans, plan, format } = selection;
  const recordsOf = (name: string) => tables.get(name)?.recordsForPlan(plan) ?? new Map();
  return {
    plans,
    plan,
    settings: recordsOf('network').get('') ?? new Map(),
    nodes: tables.get('nodes')?.rows ?? new Map(),
    links: recordsOf('links'),
    lanes: withDestinations(recordsOf('lanes'), recordsOf('links')),
    timeplans: recordsOf('timeplans'),
    phases: recordsOf('phases'),
    format,
    repeated: REQUIRED_TABLES.flatMap((name) => tables.get(name)?.findRepeated(plan) ?? []),
    locate: (row) => [...tables.values()].find((one) => one.locations.has(row))?.locations.get(row),
    withPlan: (id) => selectPlan(tables, { ...selection, plan: id }),
    number: (text, range) => {
      if (text === undefined || !range) return parseDecimal(text);
      const readings = listReadings(text, range, format);
      return readings.length === 1 ? readings[0] : undefined;
    },
  };
};

export const NODE_IDS: Range = { min: 0, max: 999_999_999, isInteger: true };
/** Matches the records whose values are node ids. */
const ID_RECORD = /^(upid|upnode|destnode|node\d+)$/;

const isNumber = (cell: string): boolean => parseDecimal(cell) !== undefined;

/** The columns that every row of their table fills, each with a test of its content. */
const KEY_TESTS = new Map([
  ['recordname', isRecordName],
  ['intid', isNumber],
  ['x', isNumber],
  ['y', isNumber],
]);

/** A table row with its node id and record name. */
interface NodeRecord {
  readonly node: string;
  readonly name: string;
  readonly row: Row;
}

/**
 * One UTDF table. Its header is the first line that starts with `RECORDNAME` or `INTID`, and may
 * follow a title.
 */
class Table {
  /** The rows, keyed by timing plan. The key `undefined` holds the rows that apply to all plans. */
  readonly #records = new Map<string | undefined, NodeRecord[]>();
  /** The rows keyed by node id, for a table that has one row per node. */
  readonly rows = new Map<string, Row>();
  readonly locations = new Map<Row, RowLocation>();
  /** The line of a header that lacks `INTID`, as only that of `[Network]` may. */
  headerWithoutIds: number | undefined;
  #columns: readonly string[] | undefined;
  #headings: readonly string[] = [];
  readonly #firstColumn: number;

  constructor(firstColumn: number) {
    this.#firstColumn = firstColumn;
  }

  get plans(): string[] {
    return [...this.#records.keys()].filter((plan) => plan !== undefined);
  }

  /** Resets the columns. Called at each section title, because a new header follows it. */
  startSection(): void {
    this.#columns = undefined;
  }

  /** True if the cells of a line inside a record fit the key columns. `fields` are the record's own. */
  isRow(cells: readonly string[], fields: readonly string[]): boolean {
    const keys = (this.#columns ?? []).flatMap((column, index) => {
      const fits = KEY_TESTS.get(column);
      return fits ? { fits, cell: cells[index], own: fields[index] } : [];
    });
    // Ditto marks in a key column leave the line's cell empty, and the record's cell invalid.
    const failed = keys.filter(({ fits, cell = '' }) => !fits(cell));
    return (
      failed.length < keys.length &&
      failed.every(({ fits, cell, own }) => cell === '' && own && !fits(own))
    );
  }

  add(fields: readonly string[], format: NumberFormat, { text, line }: CsvRecord): void {
    const name = normaliseName(fields[this.#firstColumn] ?? '');
    if (!this.#columns) {
      const names = fields.map(normaliseName);
      if (name === 'recordname' || name === 'intid') this.#columns = names;
      if (this.#columns && !names.includes('intid')) this.headerWithoutIds ??= line;
      this.#headings = fields;
      return;
    }
    const hasIds = ID_RECORD.test(name);
    const row = new Map<string, string>();
    const columns = this.#columns;
    const dropped: RowLocation['dropped'][number][] = [];
    fields.forEach((value, index) => {
      if (value === '') return;
      const column = columns[index] ?? '';
      const earlier = row.get(column);
      if (earlier !== undefined) dropped.push({ index: columns.indexOf(column), value: earlier });
      if (column === '') {
        dropped.push({ index, value });
        return;
      }
      // Node ids are compared as text, and a spreadsheet may write 1001 as 1,001.00.
      const isId = column === 'intid' || (hasIds && column !== 'planid');
      const ids = isId ? listReadings(value, NODE_IDS, format) : [];
      if (ids.length > 1)
        throw createLineError(
          line,
          `has the node ${describeAmbiguity(value, ids)}; correct the cell`,
        );
      row.set(column, `${ids[0] ?? value}`);
    });
    const lineCount = text.includes('\n') ? text.split('\n').length : 1;
    this.locations.set(row, {
      line: line - 1,
      lineCount,
      columns,
      headings: this.#headings,
      dropped,
    });
    const node = row.get('intid') ?? '';
    // A note below a table belongs to no node.
    if (node === '' && row.size <= 1 && this.#columns.includes('intid')) return;
    if (this.#columns[this.#firstColumn] === 'intid') this.rows.set(node, row);
    else {
      const plan = row.get('planid');
      this.#records.getOrInsert(plan, []).push({ node, name, row });
    }
  }

  findRepeated(plan: string | undefined): RepeatedRecord[] {
    const lineOf = (row: Row) => (this.locations.get(row)?.line ?? 0) + 1;
    return [...new Set([undefined, plan])].flatMap((id) => {
      const seen = new Map<string, Row>();
      return (this.#records.get(id) ?? []).flatMap(({ node, name, row }) => {
        const earlier = seen.get(`${node} ${name}`);
        seen.set(`${node} ${name}`, row);
        if (!earlier || [...earlier].every(([key, cell]) => row.get(key) === cell)) return [];
        const lines = `lines ${lineOf(earlier)} and ${lineOf(row)}`;
        return {
          node,
          problem: `node ${node} has different values for ${row.get('recordname')} in ${lines}`,
        };
      });
    });
  }

  /**
   * Returns the rows of a plan, keyed by node id and then by record name. Network settings have an
   * empty node id. Rows without a plan id apply to all plans.
   */
  recordsForPlan(plan: string | undefined): Map<string, Map<string, Row>> {
    const nodes = new Map<string, Map<string, Row>>();
    const own = plan === undefined ? [] : (this.#records.get(plan) ?? []);
    for (const { node, name, row } of [...(this.#records.get(undefined) ?? []), ...own]) {
      nodes.set(node, (nodes.get(node) ?? new Map<string, Row>()).set(name, row));
    }
    return nodes;
  }
}
