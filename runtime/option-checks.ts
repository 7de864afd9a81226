/**
 * Validates the options of library functions. CLI commands parse their options with the same ranges
 * and choices, so both accept the same values.
 */
import { inspect } from 'node:util';
import { OperatorError } from './files/operator-error.ts';

/** An inclusive range of numbers. */
export interface NumberRange {
  readonly min: number;
  readonly max: number;
  readonly isInteger?: boolean;
}

/** Throws `OperatorError` if the option is set and is not a number in the range. */
export const assertInRange = (
  option: string,
  value: number | undefined,
  { min, max, isInteger = false }: NumberRange,
): void => {
  if (value === undefined) return;
  const isNumber = isInteger ? Number.isInteger(value) : Number.isFinite(value);
  if (isNumber && value >= min && value <= max) return;
  const kind = isInteger ? 'an integer' : 'a number';
  throw new OperatorError(
    `${option} must be ${kind} from ${min} to ${max}, but is ${inspect(value)}`,
  );
};

/** Throws `OperatorError` if the value of the option is not one of the choices. */
export const assertOneOf = <T>(option: string, value: T, choices: readonly T[]): void => {
  if (choices.includes(value)) return;
  throw new OperatorError(
    `${option} must be one of ${choices.join(', ')}, but is ${inspect(value)}`,
  );
};
