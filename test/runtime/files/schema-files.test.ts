/** Tests that the published JSON Schemas match the schemas in the code. */
import { readFileSync } from 'node:fs';
import { Compile } from 'typebox/compile';
import { expect, test } from 'vitest';
import { buildSchemaFiles } from '../../../runtime/district/files/schema-files.ts';

const published = (name: string) =>
  readFileSync(new URL(`../../../protocol/schema/${name}`, import.meta.url), 'utf8');
const shipped = new URL('../../../districts/arterial.json', import.meta.url);

test.each([...buildSchemaFiles()])(
  'protocol/schema/%s is up to date (npm run generate)',
  (name, text) => {
    expect(published(name)).toBe(text);
  },
);

test('the published district schema, as plain JSON, accepts the shipped district', () => {
  const schema = Compile(JSON.parse(published('district.json')));
  expect(schema.Check(JSON.parse(readFileSync(shipped, 'utf8')))).toBe(true);
  expect(schema.Check({ name: 'x', intersections: [] })).toBe(false);
});
