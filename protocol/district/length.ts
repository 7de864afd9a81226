/** Parses and formats lengths. Detector plans in the United States give them in feet. */
import { roundToHundredths } from '../arithmetic.ts';

export const FOOT_M = 0.3048;

/** The factor to metres, by suffix. A bare number is in metres. */
export const LENGTH_UNITS: Readonly<Record<string, number>> = { '': 1, m: 1, ft: FOOT_M };

/**
 * Parses a length such as `15`, `1.8m` or `50 ft` into metres, rounded to centimetres. Returns NaN
 * for anything else, which fails the caller's range check.
 */
export const parseLength = (text: string): number => {
  const [, digits, suffix = ''] = /^(\d+(?:\.\d+)?)\s*(m|ft)?$/i.exec(text.trim()) ?? [];
  return roundToHundredths(Number(digits) * (LENGTH_UNITS[suffix.toLowerCase()] ?? Number.NaN));
};

/** Formats a length in both units, such as `15.24 m (50 ft)`, so that a wrong unit is noticed. */
export const formatLength = (lengthM: number): string =>
  `${roundToHundredths(lengthM)} m (${+(lengthM / FOOT_M).toFixed(1)} ft)`;
