/** Tests the combinations of `values` that the generator tries, and how a test file spells values. */
import { expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { generatePaths } from '../../../library/generate.ts';
import { toPlainValue } from '../../../xstate-tools/test-generator/plain-value.ts';
import { formatInline } from '../../../xstate-tools/test-generator/source-layout.ts';
import { SourceValues } from '../../../xstate-tools/test-generator/source-values.ts';

/** Returns the coverage of three forms in a row, each of which needs its first flags to be set. */
const coverForms = ({ flagCount, neededCount }: { flagCount: number; neededCount: number }) => {
  const flags = Array.from({ length: flagCount }, (_, k) => `flag${k}`);
  const isComplete = ({ event }: { event: object }) =>
    flags.slice(0, neededCount).every((flag) => Reflect.get(event, flag));
  const form = (target: string) => ({ on: { submit: { guard: isComplete, target } } });
  const machine = createMachine({
    initial: 'a',
    states: { a: form('b'), b: form('c'), c: form('d'), d: {} },
  });
  const values = Object.fromEntries(flags.map((flag) => [flag, [false, true]]));
  return generatePaths('m', machine, { starts: { m: undefined }, values }).coverage;
};

test.each([
  { flagCount: 4, neededCount: 2 },
  { flagCount: 9, neededCount: 9 },
  { flagCount: 30, neededCount: 2 },
])('a guard that needs $neededCount of $flagCount flags is covered', (size) => {
  expect(coverForms(size)).toMatchObject({ uncovered: [], limits: [] });
});

test('the hint names the limit of combinations', () => {
  expect(coverForms({ flagCount: 10, neededCount: 10 })).toMatchObject({
    isExhausted: false,
    limits: [expect.stringContaining('limit of 1,000 combinations of the values of submit')],
  });
});

test('further combinations are also tried in a state behind a counter', () => {
  const machine = createMachine({
    context: { n: 0 },
    initial: 'counting',
    states: {
      counting: {
        on: { 'count.up': { actions: assign({ n: ({ context }) => context['n'] + 1 }) } },
        always: { guard: ({ context }) => context['n'] === 40, target: 'form' },
      },
      form: { on: { submit: { guard: ({ event }) => event['a'] && event['b'], target: 'open' } } },
      open: {},
    },
  });
  const values = Object.fromEntries([...'abcd'].map((flag) => [`submit ${flag}`, [false, true]]));
  const domain = { starts: { m: undefined }, values, stepsMax: 2_000 };
  expect(generatePaths('m', machine, domain).coverage.uncovered).toEqual([]);
});

class Owner {
  row: unknown;
}

const closeCycle = (wrap: (row: object) => unknown) => {
  const row = { name: 'row' };
  return { type: 'pick', row: Object.assign(row, { list: wrap(row) }) };
};

test.each([
  ['an array', (row: object) => ({ rows: [row] }), true],
  ['an array that a function returns', (row: object) => ({ rows: [row, row] }), false],
  ['a Map', (row: object) => new Map([[1, row]]), true],
  ['a class instance', (row: object) => Object.assign(new Owner(), { row }), true],
])('a test file keeps a cycle through %s', (_, wrap, isListed) => {
  const event = closeCycle(wrap);
  const alphabets = isListed ? { m: { events: [event] } } : {};
  const source = formatInline(new SourceValues(alphabets).convert(event));
  const replayed = new Function('alphabets', `return ${source}`)(alphabets);
  expect(toPlainValue(replayed)).toEqual(toPlainValue(event));
});
