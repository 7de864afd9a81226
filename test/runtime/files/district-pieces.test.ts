/** Tests the pieces in which a running node receives its district file. */

import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import {
  joinDistrictPieces,
  readDistrictPieces,
} from '../../../runtime/district/files/district-pieces.ts';
import { removeFolder } from '../../remove-folder.ts';

test.each([{}, { number: 7 }])(
  'a district with %j is the same after it is sent in pieces',
  (labels) => {
    const folder = mkdtempSync(join(tmpdir(), 'greenwave-pieces-'));
    onTestFinished(() => removeFolder(folder));
    const file = join(folder, 'town.json');
    const content = JSON.parse(readFileSync('districts/arterial.json', 'utf8'));
    Object.assign(content.intersections[0], labels);
    writeFileSync(file, JSON.stringify(content));
    const pieces = JSON.parse(JSON.stringify(readDistrictPieces(file)));
    expect(joinDistrictPieces(pieces)).toEqual({
      district: { borders: [], ...readDistrict(file) },
    });
  },
);

test('the output of a process that ended early is neither a district nor a mistake in the file', () => {
  const pieces = readDistrictPieces('districts/arterial.json');
  expect(joinDistrictPieces(pieces.slice(0, -1))).toBeUndefined();
  expect(joinDistrictPieces(readDistrictPieces('missing.json'))).toEqual({
    error: 'missing.json does not exist',
  });
});
