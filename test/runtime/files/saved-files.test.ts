/** District and key files as people and their editors save them are read alike, or the cause is named. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { readDistrict } from '../../../runtime/files/district-file.ts';
import { makeKeys } from '../../../runtime/keys/key-creation.ts';
import { readKeyFile } from '../../../runtime/keys/key-file.ts';
import { crossing } from '../../cabinet/crossing.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-saved-'));
afterAll(() => rmSync(folder, { recursive: true }));

const utf16 = (text: string) => Buffer.from(text, 'utf16le');
const SAVED: readonly (readonly [string, (text: string) => Buffer])[] = [
  ['in UTF-8 with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['in UTF-16, as Windows does', (text) => utf16(`\ufeff${text}`)],
  ['in UTF-16 with the other byte order', (text) => utf16(`\ufeff${text}`).swap16()],
  ['in UTF-16 without a byte order mark', utf16],
  ['in UTF-16 with the other byte order, without a mark', (text) => utf16(text).swap16()],
  ['with line ends of Windows', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  [
    'with trailing commas',
    (text) => Buffer.from(text.replaceAll(/(?<=[\]}"\w])\n/g, ',\n').replace(/,\s*$/, '')),
  ],
  ['with comments', (text) => Buffer.from(`// ours\n${text.replace('\n', ' /* here, } */\n')}`)],
];

const town: DistrictFile = {
  name: 'Straßen',
  intersections: [{ ...crossing(), id: 'Süd', node: 'n1' }],
};

describe.each(SAVED)('a file that was saved %s', (_, save) => {
  test('gives the same district', () => {
    const file = join(folder, 'town.json');
    const text = JSON.stringify(town, null, 2);
    writeFileSync(file, text);
    const district = readDistrict(file);
    expect(district.intersections[0]?.id).toBe('Süd');
    writeFileSync(file, save(text));
    expect(readDistrict(file)).toEqual(district);
  });

  test('gives the same keys', () => {
    const file = join(mkdtempSync(join(folder, 'keys-')), 'town.key');
    makeKeys(file, true);
    const keys = readKeyFile(file);
    writeFileSync(file, save(readFileSync(file, 'utf8')));
    expect(readKeyFile(file)).toEqual(keys);
  });
});

test.each([
  ['Windows-1252', [0xfc], 'in Windows-1252, line 2 has “ü” there. Save it as UTF-8'],
  ['Windows-1252, with a sign that Latin-1 lacks', [0x8a], 'line 2 has “Š” there'],
  ['UTF-8 that was cut', [0xc3], 'another code page; in Windows-1252, line 2 has “Ã” there'],
])('a file in %s is not read with wrong names', (_, bytes, cause) => {
  const file = join(folder, 'legacy.json');
  writeFileSync(
    file,
    Buffer.concat([Buffer.from('{\n "name": "'), Buffer.from(bytes), Buffer.from('"}')]),
  );
  expect(() => readDistrict(file)).toThrow(`${file}: it is not saved as UTF-8`);
  expect(() => readDistrict(file)).toThrow(cause);
});

test('a file in UTF-32 is named as such', () => {
  const file = join(folder, 'wide.json');
  writeFileSync(file, Buffer.from([0xff, 0xfe, 0, 0, 0x7b, 0, 0, 0, 0x7d, 0, 0, 0]));
  expect(() => readDistrict(file)).toThrow(
    `${file}: its encoding (UTF-32) is not supported; save it as UTF-8`,
  );
});
