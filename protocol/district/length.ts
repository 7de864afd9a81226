/** Parses and formats lengths. Detector plans in the United States give them in feet. */
import { roundToHundredths } from '../arithmetic.ts';

export const FOOT_M = 0.3048;

/** The units in which drawings state distances and speeds, each with its size in SI units. */
export const DISPLAY_UNITS = {
  m: { length: 'm', lengthM: 1, long: 'km', longM: 1000, speed: 'km/h', speedMps: 1 / 3.6 },
  ft: {
    length: 'ft',
    lengthM: FOOT_M,
    long: 'mi',
    longM: 1609.344,
    speed: 'mph',
    speedMps: 0.44704,
  },
} as const;
export type LengthUnit = keyof typeof DISPLAY_UNITS;

export const formatDistance = (distanceM: number, unit: LengthUnit = 'm'): string =>
  `${Math.round(distanceM / DISPLAY_UNITS[unit].lengthM)} ${unit}`;

export const formatSpeed = (speedMps: number, unit: LengthUnit = 'm'): string =>
  `${Math.round(speedMps / DISPLAY_UNITS[unit].speedMps)} ${DISPLAY_UNITS[unit].speed}`;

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
