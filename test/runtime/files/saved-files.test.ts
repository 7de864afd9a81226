/**
 * Tests that district and key files are read identically in the encodings and styles that editors
 * produce, or are rejected with the cause.
 */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { createKeys } from '../../../runtime/district/keys/administration/shared-key-creation.ts';
import { readKeyFile } from '../../../runtime/keys/key-file.ts';
import { crossing } from '../../cabinet/crossing.ts';
import { removeFolder } from '../../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-saved-'));
afterAll(() => removeFolder(folder));

const utf16 = (text: string) => Buffer.from(text, 'utf16le');
const SAVED: readonly (readonly [string, (text: string) => Buffer])[] = [
  ['in UTF-8 with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['in UTF-16LE with a byte order mark', (text) => utf16(`\ufeff${text}`)],
  ['in UTF-16BE with a byte order mark', (text) => utf16(`\ufeff${text}`).swap16()],
  ['in UTF-16LE without a byte order mark', utf16],
  ['in UTF-16BE without a byte order mark', (text) => utf16(text).swap16()],
  ['with Windows line endings', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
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

describe.each(SAVED)('a file saved %s', (_, save) => {
  test('yields the same district', () => {
    const file = join(folder, 'town.json');
    const text = JSON.stringify(town, null, 2);
    writeFileSync(file, text);
    const district = readDistrict(file);
    expect(district.intersections[0]?.id).toBe('Süd');
    writeFileSync(file, save(text));
    expect(readDistrict(file)).toEqual(district);
  });

  test('yields the same keys', () => {
    const file = join(mkdtempSync(join(folder, 'keys-')), 'town.key');
    createKeys(file, true);
    const keys = readKeyFile(file);
    writeFileSync(file, save(readFileSync(file, 'utf8')));
    expect(readKeyFile(file)).toEqual(keys);
  });
});

test.each([
  ['.xlsx', Buffer.from('504b0304140000000800b7', 'hex')],
  ['.xls', Buffer.from('d0cf11e0a1b11ae1', 'hex')],
  ['.xml', '<?xml version="1.0"?>\n<?mso-application progid="Excel.Sheet"?>\n<Workbook xmlns="x">'],
])('a workbook in the format %s is named as a workbook', (_, content) => {
  const file = join(folder, 'workbook');
  writeFileSync(file, content);
  expect(() => readDistrict(file)).toThrow(/the file is a workbook.*; save the sheet as CSV/);
});

test.each([
  ['Windows-1252', [0xfc], 'line 2 contains a byte that is “ü” in Windows-1252. Save it as UTF-8'],
  [
    'Windows-1252 with a character that is not in Latin-1',
    [0x8a],
    'line 2 contains a byte that is “Š”',
  ],
  [
    'truncated UTF-8',
    [0xc3],
    'not encoded in UTF-8: line 2 contains a byte that is “Ã” in Windows-1252',
  ],
])('a file in %s is rejected instead of being decoded incorrectly', (_, bytes, cause) => {
  const file = join(folder, 'legacy.json');
  writeFileSync(
    file,
    Buffer.concat([Buffer.from('{\n "name": "'), Buffer.from(bytes), Buffer.from('"}')]),
  );
  expect(() => readDistrict(file)).toThrow(`${file}: the file is not encoded in UTF-8`);
  expect(() => readDistrict(file)).toThrow(cause);
});

test('a UTF-32 file is rejected with the name of its encoding', () => {
  const file = join(folder, 'wide.json');
  writeFileSync(file, Buffer.from([0xff, 0xfe, 0, 0, 0x7b, 0, 0, 0, 0x7d, 0, 0, 0]));
  expect(() => readDistrict(file)).toThrow(
    `${file}: unsupported encoding (UTF-32); save the file as UTF-8`,
  );
});
