/** Validates values against schemas with TypeBox. */
import type { TLocalizedValidationError } from 'typebox/error';
import type { Problem } from './assert.ts';
import type { Static, TSchema } from './schema.ts';
import { findOversizedArrays, skipValidItems, truncateInvalid } from './schema-truncation.ts';
import { Check, Compile, Errors, Settings } from './typebox.ts';

export interface SchemaCheck<T = unknown> {
  readonly isValid: (value: unknown) => value is T;
  /**
   * Returns at most `max` validation errors. If an array is much longer than its schema allows, its
   * last items are not validated.
   */
  readonly errors: (value: unknown, max?: number) => readonly TLocalizedValidationError[];
  /** Returns at most `max` arrays that are longer than the schema allows, whatever their items are. */
  readonly oversizedArrays: (value: unknown, max: number) => Problem[];
}

const DEFAULT_ERRORS_MAX = 8;

/**
 * In browsers, validation uses TypeBox's interpreter. TypeBox's `Compile` function tests whether
 * `eval` is available even if `useAcceleration` is off, and this test violates the content security
 * policy.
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
    oversizedArrays: (value, max) =>
      findOversizedArrays(Object(value), schema)
        .take(max)
        .map(({ path, maxItems }) => ({
          path,
          message: `must not have more than ${maxItems} items`,
        }))
        .toArray(),
  };
};

const createValidator = (schema: TSchema): ((value: unknown) => boolean) => {
  if (!canCompile) return (value) => Check(schema, value);
  const validator = Compile(schema);
  return (value) => validator.Check(value);
};

const validators = new WeakMap<TSchema, (value: unknown) => boolean>();

const validatorOf = (schema: TSchema): ((value: unknown) => boolean) => {
  return validators.getOrInsertComputed(schema, () => createValidator(schema));
};

/**
 * TypeBox reads the error limit from its global settings, so the previous setting must be restored
 * after validation.
 */
const findErrors = (schema: TSchema, value: unknown, max: number) => {
  const { maxErrors } = Settings.Get();
  Settings.Set({ maxErrors: max });
  try {
    const narrowed = skipValidItems(value, schema, { errorsMax: max, validatorOf });
    const [, errors] = Errors(narrowed, truncateInvalid(value, narrowed, max));
    return errors;
  } finally {
    Settings.Set({ maxErrors });
  }
};
