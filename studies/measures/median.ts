/**
 * Computes the median of a list, and the median of a sliding window. Unlike the nearest-rank
 * `quantile`, it averages the two middle values of an even sample.
 */

export const median = (values: readonly number[]): number =>
  medianOfSorted([...values].sort((one, other) => one - other));

const medianOfSorted = (sorted: readonly number[]): number => {
  const half = sorted.length / 2;
  const [low = Number.NaN, high = low] = [sorted[Math.ceil(half) - 1], sorted[Math.floor(half)]];
  return (low + high) / 2;
};

/** The median of a sliding window. Values are kept sorted, so that updates are cheap. */
export class SlidingMedian {
  readonly #sorted: number[] = [];

  get size(): number {
    return this.#sorted.length;
  }

  add(value: number): void {
    this.#sorted.splice(this.#lowerBound(value), 0, value);
  }

  /** Removes a value, which must have been added before. */
  remove(value: number): void {
    this.#sorted.splice(this.#lowerBound(value), 1);
  }

  median(): number {
    return medianOfSorted(this.#sorted);
  }

  /** Returns the index of the first value that is not less than `value`. */
  #lowerBound(value: number): number {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#sorted[middle] ?? Infinity) < value) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
