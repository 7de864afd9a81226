/**
 * Tests the test generator on a turnstile, a machine so small that the expected output is obvious.
 */
import { describe, expect, test } from 'vitest';
import { assign, createMachine, setup } from 'xstate';
import { generatePaths } from '../../../library/generate.ts';
import { retold } from '../../../xstate-tools/test-generator/table.ts';
import { sourceOf } from '../../../xstate-tools/test-generator/test-source.ts';

type Events = { type: 'coin'; cents: number } | { type: 'push' };

const turnstile = setup({
  types: {} as { context: { paid: number }; events: Events },
  delays: { patience: 5_000 },
  guards: { hasPaid: ({ context }) => context.paid >= 2 },
}).createMachine({
  id: 'turnstile',
  context: { paid: 0 },
  initial: 'locked',
  states: {
    locked: {
      on: {
        coin: {
          actions: assign({
            paid: ({ context, event }) => context.paid + event.cents,
          }),
        },
        push: { guard: 'hasPaid', target: 'open' },
      },
    },
    open: { entry: assign({ paid: 0 }), after: { patience: 'locked' }, on: { push: 'locked' } },
  },
});

const eventDomain = {
  starts: { 'a turnstile': undefined },
  leaves: ['coin'],
  events: [{ type: 'coin', cents: 1 }],
};
const { suite, coverage } = generatePaths('turnstile', turnstile, eventDomain);

const tables = Object.fromEntries(suite.situations.map(({ given, table }) => [given, table]));

describe('generated tests', () => {
  test('cover every state, every transition and both outcomes of every guard', () => {
    expect(coverage.uncovered).toEqual([]);
    expect(tables['a turnstile; coin × 2']).toBe(`
  in locked
  push → open; paid = 0; patience of open in 5000 ms
`);
  });

  test('show the initial state, and list the events that change nothing', () => {
    expect(tables['a turnstile']).toBe(`
  starts in locked; paid = 0
  coin → stays; paid = 1
  ignores push
`);
  });

  test('advance time until a delay expires', () => {
    expect(tables['a turnstile; coin × 2; push']).toContain(
      '\n  wait → locked; no patience of open\n',
    );
  });

  test('pass on their own machine, and fail on one that behaves differently', () => {
    const other = turnstile.provide({ delays: { patience: 4_000 } });
    const holds = (machine: typeof turnstile) =>
      suite.situations.filter((one) => retold(machine, suite.words, one) === one.table).length;
    expect(holds(turnstile)).toBe(suite.situations.length);
    expect(holds(other)).toBeLessThan(suite.situations.length);
  });

  test('of format 2 keep a row for each ignored event', () => {
    const table = '\n  starts in locked; paid = 0\n  push → stays\n';
    expect(retold(turnstile, { ...suite.words, format: 2 }, { given: 'a turnstile', table })).toBe(
      table,
    );
  });

  test('are deterministic', () => {
    expect(generatePaths('turnstile', turnstile, eventDomain).suite).toEqual(suite);
  });
});

describe('an element that the generated tests do not cover', () => {
  const poor = { ...eventDomain, events: [] };

  test('is listed after an exhaustive search with the given events', () => {
    const { coverage: little } = generatePaths('turnstile', turnstile, poor);
    expect(little.isExhausted).toBe(true);
    expect(little.uncovered.map(({ name }) => name)).toContain('open');
  });

  test('may have a reason, which is reported as unnecessary once the element is covered', () => {
    const unreachable = { open: 'no coins are inserted' };
    const { coverage: explained } = generatePaths('turnstile', turnstile, { ...poor, unreachable });
    expect(explained.uncovered.find(({ name }) => name === 'open')?.reason).toBe(
      'no coins are inserted',
    );
    const { coverage: full } = generatePaths('turnstile', turnstile, {
      ...eventDomain,
      unreachable,
    });
    expect(full.needless).toEqual(['open']);
  });
});

test('exploration does not continue after a step that throws', () => {
  const fragile = createMachine({
    on: {
      push: {
        actions: () => {},
        guard: () => {
          throw new Error('guard failed');
        },
      },
    },
  });
  const made = generatePaths('fragile', fragile, { starts: { 'a machine': undefined } });
  expect(made.coverage.moments).toBe(2);
});

test('a generated test file extracts a long, repeated value into a constant', () => {
  const timing = Object.fromEntries(Array.from({ length: 20 }, (_, k) => [`field${k}`, k]));
  const examples = { format: 2, starts: { a: { timing }, b: { timing } }, events: {} } as const;
  const text = sourceOf(
    { words: examples, situations: [], steps: 0, counts: {} },
    {
      machine: 'm',
      exported: 'm',
      from: './m.ts',
      library: 'greenwave/generate',
      by: 'a test',
    },
  );
  expect(text.match(/field19/g)).toHaveLength(1);
  expect(text).toContain('a: { timing },');
});
