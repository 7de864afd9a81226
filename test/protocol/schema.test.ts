/** Tests the schema helpers that complement TypeBox's builders. */
import { expect, test } from 'vitest';
import { partialSchema, recordOf, Type } from '../../protocol/schema.ts';

test('a partial schema has the same fields and requires none of them', () => {
  const whole = Type.Object({ a: Type.String(), b: Type.Optional(Type.Number()) });
  expect(partialSchema(whole)).toEqual({
    type: 'object',
    properties: whole.properties,
    additionalProperties: false,
  });
  expect(whole.required).toEqual(['a']);
});

test('a record applies the same schema to every key', () => {
  expect(recordOf(Type.Integer(), { maxProperties: 3 })).toEqual({
    type: 'object',
    maxProperties: 3,
    patternProperties: { '^.*$': { type: 'integer' } },
  });
});
