/**
 * Tests that malicious district files are rejected with the location of each problem, and that
 * neither district files nor journals can pollute prototypes.
 */
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { readPlanFile } from '../../runtime/district/operator/plan-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { applyLine } from '../../visualizer/model/apply-line.ts';
import { createEmptyView } from '../../visualizer/model/district-view.ts';
import { parseJournal } from '../../visualizer/sources/file-source.ts';
import { removeFolder } from '../remove-folder.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-hostile-'));
});
afterEach(() => removeFolder(folder));

const refusal = (file: string): string => {
  try {
    readDistrict(file);
  } catch (error) {
    expect(error).toBeInstanceOf(OperatorError);
    return (error as Error).message;
  }
  throw new Error('the file was accepted');
};

const group = (id: string) =>
  `{"id":${JSON.stringify(id)},"kind":"vehicle","minGreenS":5,"maxGreenS":30,"amberS":3,"redClearanceS":2}`;
const district = ({ id = 'x1', node = 'n1', a = 'a', more = '' }) => {
  const file = join(folder, 'town.json');
  const [name, of, first] = [id, node, a].map((text) => JSON.stringify(text));
  writeFileSync(
    file,
    `{"name":"town","intersections":[{${more}"id":${name},"node":${of},"position":[0,0],` +
      `"groups":[${group(a)},${group('b')}],"conflicts":[[${first},"b"]],"yields":[],` +
      `"stages":[{"id":"A","green":[${first}]},{"id":"B","green":["b"]}]}]}`,
  );
  return file;
};

test('the unmodified file is valid', () => {
  expect(readDistrict(district({})).intersections).toHaveLength(1);
});

describe('a name that', () => {
  test.each([
    ['refers to the parent directory', '..'],
    ['refers to the current directory', '.'],
    ['contains a path traversal', '../../etc/cron.d'],
    ['contains a Windows path traversal', '..\\\\..\\\\etc'],
    ['contains a null byte', 'a\u0000.json'],
    ['is __proto__', '__proto__'],
  ])('%s is rejected as an intersection, node or signal group id, with its location', (_, name) => {
    expect(refusal(district({ id: name }))).toMatch(
      /town\.json:1:\d+ intersections\[0\]\.id: must/,
    );
    expect(refusal(district({ node: name }))).toMatch(/:1:\d+ intersections\[0\]\.node: must/);
    expect(refusal(district({ a: name }))).toMatch(
      /:1:\d+ intersections\[0\]\.groups\[0\]\.id: must/,
    );
  });

  test('is a property of Object.prototype is accepted', () => {
    const { intersections } = readDistrict(district({ id: 'constructor', a: 'toString' }));
    expect(intersections[0]?.id).toBe('constructor');
  });
});

test.each(['__proto__', 'constructor', 'prototype'])(
  'the unknown key %s is reported and does not pollute prototypes',
  (key) => {
    const more = `"${key}":{"polluted":1,"prototype":{"polluted":1}},`;
    expect(refusal(district({ more }))).toContain(`intersections[0].${key}: unknown key`);
    expect({}).not.toHaveProperty('polluted');
  },
);

test.each([
  [
    'invalid items',
    () => Array(3_000_000).fill(0),
    { path: ['links'], message: 'must not have more than 10000 items' },
  ],
  [
    'valid items followed by an invalid one',
    () => [...Array(20_000).fill({ from: 'x1', to: 'x2', lengthM: 100, speedMps: 10 }), null],
    { path: ['links'], message: 'must not have more than 10000 items' },
  ],
])('an oversized array of %s is rejected within seconds of CPU time', (_, createLinks, cause) => {
  const valid = JSON.parse(readFileSync(district({}), 'utf8'));
  const value = { ...valid, links: createLinks() };
  const before = process.cpuUsage();
  const result = checkDistrict(value);
  expect(process.cpuUsage(before).user / 1000).toBeLessThan(3_000);
  const problems = 'problems' in result ? result.problems : [];
  expect(problems[0]).toEqual(cause);
});

test('errors in the entries of a nested list do not hide its limit', () => {
  const valid = JSON.parse(readFileSync(district({}), 'utf8'));
  const intersections = [{ ...valid.intersections[0], groups: Array(4_000).fill({}) }];
  expect(checkDistrict({ ...valid, intersections })).toEqual({
    problems: [
      { path: ['intersections', 0, 'groups'], message: 'must not have more than 64 items' },
    ],
  });
});

test('a plan file that the nodes could not share is rejected when it is read', () => {
  const [plan] = JSON.parse(readFileSync('districts/arterial.json', 'utf8')).plans;
  const intersections = Array.from({ length: 1_000 }, (_, k) => ({
    ...plan.intersections[0],
    id: `x${k}`,
    splits: Array.from({ length: 12 }, (_, s) => ({ stage: `stage-${s}`, splitS: 5 })),
  }));
  const file = join(folder, 'plan.json');
  writeFileSync(file, JSON.stringify({ ...plan, intersections }));
  expect(() => readPlanFile(file, {})).toThrow(/bytes without spaces, .* at most 250000/);
});

test('a path that is not a readable file, or a file that is too large, is rejected with the reason', {
  tags: 'posix',
}, () => {
  expect(refusal(join(folder, 'none.json'))).toMatch(/^.*none\.json does not exist$/);
  expect(refusal(folder)).toMatch(/is a directory, not a file$/);
  const long = district({});
  truncateSync(long, 65 * 1024 * 1024);
  expect(refusal(long)).toMatch(/is too large for a district file, whose limit is 64 MB/);
  mkdirSync(join(folder, 'ring'));
  symlinkSync(join(folder, 'ring', 'a'), join(folder, 'ring', 'a'));
  expect(refusal(join(folder, 'ring', 'a'))).toMatch(
    /cannot be read: too many levels of symbolic links$/,
  );
});

test('a journal that uses __proto__ as a name does not pollute prototypes', () => {
  const name = '__proto__';
  const common = { t: 1, node: name };
  const lamps = JSON.parse('{"__proto__":"green","polluted":"green"}');
  const lines = [
    { ...common, kind: 'lamps', intersection: name, lamps },
    { ...common, kind: 'said', id: name, peer: name, type: name, bytes: 1 },
    { ...common, kind: 'heard', id: name, peer: name, type: name, bytes: 1 },
    { ...common, kind: 'process', standing: 'started', pid: 1 },
    { ...common, kind: 'fact', event: { type: 'election.elected', leader: name, term: 1 } },
    { ...common, kind: 'fact', event: { type: 'membership.joined', peer: name } },
  ];
  const properties = Object.getOwnPropertyNames(Object.prototype);
  const picture = createEmptyView('', { intersections: [], links: [] });
  const text = lines.map((line) => JSON.stringify(line)).join('\n');
  const { lines: read = [] } = parseJournal(text, 'journal');
  expect(read).toHaveLength(lines.length);
  for (const line of read) applyLine(picture, line);
  expect(Object.getOwnPropertyNames(Object.prototype)).toEqual(properties);
});
