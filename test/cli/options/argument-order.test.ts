/** Recognizes a district file in the wrong place of a command line. */
import { expect, test } from 'vitest';
import { reorderArguments } from '../../../cli/options/argument-order.ts';

const isFile = (name: string) => name.endsWith('.json');

test.each([
  ['comes last', 'a1', ['town.json', 'a1'], ['a1', 'town.json']],
  ['comes last, after two others', 'W', ['town.json', 'a1', 'W'], ['a1', 'W', 'town.json']],
  ['comes first', 'n1', ['n1', 'town.json'], ['town.json', 'n1']],
])(
  'where the district file %s, the arguments are put in the right order',
  (_, missing, typed, meant) => {
    expect(reorderArguments(typed, missing, isFile)).toEqual(meant);
  },
);

test('the arguments stay as they are if none of them is a file', () => {
  expect(reorderArguments(['a1', 'town'], 'town', isFile)).toBeUndefined();
});

test('a missing file is not taken for another argument', () => {
  expect(reorderArguments(['rush.json', 'town.json'], 'rush.json', isFile)).toBeUndefined();
});
