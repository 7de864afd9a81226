/**
 * Relates an intersection's own cycle (`cycleS` of its entry in a plan) to other cycles. Two
 * intersections stay coordinated only if one cycle is a multiple of the other, as a half cycle is.
 */

/** Returns the longer of two cycles if it is a multiple of the shorter one. */
export const findCommonCycleS = (a: number, b: number): number | undefined => {
  const ratio = Math.max(a, b) / Math.min(a, b);
  return Math.abs(ratio - Math.round(ratio)) < 1e-3 ? Math.max(a, b) : undefined;
};

/**
 * Returns an intersection's own cycle after the common cycle has changed. A cycle that is
 * coordinated with the common cycle keeps its ratio, and any other keeps its length.
 */
export const rescaleOwnCycleS = (
  ownS: number,
  { fromS, toS }: { readonly fromS: number; readonly toS: number },
): number =>
  fromS === toS || findCommonCycleS(ownS, fromS) === undefined
    ? ownS
    : Math.round(((ownS * toS) / fromS) * 1e6) / 1e6;
