/** Tests the parser for comma-separated lists. */
import { expect, test } from 'vitest';
import { commaSeparatedList } from '../../../cli/options/list-option.ts';

test('spaces around the items of a list are ignored', () => {
  expect(commaSeparatedList()('n1, n2,')).toEqual(['n1', 'n2']);
  expect(commaSeparatedList(['a', 'b'])(' b', ['a'])).toEqual(['a', 'b']);
});

test.each([
  [undefined, ' , ', 'The list is empty.'],
  [['a', 'b'], '', '"" is not one of a, b.'],
  [['a', 'b'], 'a,c', '"c" is not one of a, b.'],
])('a list of %j rejects "%s"', (allowed, text, message) => {
  expect(() => commaSeparatedList(allowed)(text)).toThrow(message);
});
