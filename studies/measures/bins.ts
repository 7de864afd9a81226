/** Aggregates values by time bin, and within a bin by phase, detector or event code. */

/**
 * Returns the start of the bin that contains `at`. Bin lengths divide a day, so bins align with
 * midnight.
 */
export const binOf = (at: number, binMs: number): number => Math.floor(at / binMs) * binMs;

/** Returns the value for a key, creating and storing it on first access. */
export const getOrCreate = <Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  create: (key: Key) => Value,
): Value => {
  const found = map.get(key);
  if (found !== undefined) return found;
  const created = create(key);
  map.set(key, created);
  return created;
};

export class Bins<Sum> {
  readonly #binMs: number;
  readonly #createSum: () => Sum;
  readonly #sums = new Map<number, Map<number, Sum>>();
  /** The bin that was used last. Events are in order, so it is nearly always the next one used. */
  #current = { from: Number.NaN, sums: new Map<number, Sum>() };

  /** `createSum` returns the initial value of an accumulator. */
  constructor(binMs: number, createSum: () => Sum) {
    this.#binMs = binMs;
    this.#createSum = createSum;
  }

  /** Returns the accumulator for a time and key, creating it if necessary. */
  at(time: number, key: number): Sum {
    const from = binOf(time, this.#binMs);
    if (from !== this.#current.from) {
      this.#current = { from, sums: getOrCreate(this.#sums, from, () => new Map<number, Sum>()) };
    }
    return getOrCreate(this.#current.sums, key, this.#createSum);
  }

  /** Gives each of the bins an accumulator for every key that occurs in any bin. */
  fill(bins: readonly number[]): void {
    const keys = new Set([...this.#sums.values()].flatMap((sums) => [...sums.keys()]));
    for (const bin of bins) for (const key of keys) this.at(bin, key);
  }

  /** Iterates over the accumulators, sorted by bin and then by key. */
  *[Symbol.iterator](): Generator<readonly [bin: Date, key: number, sum: Sum]> {
    for (const [bin, sums] of sortByKey(this.#sums)) {
      for (const [key, sum] of sortByKey(sums)) yield [new Date(bin), key, sum];
    }
  }
}

const sortByKey = <Value>(map: ReadonlyMap<number, Value>): [number, Value][] =>
  [...map].sort(([one], [other]) => one - other);
