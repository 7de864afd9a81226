/** A file needs only what a timing sheet, a count and a map state. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readControllers } from '../../../formats/synchro/utdf/controller-reader.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { withRows } from '../../formats/synchro/utdf-fixture.ts';
import { corridor } from '../scenario/corridor-fixture.ts';

const example = readFileSync('examples/two-signals/UTDF.csv', 'utf8').replaceAll('\r', '');
const read = (text: string) => readControllers(readTables(text));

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

test('a number that a spreadsheet turned into a date is named', () => {
  expect(() => read(example.replace('Yellow,1,3,4,,3.5', 'Yellow,1,3,4,,03. Mai'))).toThrow(
    'phase 4 of node 1 has Yellow “03. Mai”',
  );
});

const night = readFileSync('examples/corridor/night.csv', 'utf8');

test('a signal with a fixed cycle warns of a MaxGreen that Start and End contradict', () => {
  const text = withRows('Control Type,2,0').replace(/^MaxGreen,2,[\d.]+/m, 'MaxGreen,2,11');
  const messages: string[] = [];
  readControllers(readTables(text), ({ message }) => messages.push(message));
  expect(messages).toEqual([expect.stringMatching(/MaxGreen 11, but .* between Start and End/)]);
});

test.each([
  ['rings of equal length', night, []],
  [
    'a shorter ring',
    night.replace('MaxGreen,2,,30,,25,', 'MaxGreen,2,,30,,15,'),
    [
      'phase 4 of node 2 has MaxGreen 15 in [Phases]; its maximum green is 25 s, because the other ring is longer',
    ],
  ],
  ['Start and End that agree with MaxGreen', withRows('Control Type,2,2'), []],
  [
    'Start and End that contradict MaxGreen',
    withRows('Control Type,2,2').replace(/^MaxGreen,2,[\d.]+/m, 'MaxGreen,2,11'),
    [expect.stringMatching(/MaxGreen 11 .* because Start and End take precedence$/)],
  ],
])('a free-running signal warns of each maximum green that it loses: %s', (_, text, expected) => {
  const messages: string[] = [];
  readControllers(readTables(text), ({ message }) => messages.push(message));
  expect(messages).toEqual(expected);
});
