/** Tests how the timing warnings of a district file are printed. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readDistrictWithWarnings } from '../../cli/output/timing-warning-text.ts';
import { shippedDistrict } from '../../runtime/files/district-file.ts';

const { warnings: all } = readDistrictWithWarnings(shippedDistrict, { timingWarnings: 'all' });

test('a warning has the file, the line, the intersection and a remedy', () => {
  const warning = all.find((line) => line.includes('redClearanceS')) ?? '';
  const [, file, line] = /^timing warning: (.+):(\d+):\d+ /.exec(warning) ?? [];
  expect(file).toBe(shippedDistrict);
  const lines = readFileSync(shippedDistrict, 'utf8').split('\n');
  expect(lines[Number(line) - 1]).toContain('"redClearanceS": 1');
  expect(warning).toMatch(/: at a1, .* may start 1 s after .*; allow at least 3 s$/);
});

test('many warnings are summarised by kind, and the shipped district has few kinds', () => {
  const { warnings } = readDistrictWithWarnings(shippedDistrict, {});
  expect(warnings.length).toBeLessThanOrEqual(4);
  expect(warnings[0]).toMatch(/\(and \d+ similar\)$/);
  expect(warnings.at(-1)).toBe(
    `${all.length} timing warnings; list them with --timing-warnings all`,
  );
});

test('warnings can be limited to one intersection, or turned off', () => {
  const read = (timingWarnings: 'all' | 'none') =>
    readDistrictWithWarnings(shippedDistrict, { timingWarnings }, ({ id }) => id === 'a1').warnings;
  expect(read('all')).toEqual(all.filter((line) => line.includes('at a1,')));
  expect(read('none')).toEqual([]);
});
