/** Tests the cost of deriving example events from a schema. */
import { expect, test } from 'vitest';
import {
  generateExamples,
  type Schema,
} from '../../../xstate-tools/test-generator/schema-examples.ts';

const nest = (depth: number): Schema =>
  depth === 0
    ? { type: 'boolean' }
    : { type: 'object', properties: { list: { type: 'array', items: nest(depth - 1) } } };

const countChoices = (depth: number): number => {
  let count = 0;
  generateExamples(nest(depth), () => {
    count += 1;
    return undefined;
  });
  return count;
};

test('the work for the examples of a nested schema grows in proportion to its depth', () => {
  expect(countChoices(8)).toBe(2 * countChoices(4));
});
