/** Medians of a list, and of the last values of a long one. */

export const median = (values: readonly number[]): number =>
  middleOf([...values].sort((one, other) => one - other));

const middleOf = (sorted: readonly number[]): number => {
  const half = sorted.length / 2;
  const [low = Number.NaN, high = low] = [sorted[Math.ceil(half) - 1], sorted[Math.floor(half)]];
  return (low + high) / 2;
};

/** Keeps its values in order, so that each step costs little. */
export class SlidingMedian {
  readonly #sorted: number[] = [];

  get size(): number {
    return this.#sorted.length;
  }

  add(value: number): void {
    this.#sorted.splice(this.#placeOf(value), 0, value);
  }

  /** The value must have been added. */
  remove(value: number): void {
    this.#sorted.splice(this.#placeOf(value), 1);
  }

  median(): number {
    return middleOf(this.#sorted);
  }

  /** The first place whose value is not smaller. */
  #placeOf(value: number): number {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#sorted[middle] ?? Infinity) < value) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
