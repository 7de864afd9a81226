/** Tests the detection of a district file in the wrong position on the command line. */
import { expect, test } from 'vitest';
import { reorderArguments } from '../../../cli/options/argument-order.ts';

const isFile = (name: string) => name.endsWith('.json');

test.each([
  ['last', 'a1', ['town.json', 'a1'], ['a1', 'town.json']],
  ['last, after two other arguments', 'W', ['town.json', 'a1', 'W'], ['a1', 'W', 'town.json']],
  ['first', 'n1', ['n1', 'town.json'], ['town.json', 'n1']],
])('the arguments are reordered if the district file belongs %s', (_, missing, typed, meant) => {
  expect(reorderArguments(typed, missing, isFile)).toEqual(meant);
});

test('the arguments are not reordered if none of them is a file', () => {
  expect(reorderArguments(['a1', 'town'], 'town', isFile)).toBeUndefined();
});

test('a missing file is not mistaken for a misplaced argument', () => {
  expect(reorderArguments(['rush.json', 'town.json'], 'rush.json', isFile)).toBeUndefined();
});
