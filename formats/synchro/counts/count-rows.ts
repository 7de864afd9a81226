/**
 * Stores the rows of a volume file as packed integers. A year at 40 signals has 1.4 million rows, and
 * an object with a map for each would take 1 GB.
 */
import { appendTo } from '../../../protocol/collections.ts';

/** One interval at one node. */
export interface CountStart {
  readonly node: string;
  /** As the file spells it. */
  readonly date: string;
  /** The start of the interval, in minutes after midnight. */
  readonly minute: number;
}

export interface CountRow extends CountStart {
  readonly line: number;
  /** The vehicles of each counted movement, keyed by column, such as `nbl`. */
  readonly counts: ReadonlyMap<string, number>;
}

/** The count of a movement whose cell is empty. */
export const NOT_COUNTED = -1;

/** Numbers the distinct values of a column. */
class Dictionary<Value> {
  readonly values: Value[] = [];
  readonly #indexes = new Map<Value, number>();

  indexOf(value: Value): number {
    const index = this.#indexes.get(value) ?? this.values.push(value) - 1;
    this.#indexes.set(value, index);
    return index;
  }
}

/** The positions within a row. The counts of its movements follow. */
const FIELD = { line: 0, node: 1, date: 2, minute: 3, movements: 4, counts: 5 };

export class CountRows {
  readonly #nodes = new Dictionary<string>();
  readonly #dates = new Dictionary<string>();
  readonly #movements = new Dictionary<readonly string[]>();
  /** The positions of each node's rows. */
  readonly #positions = new Map<string, number[]>();
  #cells = new Int32Array(1024);
  #length = 0;

  /** In the order of the file, like `dates`. */
  get nodes(): readonly string[] {
    return this.#nodes.values;
  }

  get dates(): readonly string[] {
    return this.#dates.values;
  }

  /** `counts` has one value for each of `movements`. The rows below one header share that list. */
  add(
    row: Omit<CountRow, 'counts'>,
    movements: readonly string[],
    counts: readonly number[],
  ): void {
    const at = this.#length;
    this.#length += FIELD.counts + counts.length;
    if (this.#length > this.#cells.length) {
      const cells = new Int32Array(2 * this.#length);
      cells.set(this.#cells);
      this.#cells = cells;
    }
    this.#cells[at + FIELD.line] = row.line;
    this.#cells[at + FIELD.node] = this.#nodes.indexOf(row.node);
    this.#cells[at + FIELD.date] = this.#dates.indexOf(row.date);
    this.#cells[at + FIELD.minute] = row.minute;
    this.#cells[at + FIELD.movements] = this.#movements.indexOf(movements);
    this.#cells.set(counts, at + FIELD.counts);
    appendTo(this.#positions, row.node, at);
  }

  /** Yields the start of every row, in the order of the file. */
  *starts(): Generator<CountStart> {
    for (let at = 0; at < this.#length; at += FIELD.counts + this.#readMovements(at).length)
      yield this.#readStart(at);
  }

  listStarts(node: string): CountStart[] {
    return (this.#positions.get(node) ?? []).map((at) => this.#readStart(at));
  }

  /** Unpacks the rows of a node on the chosen dates. */
  listRows(node: string, isChosen: (date: string) => boolean): CountRow[] {
    return (this.#positions.get(node) ?? []).flatMap((at) => {
      const { date, minute } = this.#readStart(at);
      if (!isChosen(date)) return [];
      const counts = new Map<string, number>();
      this.#readMovements(at).forEach((key, k) => {
        const count = this.#read(at + FIELD.counts + k);
        if (count !== NOT_COUNTED) counts.set(key, count);
      });
      return { line: this.#read(at + FIELD.line), node, date, minute, counts };
    });
  }

  #read(at: number): number {
    return this.#cells[at] ?? 0;
  }

  #readMovements(at: number): readonly string[] {
    return this.#movements.values[this.#read(at + FIELD.movements)] ?? [];
  }

  #readStart(at: number): CountStart {
    return {
      node: this.nodes[this.#read(at + FIELD.node)] ?? '',
      date: this.dates[this.#read(at + FIELD.date)] ?? '',
      minute: this.#read(at + FIELD.minute),
    };
  }
}
