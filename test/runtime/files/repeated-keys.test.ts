/** Tests that a repeated key never drops a value in silence. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { JSON_LIMITS } from '../../../protocol/district/file-limits.ts';
import { readStartUpDistrict } from '../../../runtime/district/files/start-up-district.ts';
import { isStoredByNode } from '../../../runtime/district/lamp-driver/stored-description.ts';
import { parseBytes } from '../../../runtime/files/json-text.ts';
import { createTempFolder } from '../../../tools/bench/processes/scratch.ts';
import { releasedFile } from '../../released/releases.ts';

const parse = (text: string) => parseBytes('f', Buffer.from(text), JSON_LIMITS.district).value;

test.each([
  '{"a":1,\n"a":2}',
  '[{"b":{"a":[1], // first\n"a":[],}}]',
  '{"a":1,\n"\\u0061":"\\u003a"}',
])('%j is refused with both lines', (text) => {
  expect(() => parse(text)).toThrow('f:2:1 repeats the key "a" of line 1');
});

test('a key may be repeated with the same value', () => {
  expect(parse('{"a":{"x":1,"y":2},"a":{"y":2.0,"x":1}}')).toEqual({ a: { x: 1, y: 2 } });
});

test('a node starts only if its store has the last values of the file', async () => {
  const folder = createTempFolder(false);
  execFileSync('tar', ['xzf', releasedFile('29cc434', 'store.tgz'), '-C', folder]);
  const start = (ambers: string, data: string) => {
    const [file, text] = [
      join(folder, 'f.json'),
      readFileSync(releasedFile('29cc434', 'arterial.json'), 'utf8'),
    ];
    writeFileSync(file, text.replace('"amberS": 3', ambers));
    return readStartUpDistrict(file, (district) =>
      isStoredByNode({ district, id: 'n1', data: join(folder, data) }),
    );
  };
  expect((await start('"amberS": 4, "amberS": 3', 'store/n1')).fileProblem).toContain('repeats');
  await expect(start('"amberS": 3, "amberS": 4', 'store/n1')).rejects.toThrow('repeats');
  await expect(start('"amberS": 4, "amberS": 3', 'empty')).rejects.toThrow('repeats');
});
