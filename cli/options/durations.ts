/** Parsers for options that take a duration. Bare numbers, limits and results share one unit. */
import { InvalidArgumentError } from 'commander';
import { parseDuration } from '../../protocol/time-span.ts';

const UNIT_NAMES = { ms: 'milliseconds', s: 'seconds', min: 'minutes', h: 'hours' } as const;

type Unit = keyof typeof UNIT_NAMES;

const createParser =
  (unit: Unit, expected: string, isValid: (value: number) => boolean) =>
  (text: string): number => {
    const value = parseDuration(text, unit);
    if (isValid(value)) return value;
    throw new InvalidArgumentError(
      `It must be ${expected}. For another unit, append ms, s, m, h or d.`,
    );
  };

/** Returns a parser for a duration between `min` and `max`, inclusive. */
export const durationInRange = (min: number, max: number, unit: Unit) =>
  createParser(
    unit,
    `a number of ${UNIT_NAMES[unit]} between ${min} and ${max}`,
    (value) => value >= min && value <= max,
  );

/** Returns a parser for a whole number of units between `min` and `max`, inclusive. */
export const wholeDurationInRange = (min: number, max: number, unit: Unit) =>
  createParser(
    unit,
    `a whole number of ${UNIT_NAMES[unit]} between ${min} and ${max}`,
    (value) => Number.isInteger(value) && value >= min && value <= max,
  );

/** Returns a parser for a duration that is greater than 0 and at most `max`. */
export const positiveDurationUpTo = (max: number, unit: Unit) =>
  createParser(
    unit,
    `a number of ${UNIT_NAMES[unit]} greater than 0 and at most ${max}`,
    (value) => value > 0 && value <= max,
  );
