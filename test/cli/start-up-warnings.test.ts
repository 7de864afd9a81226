/** Tests which timing warnings `greenwave up` prints. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { listStartUpWarnings } from '../../cli/up/start-up-warnings.ts';
import { shippedDistrict } from '../../runtime/files/district-file.ts';
import { createTempFolder } from '../../tools/bench/processes/scratch.ts';

test('the warnings of the example district are printed only on request', () => {
  const { length } = listStartUpWarnings(shippedDistrict, { timingWarnings: 'all' });
  expect(length).toBeGreaterThan(1);
  expect(listStartUpWarnings(shippedDistrict, { timingWarnings: 'summary' })).toEqual([]);
  expect(listStartUpWarnings(shippedDistrict, { timingWarnings: 'none' })).toEqual([]);
});

test('an edited copy of the example district has its warnings printed', () => {
  const file = join(createTempFolder(false), 'arterial.json');
  writeFileSync(file, readFileSync(shippedDistrict, 'utf8').replace('"amberS": 3', '"amberS": 4'));
  expect(listStartUpWarnings(file, {})[0]).toMatch(/^timing warning: .*arterial\.json:\d+/);
});
