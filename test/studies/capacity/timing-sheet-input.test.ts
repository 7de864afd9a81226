/** A file needs only what a timing sheet, a count and a map state. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { formatUtdfRetiming } from '../../../cli/output/retime-utdf-text.ts';
import { readControllers } from '../../../integrations/synchro/utdf/controllers.ts';
import { readTables } from '../../../integrations/synchro/utdf/tables.ts';
import { corridor } from '../corridor/corridor-fixture.ts';
import { retime } from './street-fixture.ts';

const example = readFileSync('examples/two-signals/UTDF.csv', 'utf8').replaceAll('\r', '');
const read = (text: string) => readControllers(readTables(text));
const describeResult = (text: string) => {
  const { signals, delayS, warnings } = retime(text, { minS: 80 });
  return { signals, delayS, warnings };
};

test('starts, ends and destinations are derived as Synchro states them', () => {
  const bare = corridor.replace(/^(Start|End|LocalStart|Dest Node|Up Node),.*$/gm, '');
  expect(read(bare)).toEqual(read(corridor));
});

test.each([
  [0, 0],
  [1, 65.5],
  [2, 60],
  [4, 76.5],
])('with Referenced To %i, phase 2 starts at %f s of the local cycle', (code, startS) => {
  const [first] = read(example.replace('Referenced To,1,0', `Referenced To,1,${code}`));
  expect(first?.phases[1]?.startS).toBe(startS);
});

test.each([
  ['Cycle Length,1,120', 'Cycle Length,1,110', /add up to 120 s, but Cycle Length 110/],
  ['MaxGreen,1,15,', 'MaxGreen,1,12,', /77 s in phase 1 and 2, but 80 s in phase 5 and 6/],
])('splits that do not add up are refused with the sums', (row, edited, message) => {
  expect(() => read(example.replace(row, edited))).toThrow(message);
});

test('a free-running signal needs no cycle, no offset and no equal rings', () => {
  const text = example
    .replace('Control Type,1,3', 'Control Type,1,2')
    .replace('MaxGreen,1,15,', 'MaxGreen,1,12,')
    .replace(/^(Cycle Length|Offset|Reference Phase|Referenced To),1,.*$/gm, '');
  expect(describeResult(text)).toMatchObject({
    warnings: [],
    signals: [{ cycleS: { before: 120 } }, {}],
  });
});

test('the example gives no warning, and its result can be read again', () => {
  const result = retime(example, { minS: 80 });
  expect(result).toMatchObject({ outcome: 'improved', warnings: [] });
  expect(read(result.text).map(({ cycleS }) => cycleS)).toEqual([80, 80]);
});

const pad = (text: string) =>
  text.replace(/^.*$/gm, (line) => line + ','.repeat(14 - line.split(',').length));

test.each([
  ['padded rows and CRLF', (text: string) => pad(text).replaceAll('\n', '\r\n')],
  [
    'semicolons and decimal commas',
    (text: string) => pad(text).replaceAll(',', ';').replaceAll('.', ','),
  ],
  ['tabs', (text: string) => pad(text).replaceAll(',', '\t')],
  ['quoted cells', (text: string) => text.replace(/[^,\n]+/g, '"$&"')],
  ['quoted decimal commas', (text: string) => text.replace(/(\d+)\.(\d+)/g, '"$1,$2"')],
  ['two decimals', (text: string) => text.replace(/(?<=,)\d+(?=,|$)/gm, '$&.00')],
])('the example with %s gives the same result', (_, save) => {
  expect(describeResult(save(example))).toEqual(describeResult(example));
});

test('a number that a spreadsheet turned into a date is named', () => {
  expect(() => read(example.replace('Yellow,1,3,4,,3.5', 'Yellow,1,3,4,,03. Mai'))).toThrow(
    'phase 4 of node 1 has Yellow “03. Mai”',
  );
});

test.each([
  ['Up ID,1,12,11,', 'Up ID,1,11,12,', /^NB of node 1 has Up ID 11 .* lies ahead of it/],
  ['Up ID,1,12,11,10,2', 'Up ID,1,12,11,2,10', /^EB of node 1 has Up ID 2 .* lies ahead of it/],
  ['Up ID,2,22,21,1,', 'Up ID,2,22,21,3,', /^EB of node 2 has Up ID 3 .* not in \[Nodes\]/],
  ['Distance,2,800,800,1300', 'Distance,2,800,800,130', /^EB of node 2 has Distance 130 .* 1300/],
])('a street that contradicts the map is named: %s typed as %s', (row, edited, message) => {
  const { warnings } = describeResult(example.replace(row, edited));
  expect(warnings.map((one) => one.message)).toContainEqual(expect.stringMatching(message));
});

test('the terminal shows the average cycle of a free-running signal', () => {
  const result = retime(example.replace('Control Type,1,3', 'Control Type,1,2'));
  const averageS = result.signals[0]?.averageCycleS.after ?? 0;
  expect(formatUtdfRetiming(result, [])).toContain(`120 (average ${averageS.toFixed(0)})`);
});
