/** Tests the limits of JSON files, and that comments and positions need no syntax tree. */

import { mkdtempSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { type ParseError, parse } from 'jsonc-parser';
import { afterAll, expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { JSON_LIMITS } from '../../../protocol/district/file-limits.ts';
import { JSON_ENTRIES_MAX, JSON_LEVELS_MAX } from '../../../protocol/file-limits.ts';
import { tryParseJson } from '../../../protocol/json.ts';
import { parseFile } from '../../../runtime/district/files/district-file.ts';
import { readInputFile } from '../../../runtime/files/file-content.ts';
import { outlineJson } from '../../../runtime/files/json-outline.ts';
import { parseBytes } from '../../../runtime/files/json-text.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { removeFolder } from '../../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-limits-'));
afterAll(() => removeFolder(folder));

const list = (length: number, entry = '0') => `[${Array(length).fill(entry).join()}]`;
const nest = (levels: number) => '['.repeat(levels) + ']'.repeat(levels);

test.each([
  ['district', nest, JSON_LEVELS_MAX, 'f:1:65 exceeds the limit of 64 levels of nesting'],
  ['status', list, JSON_ENTRIES_MAX, 'exceeds the limit of 200000 entries in one list'],
  [
    'district',
    (count: number) => `{\n"intersections": ${list(count, '{"intersections":[]}')}}`,
    1000,
    'f:2:1 intersections: has 1001 entries, but a district may have at most 1000; split the city',
  ],
  [
    'key',
    (count: number) => `${'//\n'.repeat(count)}0`,
    JSON_LIMITS.key.values,
    'exceeds the limit of 500000 values in a key file',
  ],
] as const)(
  'a %s file is read at a limit, and refused above it (%#)',
  (kind, build, max, message) => {
    const read = (size: number) =>
      parseBytes('f', Buffer.from(build(size)), JSON_LIMITS[kind]).value;
    expect(read(max)).toBeDefined();
    expect(() => read(max + 1)).toThrow(message);
  },
);

test('a file that is too large is refused with its limit', () => {
  const file = join(folder, 'large');
  writeFileSync(file, '');
  truncateSync(file, JSON_LIMITS.status.bytes + 1);
  expect(() => parseFile(file, 'status')).toThrow(
    'too large for a status file, whose limit is 64 MB',
  );
  expect(() => readInputFile(file)).toThrow('exceeds the limit of 4 MB');
});

test('an endless stream is read only up to the limit', { tags: 'posix' }, () => {
  expect(() => parseFile('/dev/zero', 'places')).toThrow('too large for a places file');
});

test('removing comments and trailing commas accepts exactly what jsonc-parser accepts', () => {
  const tokens = [
    '[',
    '[',
    ']',
    ']',
    '{"a":',
    '}',
    ',',
    ',',
    '1',
    '"//\\""',
    '/*]*/',
    '//,\n',
    '/',
    '/*',
  ];
  const texts = fc.array(fc.constantFrom(...tokens), { maxLength: 5 }).map((one) => one.join(''));
  const agrees = (text: string) => {
    const errors: ParseError[] = [];
    const expected: unknown = parse(text, errors, { allowTrailingComma: true });
    const outline = outlineJson(text, 100);
    const value = 'strictText' in outline && tryParseJson(outline.strictText);
    expect(value).toEqual(errors.length > 0 ? undefined : expected);
  };
  fc.assert(
    fc.property(texts, (text) => [text, `[${text}]`, `{"a":${text}}`].forEach(agrees)),
    { numRuns: 3000 },
  );
});

test.each([
  [['b', 1, 'c'], 3, 14],
  [['b', 1], 3, 13],
  [['b', 2], 3, 23],
  [['b', 1, 'missing'], 3, 13],
  [['b'], 3, 2],
  [['missing', 0], 1, 1],
])('the path %j is at line %i, column %i', (path, line, column) => {
  const text = '{ // note\n "a": {"b": [1, {"c": 2}]},\r\n "b": [[0], {"c": 1}, 2,] }';
  const { locate } = parseBytes('f', Buffer.from(text), JSON_LIMITS.district);
  expect(locate([{ path, message: '' }])).toEqual([{ line, column }]);
});

test('a mistake in a long list is reported as it is in a short one', () => {
  const { intersections } = createDistrict(60);
  const listProblems = (count: number) =>
    checkDistrict({
      name: 'town',
      intersections: intersections
        .slice(0, count)
        .map((one, k) => (k === 7 ? { ...one, groups: [null], colour: 'red' } : one)),
    });
  expect(listProblems(10)).toMatchObject({ problems: { length: 2 } });
  expect(listProblems(60)).toEqual(listProblems(10));
});

test('a text with very many comments and trailing commas loses all of them', () => {
  const text = list(60_000, '[1,/**/]');
  expect(parseBytes('f', Buffer.from(text), JSON_LIMITS.status).value).toEqual(
    Array(60_000).fill([1]),
  );
});
