/**
 * Parses the tables of a UTDF file, Synchro's format for street networks and signal timing. The
 * parser also accepts files saved by spreadsheets: any separator, decimal commas, titles, empty
 * lines and columns, and any letter case.
 */

import { appendTo } from '../../../protocol/collections.ts';
import { normaliseName } from '../../csv/column-names.ts';
import type { CreateLineError, ReportLine } from '../../csv/lines.ts';
import { type CsvRecord, readRecords, splitRecords } from '../../csv/records.ts';
import { withDestinations } from './derived-destinations.ts';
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
  readonly separator: string;
  /** The tables have the last row of each. */
  readonly repeated: readonly RepeatedRecord[];
  /** If set, a damaged cell is reported here and read as NaN, instead of ending the reading. */
  readonly onDefect?: (defect: string) => void;
  /** Returns where a row stands in the file. */
  locate(row: Row): RowLocation | undefined;
  /** Returns the tables of the same file with another timing plan selected. */
  withPlan(id: string): Tables;
  /**
   * Parses a number in this file's number format. Returns undefined if the value is missing or
   * invalid.
   */
  number(text: string | undefined): number | undefined;
}

const REQUIRED_TABLES = ['nodes', 'links', 'lanes', 'timeplans', 'phases'] as const;
const SEPARATOR = /record\s*name["']?\s*([,;\t|])/i;
/** Matches the empty columns to the left of the tables. */
const MARGIN = /^([,;\t|"]*)record\s*name/im;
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
    } else if (first !== '') table?.add(fields, separator, record);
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
  return selectPlan(tables, { plans, plan, separator });
};

function* readRows(text: string, separator: string, onLine?: ReportLine) {
  for (const records of readRecords(text, createLineError, onLine)) {
    const rows = splitRecords(records, separator);
    for (const [k, record] of records.entries())
      yield { record, fields: (rows[k] ?? []).map((field) => field.trim().replaceAll('\n', ' ')) };
  }
}

const selectPlan = (
  tables: ReadonlyMap<string, Table>,
  selection: Pick<Tables, 'plans' | 'plan' | 'separator'>,
): Tables => {
  const { plans, plan, separator } = selection;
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
    separator,
    repeated: REQUIRED_TABLES.flatMap((name) => tables.get(name)?.findRepeated(plan) ?? []),
    locate: (row) => [...tables.values()].find((one) => one.locations.has(row))?.locations.get(row),
    withPlan: (id) => selectPlan(tables, { ...selection, plan: id }),
    number: (text) => parseNumber(text, separator),
  };
};

/** Matches the records whose values are node ids. */
const ID_RECORD = /^(upid|upnode|destnode|node\d+)$/;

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

  add(fields: readonly string[], separator: string, { text, line }: CsvRecord): void {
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
      const id = isId ? parseNumber(value, separator) : undefined;
      const ambiguity = describeAmbiguity(value, id);
      if (ambiguity) throw createLineError(line, `has the node ${ambiguity}; correct the cell`);
      row.set(column, `${id ?? value}`);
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
      appendTo(this.#records, plan, { node, name, row });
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

/** The fast path: nearly all of the cells of a city's file are written like this. */
const PLAIN_NUMBER = /^-?\d+(\.\d+)?$/;
/** A decimal number, optionally after an asterisk, which marks a value that overrides another. */
const DECIMAL = /^\*?([-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?)$/i;
/** Matches a thousands separator that cannot be a decimal mark, as in 1 234, 1'234 or 1.234,5. */
const GROUPING = /(?<=\d)([\s'’](?=\d{3}\b)|\.(?=(\d{3}\.)*\d{3},)|,(?=(\d{3},)*\d{3}\.))/g;
const THOUSANDS = /^-?\d{1,3}(,\d{3})+(\.\d+)?$/;

/**
 * Parses a number. A comma is treated as a decimal separator, except in a comma-separated file
 * where it is used as a thousands separator.
 */
export const parseNumber = (cell: string | undefined, separator: string): number | undefined => {
  if (cell === undefined) return undefined;
  if (PLAIN_NUMBER.test(cell)) return Number(cell);
  const text = cell.replaceAll(GROUPING, '').replace('−', '-');
  const isThousands = separator === ',' && THOUSANDS.test(text);
  const digits = DECIMAL.exec(isThousands ? text.replaceAll(',', '') : text.replace(',', '.'))?.[1];
  return digits === undefined ? undefined : Number(digits);
};

const ONE_GROUP = /^\*?[-+−]?[1-9]\d{0,2}[.,]\d{3}$/;

/**
 * Describes a cell such as 1.300, if it was parsed as the decimal `value` but would also be within
 * its range as thousands. The other cells cannot decide, because a file may mix number formats.
 */
export const describeAmbiguity = (
  cell: string,
  value: number | undefined,
  { min, max } = { min: 0, max: Number.POSITIVE_INFINITY },
): string | undefined => {
  // Nearly all of the 17 million cells of a year of counts are too short to match.
  if (cell.length < '1.000'.length || !ONE_GROUP.test(cell)) return undefined;
  if (value === undefined || Math.abs(value) >= 1000) return undefined;
  const thousands = Math.round(1000 * value);
  if (thousands < min || thousands > max) return undefined;
  return `“${cell}” with an ambiguous thousands separator (write ${thousands}, or fewer decimals)`;
};
