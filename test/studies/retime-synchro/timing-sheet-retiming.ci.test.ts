/** Retimes a file that has only what a timing sheet, a count and a map state. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { formatUtdfRetiming } from '../../../cli/output/retime-utdf-text.ts';
import { readControllers } from '../../../formats/synchro/utdf/controller-reader.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { retime } from './street-fixture.ts';

const example = readFileSync('examples/two-signals/UTDF.csv', 'utf8').replaceAll('\r', '');
const read = (text: string) => readControllers(readTables(text));
const describeResult = (text: string) => {
  const { signals, delayS, warnings } = retime(text, { minS: 80 });
  return { signals, delayS, warnings };
};

test('a free-running signal needs no cycle, no offset and no equal rings', () => {
  const text = example
    .replace('Control Type,1,3', 'Control Type,1,2')
    .replace('MaxGreen,1,15,', 'MaxGreen,1,12,')
    .replace(/^(Cycle Length|Offset|Reference Phase|Referenced To),1,.*$/gm, '');
  expect(describeResult(text)).toMatchObject({
    warnings: [
      { message: expect.stringMatching(/^phase 2 .* 54.5 .* is 57.5 s, because the other ring/) },
    ],
    signals: [{ cycleS: { before: 120 } }, {}],
  });
});

test('the example gives no warning, and its result can be read again', () => {
  const result = retime(example, { minS: 80 });
  expect(result).toMatchObject({ outcome: 'improved', warnings: [] });
  expect(read(result.text).map(({ cycleS }) => cycleS)).toEqual([80, 80]);
});

const expected = describeResult(example);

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
  expect(describeResult(save(example))).toEqual(expected);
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
  expect(formatUtdfRetiming(result, [])).toContain(`free (average ${averageS.toFixed(0)})`);
});
