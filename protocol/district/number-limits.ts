/** The highest external numbers that field protocols allow. `numbers.ts` assigns the numbers. */

/** Highest number of a signal group, an input or a detector channel in field protocols. */
export const NUMBER_MAX = 255;

/** Highest intersection number in SAE J2735. */
export const INTERSECTION_NUMBER_MAX = 65_535;

/**
 * Highest timing pattern number in NTCIP 1202. Higher values are reserved for free operation and
 * flashing.
 */
export const PLAN_NUMBER_MAX = 253;
