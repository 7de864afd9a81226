/** Arithmetic on times within a signal cycle, in seconds. */

/** Rounds seconds to the nearest millisecond. */
export const roundToMs = (seconds: number): number => Math.round(seconds * 1000) / 1000;

export const wrapToCycle = (seconds: number, cycleS: number): number => {
  const rest = ((seconds % cycleS) + cycleS) % cycleS;
  return roundToMs(rest) % cycleS;
};

export const sumSplits = (parts: readonly { readonly splitS: number }[]): number =>
  roundToMs(parts.reduce((sum, { splitS }) => sum + splitS, 0));
