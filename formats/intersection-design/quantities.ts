/** Parses and formats the lengths and speeds of a description, and rounds derived times. */
import { LENGTH_UNITS } from '../../protocol/district/length.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

export const MPH_MPS = 0.44704;
export const KMH_MPS = 1 / 3.6;

export type SpeedUnit = 'km/h' | 'mph';

export interface Quantity {
  /** The factor to the base unit, by suffix. The empty suffix is the unit of a bare number. */
  readonly units: Readonly<Record<string, number>>;
  /** The range of plausible values, in the unit of a bare number. */
  readonly min: number;
  readonly max: number;
  readonly unit: string;
}

export const lengthBetween = (min: number, max: number): Quantity => ({
  units: LENGTH_UNITS,
  min,
  max,
  unit: 'm',
});

const SPEED_UNITS = { 'km/h': KMH_MPS, kmh: KMH_MPS, kph: KMH_MPS, mph: MPH_MPS, 'm/s': 1 };

export const speedUpTo = (max: number, unit: SpeedUnit): Quantity => ({
  units: { '': SPEED_UNITS[unit], ...SPEED_UNITS },
  min: unit === 'mph' ? 3 : 5,
  max,
  unit,
});

export const GRADE: Quantity = { units: { '': 0.01, '%': 0.01 }, min: -12, max: 12, unit: '%' };
export const BEARING: Quantity = { units: { '': 1, '°': 1 }, min: 0, max: 360, unit: 'degrees' };

/** Absorbs floating-point error, which must not add a rounding step or fail a range check. */
const EPSILON = 1e-9;

/**
 * Parses a number with an optional unit, such as `24ft`, into the base unit.
 *
 * @param place - The option that the text comes from, for the error message.
 */
export const parseQuantity = (place: string, text: string, quantity: Quantity): number => {
  const { units, min, max, unit } = quantity;
  const [, number, suffix = ''] = /^([+-]?\d+(?:\.\d+)?)\s*(\S*)$/.exec(text.trim()) ?? [];
  const factor = new Map(Object.entries(units)).get(suffix.toLowerCase());
  if (number === undefined || factor === undefined) {
    const known = Object.keys(units).filter(Boolean).join(', ');
    throw new OperatorError(
      `${place} must be a number with a decimal point and an optional unit (${known}), but is “${text}”`,
    );
  }
  const value = Number(number) * factor;
  const bare = value / (units[''] ?? 1);
  if (bare >= min - EPSILON && bare <= max + EPSILON) return value;
  throw new OperatorError(
    `${place} must be between ${min} and ${max} ${unit}, but is ${formatNumber(bare)} ${unit}`,
  );
};

export const formatNumber = (value: number, digits = 1): string => `${+value.toFixed(digits)}`;

export const formatMetres = (lengthM: number): string => `${formatNumber(lengthM, 2)} m`;

export const formatSpeed = (speedMps: number, unit: SpeedUnit): string =>
  `${formatNumber(speedMps / SPEED_UNITS[unit])} ${unit}`;

/** Safety times are always rounded up. */
export const roundUp = (seconds: number, stepS = 1): number =>
  +(Math.ceil(seconds / stepS - EPSILON) * stepS).toFixed(1);
