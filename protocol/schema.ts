/**
 * Builds schemas with TypeBox, so that one declaration provides both a JSON Schema and a TypeScript
 * type.
 */
import type { Static, TObject, TObjectOptions, TProperties, TSchema, TUnsafe } from 'typebox';
import { Type } from './typebox.ts';

export type { Static, TObject, TProperties, TSchema };
export { Type };

/** The schema of a count, a term or a log index. */
export const count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

/** Creates the schema of an object with arbitrary keys whose values all match one schema. */
export const recordOf = <V extends TSchema>(
  value: V,
  options: TObjectOptions = {},
): TUnsafe<Record<string, Static<V>>> =>
  Type.Unsafe<Record<string, Static<V>>>({
    type: 'object',
    ...options,
    patternProperties: { '^.*$': value },
  });

/** Creates a schema with the same fields as `schema`, all of them optional. */
export const partialSchema = <O extends TObject>(schema: O): TUnsafe<Partial<Static<O>>> => {
  const fields = Object.entries(schema.properties).map(([name, field]) => [
    name,
    Type.Optional(field),
  ]);
  return Type.Unsafe<Partial<Static<O>>>(
    Type.Object(Object.fromEntries(fields), { additionalProperties: false }),
  );
};

/**
 * Creates a schema with the fields of `base` plus `fields`. A field with the same name replaces the
 * one in `base`.
 */
export const extendSchema = <B extends TProperties, F extends TProperties>(
  base: TObject<B>,
  fields: F,
  options?: TObjectOptions,
) => Type.Object({ ...base.properties, ...fields }, options);
