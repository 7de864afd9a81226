/** Tests that large contexts neither slow down the generator nor hide a changed behaviour. */
import { expect, test } from 'vitest';
import { type AnyStateMachine, assign, createMachine } from 'xstate';
import { generatePaths, retold } from '../../../library/generate.ts';

const generate = (machine: AnyStateMachine, stepsMax = 2000) =>
  generatePaths('m', machine, { starts: { m: undefined }, stepsMax });
const listNumbers = (length: number, first = 0) => Array.from({ length }, (_, k) => first + k);

const createCounter = (helper: unknown) =>
  createMachine({
    context: { helper, count: 0 },
    on: {
      add: { actions: assign({ count: ({ context }) => context.count + 1 }) },
      never: { guard: ({ context }) => context.count < 0 },
    },
  });

class Library {
  readonly parts = listNumbers(2000).map((id) => ({ id, owner: this }));
}

test.each([
  ['helper = {memory: large Uint8Array}', () => ({ memory: new Uint8Array(2 ** 24) })],
  ['helper = large Library', () => new Library()],
  ['helper = large Array {digest: ', () => listNumbers(5000)],
  ['helper = large Map {digest: ', () => new Map(listNumbers(5000).entries())],
  ['helper = large String {digest: ', () => 'x'.repeat(2 ** 20)],
])('a test shows "%s", and passes on another copy of the value', (text, create) => {
  const { suite } = generate(createCounter(create()));
  const shown = suite.situations[0]?.table.replaceAll(/\s+/g, ' ');
  expect(shown).toContain(text);
  const copy = createCounter(create());
  for (const one of suite.situations) expect(retold(copy, suite.words, one)).toBe(one.table);
});

test('a large value is not read again at each step', () => {
  let reads = 0;
  const item = {
    get name() {
      reads += 1;
      return 'first';
    },
  };
  const { coverage } = generate(createCounter([item, ...listNumbers(5000)]));
  expect(coverage.steps).toBeGreaterThan(1000);
  expect(reads).toBeLessThan(10);
});

test('a test fails if an action assigns other large data', () => {
  const createLoader = (first: number) =>
    createMachine({ on: { load: { actions: assign({ all: () => listNumbers(5000, first) }) } } });
  const { suite } = generate(createLoader(0));
  const passes = suite.situations.map(
    (one) => retold(createLoader(1), suite.words, one) === one.table,
  );
  expect(passes).toContain(false);
});

test('steps that rebuild a large value count more, so the search ends with what it has', () => {
  const growing = createMachine({
    context: { all: listNumbers(5000) },
    on: {
      add: { actions: assign({ all: ({ context }) => [...context.all, 0] }) },
      never: { guard: ({ context }) => context.all.length === 0 },
    },
  });
  const { suite, coverage } = generate(growing);
  expect(coverage.steps).toBeLessThan(400);
  expect(coverage.limits).toEqual([expect.stringContaining('limit of 2,000 steps')]);
  expect(coverage.uncovered.map(({ name }) => name)).toContain('any state: never');
  expect(generate(growing).suite).toEqual(suite);
});

test('large data that is modified in place is tested like small data', () => {
  const cells = listNumbers(1500);
  const board = createMachine({
    context: { cells },
    on: {
      mark: { actions: assign(({ context }) => ({ cells: context.cells.fill(-1, 0, 1) })) },
      check: { guard: ({ context }) => context.cells[0] === -1 },
    },
  });
  const { suite, coverage } = generate(board);
  expect([coverage.uncovered, cells[0]]).toEqual([[], 0]);
  for (const one of suite.situations) expect(retold(board, suite.words, one)).toBe(one.table);
});

test('a machine without large values gets no setting for them', () => {
  expect(generate(createCounter([1])).suite.words).not.toHaveProperty('summarises');
});
