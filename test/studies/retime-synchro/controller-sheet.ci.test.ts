/** What the sheet and the report tell an engineer, above all about a file that was edited by hand. */
import { expect, test } from 'vitest';
import { formatSheet } from '../../../cli/output/row-text.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { describeOutcome } from '../../../studies/retime-synchro/output/finding.ts';
import { buildStreetDiagrams } from '../../../studies/retime-synchro/output/planned-diagrams.ts';
import { buildControllerSheet } from '../../../studies/retime-synchro/output/sheets.ts';
import { lock, retime, street } from './street-fixture.ts';

const printSheet = (text: string, options = {}) =>
  formatSheet(buildControllerSheet(retime(lock(text), { minS: 120, ...options })));

test('a sound file gets no remark', () => {
  expect(printSheet(street(1))).not.toMatch(/Check|Warning/);
});

test.each([
  ['DontWalk,1,,0,,15,,11,,15', 'Pedestrian clearance (s),,0,,15,,11,,15'],
  ['Walk,1,,0,,7,,7,,7', 'Walk (s),,0,,7,,7,,7\nPedestrian clearance (s),,11,'],
  ['Yellow,1,3,0.4,3,4,3,4,3,4', 'phase 2: the existing yellow of 0.4 s is shorter than 3 s'],
  ['MaxGreen,1,,60', 'has MaxGreen 60, but 44.5 s of green'],
  ['Referenced To,1,1', 'check the offset, which refers to the point 44.5 s before'],
  ['Reference Phase,1,9', 'check the offset'],
])('after %s, the sheet has %j', (row, text) => {
  expect(printSheet(street(1, row))).toContain(text);
});

test('a kept split that is too short for --min-green is flagged', () => {
  expect(printSheet(street(1), { minGreenS: 12 })).toContain(
    'phases 3, 7: the existing split of 15 s is below',
  );
});

test('a record with two different rows is refused, and an import warns of it', () => {
  const text = street(1).replace(/^DontWalk,1,/m, 'DontWalk,1,,30,,30,,30,,30\n$&');
  const problem = /node 1 has different values for DontWalk in lines \d+ and \d+/;
  expect(() => retime(text)).toThrow(problem);
  expect(importUtdf(text, { name: 'street' }).warnings[0]?.message).toMatch(problem);
  expect(printSheet(street(1).replace(/^DontWalk,1,.*\n/m, '$&$&'))).toBe(printSheet(street(1)));
});

test('every chosen controller has a block, and a retimed one has all that speaks against it', () => {
  const result = retime(street(2, 'Phase1,2,3,2,,7,4,,5,2,,1,6,'));
  const [retimed, skipped] = formatSheet(buildControllerSheet(result, 'do not install')).split(
    '\n\n',
  );
  expect(describeOutcome(result)).toContain('Retimed 1 of 2 signals');
  expect(retimed).toMatch(/Warning,do not install.*coordination is lost with Signal 2/s);
  expect(skipped).toMatch(/^Signal 2\nStatus,Unchanged.*conflict/s);
});

test('only a sheet with characters outside ASCII has a byte order mark', () => {
  expect(['Oak', 'Peña'].map((name) => formatSheet([[name]]))).toEqual(['Oak\n', '\ufeffPeña\n']);
});

test('a long street is drawn in sections', () => {
  expect(buildStreetDiagrams(retime(lock(street(9))).retiming).map(({ title }) => title)).toEqual([
    'Main Street, from signal 1 to 5',
    'Main Street, from signal 5 to 9',
  ]);
});
