/**
 * Stores the rows of a volume file as packed integers. A year at 40 signals has 1.4 million rows, and
 * an object with a map for each would take 1 GB.
 */
import { type Cursor, PackedIntegers } from './packed-integers.ts';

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
export class Dictionary<Value> {
  readonly values: Value[] = [];
  readonly #indexes = new Map<Value, number>();

  indexOf(value: Value): number {
    return this.#indexes.getOrInsertComputed(value, () => this.values.push(value) - 1);
  }
}

export class CountRows {
  readonly #nodes = new Dictionary<string>();
  readonly #dates = new Dictionary<string>();
  readonly #movements = new Dictionary<readonly string[]>();
  /** A row is its node, date, minute, line and list of movements, and then each count plus one. */
  readonly #integers = new PackedIntegers();
  /** The positions of each node's rows. */
  readonly #positions = new Map<string, PackedIntegers>();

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
    const positions = this.#positions.getOrInsertComputed(row.node, () => new PackedIntegers());
    positions.append(this.#integers.end);
    const [node, date] = [this.#nodes.indexOf(row.node), this.#dates.indexOf(row.date)];
    for (const value of [node, date, row.minute, row.line, this.#movements.indexOf(movements)])
      this.#integers.append(value);
    for (const count of counts) this.#integers.append(count - NOT_COUNTED);
  }

  /** Yields the start of every row, in the order of the file. */
  *starts(): Generator<CountStart> {
    for (const cursor = { at: 0 }; cursor.at < this.#integers.end;) {
      yield this.#readStart(cursor);
      this.#visitCounts(cursor, () => {});
    }
  }

  listStarts(node: string): CountStart[] {
    return Array.from(this.#positions.get(node) ?? [], (at) => this.#readStart({ at }));
  }

  /** Returns the rows of a node on the chosen dates. Their counts stay packed. */
  listRows(node: string, isChosen: (date: string) => boolean): CountRow[] {
    return [...(this.#positions.get(node) ?? [])].flatMap((start) => {
      const cursor = { at: start };
      const { date, minute, line } = this.#readStart(cursor);
      if (!isChosen(date)) return [];
      const { at } = cursor;
      const counts: Counts = { forEach: (visit) => this.#visitCounts({ at }, visit) };
      return { line, node, date, minute, counts };
    });
  }

  #readStart(cursor: Cursor): Omit<CountRow, 'counts'> {
    return {
      node: this.nodes[this.#integers.read(cursor)] ?? '',
      date: this.dates[this.#integers.read(cursor)] ?? '',
      minute: this.#integers.read(cursor),
      line: this.#integers.read(cursor),
    };
  }

  #visitCounts(cursor: Cursor, visit: (count: number, key: string) => void): void {
    for (const key of this.#movements.values[this.#integers.read(cursor)] ?? []) {
      const count = this.#integers.read(cursor) + NOT_COUNTED;
      if (count !== NOT_COUNTED) visit(count, key);
    }
  }
}
