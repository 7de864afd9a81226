/** Validates values against schemas with TypeBox. */
import type { TLocalizedValidationError } from 'typebox/error';
import type { Static, TSchema } from './schema.ts';
import { truncateInvalid } from './schema-truncation.ts';
import { Check, Compile, Errors, Settings } from './typebox.ts';

export interface SchemaCheck<T = unknown> {
  readonly isValid: (value: unknown) => value is T;
  /** Returns at most `max` errors. Items far beyond the size limit of an array are not examined. */
  readonly errors: (value: unknown, max?: number) => readonly TLocalizedValidationError[];
}

const DEFAULT_ERRORS_MAX = 8;

/**
 * Browsers use TypeBox's interpreter. `Compile` probes for `eval` even with `useAcceleration` off,
 * and a content security policy reports that probe as a violation.
 */
const canCompile = 'process' in globalThis;

/**
 * Creates a validator. The schema is compiled on first use, because a process uses only a few of
 * the schemas.
 */
export const schemaCheck = <S extends TSchema>(schema: S): SchemaCheck<Static<S>> => {
  let validate: ((value: unknown) => boolean) | undefined;
  return {
    isValid: (value): value is Static<S> => {
      validate ??= createValidator(schema);
      return validate(value);
    },
    errors: (value, max = DEFAULT_ERRORS_MAX) => findErrors(schema, value, max),
  };
};

const createValidator = (schema: TSchema): ((value: unknown) => boolean) => {
  if (!canCompile) return (value) => Check(schema, value);
  const validator = Compile(schema);
  return (value) => validator.Check(value);
};

/** TypeBox takes the error limit from its global settings, so the previous limit is restored. */
const findErrors = (schema: TSchema, value: unknown, max: number) => {
  const { maxErrors } = Settings.Get();
  Settings.Set({ maxErrors: max });
  try {
    const [, errors] = Errors(schema, truncateInvalid(value, schema, max));
    return errors;
  } finally {
    Settings.Set({ maxErrors });
  }
};
