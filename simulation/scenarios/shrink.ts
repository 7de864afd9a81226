/**
 * Searches for a shorter fault schedule that causes the same violation. The search removes halves
 * of the schedule, then quarters, and so on down to single faults (delta debugging; Zeller and
 * Hildebrandt, TSE 2002).
 */

export interface ShrinkOptions {
  /** The indices of a set of faults that is known to cause the failure. */
  readonly indices: readonly number[];
  /** Resolves to true if this subset of the faults still causes the failure. */
  readonly fails: (indices: readonly number[]) => Promise<boolean>;
  /** Maximum number of simulation runs that the search may perform. */
  readonly runsMax: number;
}

/** Returns the smallest failing set of indices that the search finds. */
export const shrink = async ({ indices, fails, runsMax }: ShrinkOptions): Promise<number[]> => {
  let smallest = [...indices];
  let runs = 0;
  for (let size = Math.ceil(smallest.length / 2); size >= 1 && smallest.length > 0;) {
    let hasShrunk = false;
    for (let from = 0; from < smallest.length;) {
      if (runs >= runsMax) return smallest;
      runs += 1;
      const candidate = [...smallest.slice(0, from), ...smallest.slice(from + size)];
      if (await fails(candidate)) {
        smallest = candidate;
        hasShrunk = true;
      } else from += size;
    }
    if (size === 1 && !hasShrunk) return smallest;
    size = size === 1 ? 1 : Math.ceil(size / 2);
  }
  return smallest;
};
