/**
 * Searches for a shorter fault schedule that causes the same violation. The search removes halves
 * of the schedule, then quarters, and so on down to single faults (delta debugging; Zeller and
 * Hildebrandt, TSE 2002).
 */

export interface ShrinkOptions {
  /** The indices of a set of faults that is known to cause the failure. */
  readonly places: readonly number[];
  /** Resolves to true if this subset of the faults still causes the failure. */
  readonly fails: (places: readonly number[]) => Promise<boolean>;
  /** Maximum number of runs. */
  readonly runsMax: number;
}

/** Returns the smallest failing set of indices that the search finds. */
export const shrink = async ({ places, fails, runsMax }: ShrinkOptions): Promise<number[]> => {
  let kept = [...places];
  let runs = 0;
  for (let size = Math.ceil(kept.length / 2); size >= 1 && kept.length > 0; ) {
    let hasShrunk = false;
    for (let from = 0; from < kept.length; ) {
      if (runs >= runsMax) return kept;
      runs += 1;
      const rest = [...kept.slice(0, from), ...kept.slice(from + size)];
      if (await fails(rest)) {
        kept = rest;
        hasShrunk = true;
      } else from += size;
    }
    if (size === 1 && !hasShrunk) return kept;
    size = size === 1 ? 1 : Math.ceil(size / 2);
  }
  return kept;
};
