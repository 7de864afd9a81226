/**
 * Reads the tables of a UTDF file, in which Synchro keeps streets and signal timing, as Synchro and
 * spreadsheets save them: any separator, decimal commas, titles, empty lines, other capitals.
 */
import { plain, splitLine } from '../../protocol/csv-line.ts';

/** An error in a UTDF file. The message is ready to print after the file’s name. */
export class SynchroError extends Error {
  override readonly name = 'SynchroError';
}

/** The values of a line by their columns, such as `nbl`, `d1` and `data`. */
export type Row = ReadonlyMap<string, string>;
/** What a table says of one node: its lines by their names, such as `upid` and `mingreen`. */
export type Records = ReadonlyMap<string, Row>;

/** All names are without capitals, spaces and signs. */
export interface Tables {
  readonly settings: Records;
  readonly nodes: ReadonlyMap<string, Row>;
  readonly links: ReadonlyMap<string, Records>;
  readonly lanes: ReadonlyMap<string, Records>;
  readonly timeplans: ReadonlyMap<string, Records>;
  readonly phases: ReadonlyMap<string, Records>;
  /** The timing plans of the file by their ids; none where it has a single one without an id. */
  readonly plans: readonly string[];
  /** The plan whose timing the tables have. */
  readonly plan: string | undefined;
  /** The same file with the timing of another of its plans. */
  withPlan(id: string): Tables;
  /** A number as this file writes it; undefined where there is none. */
  number(text: string | undefined): number | undefined;
}

const NEEDED = ['nodes', 'links', 'lanes', 'timeplans', 'phases'] as const;
const SEPARATOR = /record\s*name["']?\s*([,;\t|])/i;
/** The header of a table in a file of its own, such as Timing.csv. */
const SINGLE_TABLE = /^"?(planid|intid)"?[,;\t]/im;

/** Whether a text begins as a UTDF file does. */
export const isUtdf = (head: string): boolean => SEPARATOR.test(head) || SINGLE_TABLE.test(head);

/**
 * `planWanted`: the id of the timing plan to read, if the file has several. Default: its first.
 * Throws `SynchroError` if tables are missing, or the plan.
 */
export const readTables = (text: string, planWanted?: string): Tables => {
  const separator = SEPARATOR.exec(text)?.[1] ?? ',';
  const tables = new Map<string, Table>();
  let table: Table | undefined;
  for (const line of text.split(/\r\n|\n|\r/)) {
    const fields = splitLine(line, separator).map((field) => field.trim());
    const [first = ''] = fields;
    const title = /^\[(.*)\]$/.exec(first)?.[1];
    if (title !== undefined) {
      // Some files have a table for each timing plan.
      table = tables.get(plain(title)) ?? new Table();
      table.begin();
      tables.set(plain(title), table);
    } else if (first !== '') table?.add(fields);
  }
  const missing = NEEDED.filter((name) => !tables.has(name));
  if (missing.length > 0) {
    const names = missing.map((name) => `[${name[0]?.toUpperCase()}${name.slice(1)}]`).join(', ');
    throw new SynchroError(`it has no table ${names}: export all tables into one UTDF file`);
  }
  const plans = [...new Set([...tables.values()].flatMap((one) => [...one.plans]))];
  const plan =
    planWanted === undefined ? plans[0] : plans.find((id) => plain(id) === plain(planWanted));
  if (planWanted !== undefined && plan === undefined) {
    const known = plans.length > 0 ? `but ${plans.join(', ')}` : 'and no other with an id';
    throw new SynchroError(`it has no timing plan ${planWanted}, ${known}`);
  }
  return inPlan(tables, { plans, plan, separator });
};

const inPlan = (
  tables: ReadonlyMap<string, Table>,
  chosen: Pick<Tables, 'plans' | 'plan'> & { readonly separator: string },
): Tables => {
  const { plans, plan, separator } = chosen;
  const recordsOf = (name: string) => tables.get(name)?.recordsIn(plan) ?? new Map();
  return {
    plans,
    plan,
    settings: recordsOf('network').get('') ?? new Map(),
    nodes: tables.get('nodes')?.rows ?? new Map(),
    links: recordsOf('links'),
    lanes: recordsOf('lanes'),
    timeplans: recordsOf('timeplans'),
    phases: recordsOf('phases'),
    withPlan: (id) => inPlan(tables, { ...chosen, plan: id }),
    number: (given) => numberIn(given, separator),
  };
};

/** A line of a table with the node that it is about. */
interface Filed {
  readonly node: string;
  readonly name: string;
  readonly row: Row;
}

/** The header is the first line that names records or nodes; a title may stand above it. */
class Table {
  /** By plan; undefined has what belongs to all. */
  readonly #records = new Map<string | undefined, Filed[]>();
  /** By node, in a table that has one line for each. */
  readonly rows = new Map<string, Row>();
  #columns: readonly string[] | undefined;

  get plans(): string[] {
    return [...this.#records.keys()].filter((plan) => plan !== undefined);
  }

  /** To be called at each title, after which a header comes. */
  begin(): void {
    this.#columns = undefined;
  }

  add(fields: readonly string[]): void {
    if (!this.#columns) {
      const names = fields.map(plain);
      if (names[0] === 'recordname' || names[0] === 'intid') this.#columns = names;
      return;
    }
    const row = new Map<string, string>();
    this.#columns.forEach((column, k) => {
      const value = fields[k] ?? '';
      if (column !== '' && value !== '') row.set(column, value);
    });
    const node = row.get('intid') ?? '';
    if (this.#columns[0] === 'intid') this.rows.set(node, row);
    else {
      const plan = row.get('planid');
      const records = this.#records.get(plan) ?? [];
      this.#records.set(plan, records);
      records.push({ node, name: plain(fields[0] ?? ''), row });
    }
  }

  /**
   * By node, then by the name of the record. Settings belong to no node, and what has no plan belongs
   * to all.
   */
  recordsIn(plan: string | undefined): Map<string, Map<string, Row>> {
    const nodes = new Map<string, Map<string, Row>>();
    const own = plan === undefined ? [] : (this.#records.get(plan) ?? []);
    for (const { node, name, row } of [...(this.#records.get(undefined) ?? []), ...own]) {
      nodes.set(node, (nodes.get(node) ?? new Map<string, Row>()).set(name, row));
    }
    return nodes;
  }
}

const THOUSANDS = /^-?\d{1,3}(,\d{3})+(\.\d+)?$/;

/** Where values are separated by commas, one in a number stands for thousands or for decimals. */
const numberIn = (given: string | undefined, separator: string): number | undefined => {
  if (given === undefined) return undefined;
  const isThousands = separator === ',' && THOUSANDS.test(given);
  const value = Number(isThousands ? given.replaceAll(',', '') : given.replace(',', '.'));
  return Number.isFinite(value) ? value : undefined;
};
