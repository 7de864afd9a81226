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

/** The vehicles of each counted movement, keyed by column, such as `nbl`. A map is one. */
export interface Counts {
  forEach(visit: (count: number, key: string) => void): void;
}

export interface CountRow extends CountStart {
  readonly line: number;
  readonly counts: Counts;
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

/** The integers are stored in blocks of this length, so that growing copies none. */
const BLOCK_LENGTH = 2 ** 16;

export class CountRows {
  readonly #nodes = new Dictionary<string>();
  readonly #dates = new Dictionary<string>();
  readonly #movements = new Dictionary<readonly string[]>();
  /** The positions of each node's rows. */
  readonly #positions = new Map<string, number[]>();
  readonly #blocks: Int32Array[] = [];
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
    appendTo(this.#positions, row.node, this.#length);
    const [node, date] = [this.#nodes.indexOf(row.node), this.#dates.indexOf(row.date)];
    for (const value of [row.line, node, date, row.minute, this.#movements.indexOf(movements)])
      this.#append(value);
    for (const count of counts) this.#append(count);
  }

  /** Yields the start of every row, in the order of the file. */
  *starts(): Generator<CountStart> {
    for (let at = 0; at < this.#length; at += FIELD.counts + this.#readMovements(at).length)
      yield this.#readStart(at);
  }

  listStarts(node: string): CountStart[] {
    return (this.#positions.get(node) ?? []).map((at) => this.#readStart(at));
  }

  /** Returns the rows of a node on the chosen dates. Their counts stay packed. */
  listRows(node: string, isChosen: (date: string) => boolean): CountRow[] {
    return (this.#positions.get(node) ?? []).flatMap((at) => {
      const { date, minute } = this.#readStart(at);
      if (!isChosen(date)) return [];
      const counts: Counts = { forEach: (visit) => this.#visitCounts(at, visit) };
      return { line: this.#read(at + FIELD.line), node, date, minute, counts };
    });
  }

  #append(value: number): void {
    const index = Math.floor(this.#length / BLOCK_LENGTH);
    const block = this.#blocks[index] ?? new Int32Array(BLOCK_LENGTH);
    this.#blocks[index] = block;
    block[this.#length % BLOCK_LENGTH] = value;
    this.#length += 1;
  }

  #read(at: number): number {
    return this.#blocks[Math.floor(at / BLOCK_LENGTH)]?.[at % BLOCK_LENGTH] ?? 0;
  }

  #visitCounts(at: number, visit: (count: number, key: string) => void): void {
    this.#readMovements(at).forEach((key, k) => {
      const count = this.#read(at + FIELD.counts + k);
      if (count !== NOT_COUNTED) visit(count, key);
    });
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
