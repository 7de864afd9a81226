/**
 * Tests validation with TypeBox: lazy compilation, the interpreter for browsers, and error limits.
 */
import { Settings } from 'typebox/system';
import { describe, expect, test } from 'vitest';
import { fromDriverSchema, fromNodeSchema } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { headerSchema } from '../../protocol/cluster/codec.ts';
import { districtSchema } from '../../protocol/district/district.ts';
import { messages } from '../../protocol/district/events/messages.ts';
import { journalSchema } from '../../protocol/district/journal/journal.ts';
import { stateSchema } from '../../protocol/district/log/log-commands.ts';
import { recordOf, type TSchema, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { truncateInvalid } from '../../protocol/schema-truncation.ts';
import { Check } from '../../protocol/typebox.ts';
import { seeded } from '../transport/seeded-random.ts';
import { example, mutated } from './fuzz-values.ts';

const VALUES = 100;

const schemas: Record<string, TSchema> = {
  header: headerSchema,
  district: districtSchema,
  'replicated state': stateSchema,
  'lines from a node': fromNodeSchema,
  'lines from a lamp driver': fromDriverSchema,
  journal: journalSchema,
  ...Object.fromEntries(Object.entries(messages).map(([type, { payload }]) => [type, payload])),
};

test.each(Object.entries(schemas))(
  '%s: the compiled validator, the interpreter for browsers and the error list agree',
  (_name, schema) => {
    const check = schemaCheck(schema);
    const random = seeded(7);
    for (let k = 0; k < VALUES; k++) {
      let value = example(random, schema);
      for (let mutations = k % 3; mutations > 0; mutations--) value = mutated(random, value);
      const isValid = check.isValid(value);
      expect(Check(schema, value)).toBe(isValid);
      expect(check.errors(value, 1).length === 0).toBe(isValid);
    }
  },
);

test('a schema is compiled on first use', () => {
  const check = schemaCheck(Type.String({ pattern: '(' }));
  expect(() => check.isValid('')).toThrow(SyntaxError);
});

test('the error limit applies to one call only', () => {
  const check = schemaCheck(Type.Array(Type.String()));
  const numbers = Array(50).fill(0);
  const { maxErrors } = Settings.Get();
  expect(check.errors(numbers, 20)).toHaveLength(20);
  expect(Settings.Get().maxErrors).toBe(maxErrors);
  expect(check.errors(numbers)).toHaveLength(8);
});

describe('truncation', () => {
  const number = Type.Number();
  const list = Type.Array(number, { maxItems: 2 });
  const closed = Type.Object({ list }, { additionalProperties: false });

  test.each([
    ['an array', list, [1, 2, 3, 4], [1, 2, 3]],
    ['a tuple', Type.Tuple([number]), [1, 2, 3], [1, 2]],
    ['a nested array', Type.Array(closed), [{ list: [1, 2, 3, 4] }], [{ list: [1, 2, 3] }]],
    ['unknown keys', closed, { a: 1, b: 2, list: [] }, { a: 1, list: [] }],
    ['an array without a limit', Type.Array(number), [1, 'a', 'b'], [1, 'a']],
    ['a record', recordOf(number), { a: 1, b: '', c: '' }, { a: 1, b: '' }],
  ])('shortens %s, and the value stays invalid', (_, schema: TSchema, value, expected) => {
    expect(truncateInvalid(value, schema, 1)).toEqual(expected);
    expect(schemaCheck(schema).isValid(expected)).toBe(false);
  });

  test('leaves a valid value unchanged', () => {
    const value = { list: [1, 2, 3], a: 1, b: 2 };
    const schema: TSchema = Type.Object({ list: Type.Array(number) });
    expect(truncateInvalid(value, schema, 1)).toEqual(value);
  });
});
