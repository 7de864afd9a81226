/** Tests that a mistake in a district file stops an order only if it leaves the district in doubt. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { salvageDistrict } from '../../../runtime/district/files/salvaged-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { crossroads } from '../../e2e/crossroads.ts';

const folder = mkdtempSync(join(tmpdir(), 'salvage-'));
afterAll(() => rmSync(folder, { recursive: true }));

const { intersections } = crossroads(2, 4100, 'town');
const TEXT = JSON.stringify({ name: 'town', intersections, plans: [], discovery: { port: 4100 } });

const writeEdited = (from: string, to: string) => {
  const file = join(folder, 'town.json');
  writeFileSync(file, TEXT.replace(from, to));
  expect(() => readDistrict(file)).toThrow(OperatorError);
  return file;
};

test.for([
  ['a malformed plan', '"plans":[]', '"plans":[{"id":"AM"}]'],
  ['a misspelt field', '"plans"', '"plan"'],
  ['an unknown time zone', '"plans"', '"timeZone":"Mars","plans"'],
  ['a missing comma', ',"amberS"', ' "amberS"'],
  ['a repeated key', '"amberS"', '"amberS":9,"amberS"'],
  ['a value of the wrong type', '"kind":"vehicle"', '"kind":4'],
  ['an unknown signal group', '"green":["', '"green":["no'],
] as const)(
  '%s leaves the district and its intersections known, with a warning',
  ([, from, to]) => {
    const warnings: string[] = [];
    const district = salvageDistrict(writeEdited(from, to), (text) => warnings.push(text));
    expect(district).toMatchObject({
      name: 'town',
      discovery: { port: 4100 },
      intersections: [
        { id: 'x1', node: 'n1' },
        { id: 'x2', node: 'n2' },
      ],
    });
    expect(warnings).toEqual([expect.stringContaining('town.json has a mistake')]);
  },
);

test.for([
  ['a missing name', '"name":"town",', ''],
  ['two names', '"plans"', '"name":"city","plans"'],
  ['a malformed port', '4100', '"many"'],
  ['a syntax error at the port', '"port":', '"port" '],
  ['a bracket that hides the port', '"plans":[]', '"plans":[{"a":1'],
  ['a misspelt discovery', '"discovery"', '"discovry"'],
] as const)('%s is refused, because another district could be addressed', ([, from, to]) => {
  expect(() => salvageDistrict(writeEdited(from, to), () => {})).toThrow(OperatorError);
});
