/** Adds up by interval, and within it by phase, detector or code. */

/** The beginning of the interval. Intervals divide the day, so they begin at midnight. */
export const binOf = (at: number, binMs: number): number => Math.floor(at / binMs) * binMs;

/** The value of a key, which is made when it is asked for first. */
export const present = <Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  make: (key: Key) => Value,
): Value => {
  const found = map.get(key);
  if (found !== undefined) return found;
  const made = make(key);
  map.set(key, made);
  return made;
};

export class Bins<Sum> {
  readonly #binMs: number;
  readonly #begin: () => Sum;
  readonly #sums = new Map<number, Map<number, Sum>>();

  /** `begin` makes the sum of nothing. */
  constructor(binMs: number, begin: () => Sum) {
    this.#binMs = binMs;
    this.#begin = begin;
  }

  /** The sum to add to. */
  at(time: number, key: number): Sum {
    const sums = present(this.#sums, binOf(time, this.#binMs), () => new Map<number, Sum>());
    return present(sums, key, this.#begin);
  }

  /** In order of time and key. */
  *[Symbol.iterator](): Generator<readonly [bin: Date, key: number, sum: Sum]> {
    for (const [bin, sums] of inOrder(this.#sums)) {
      for (const [key, sum] of inOrder(sums)) yield [new Date(bin), key, sum];
    }
  }
}

const inOrder = <Value>(map: ReadonlyMap<number, Value>): [number, Value][] =>
  [...map].sort(([one], [other]) => one - other);
