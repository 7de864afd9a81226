/** Tests that generated tests notice changed context values, and know the events of a member. */
import { expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { generatePaths, retold } from '../../../library/generate.ts';

const START = { starts: { m: undefined } };
const DISTINCT: readonly object[] = [
  {},
  ...[
    ...[undefined, null, 'undefined', 'null', Number.NaN, 'NaN', Number.POSITIVE_INFINITY],
    ...['Infinity', 0, -0, 0n, '0', '0n', 1e-7, '1e-7', 'idle', { type: 'idle' }],
    ...[[], [undefined], [null], Array(1), {}, { a: undefined }, { a: null }, new Set(), new Map()],
    ...[new Date(0), new Date(0).toJSON(), Math.min, Math.max],
  ].map((value) => ({ value })),
];

const tell = (before: object, after: object, format: 3 | 4 = 4) => {
  const machine = createMachine({
    context: { box: before },
    on: { set: { actions: assign({ box: () => after }) } },
  });
  const words = { format, ...START, events: { set: { type: 'set' } } };
  return retold(machine, words, { given: 'm', table: 'starts\n  set → stays' }).split('\n')[2];
};

test('a row shows the change between any two values, and tells the new values apart', () => {
  for (const before of DISTINCT) {
    const rows = DISTINCT.map((after) => tell(before, after));
    expect(new Set(rows).size, rows.join('\n')).toBe(DISTINCT.length);
    expect(rows.filter((row) => row === '  ignores set')).toHaveLength(1);
  }
});

test('new tests have the exact format, and tests of the previous format keep their rows', () => {
  expect(JSON.stringify(generatePaths('m', createMachine({}), START).suite)).toContain(
    '"format":4',
  );
  expect(tell({ value: 1 }, { value: undefined })).toContain('box.value = undefined');
  expect(tell({ value: 1 }, { value: undefined }, 3)).toContain('box.value = null');
});

const shards = createMachine({
  context: { id: 'w1', term: 0 },
  initial: 'standby',
  states: {
    standby: {
      on: {
        'cluster.leading': {
          target: 'alone',
          actions: assign({ term: ({ event }) => event['term'] }),
        },
      },
    },
    alone: {
      on: {
        'cluster.membersChanged': {
          guard: ({ context, event }) => event['members'].indexOf(context['id']) > 0,
          target: 'assigning',
        },
      },
    },
    assigning: {},
  },
});

test("a member's events need no examples", () => {
  const { suite, coverage } = generatePaths('shards', shards, START);
  expect(coverage).toMatchObject({ uncovered: [], limits: [] });
  expect(new Set(JSON.stringify(suite).match(/term = \w+/g))).toEqual(
    new Set(['term = 0', 'term = 3', 'term = 4', 'term = 1']),
  );
});

test.each([
  { events: [{ type: 'cluster.leading', cluster: 'c', term: 77 }] },
  { values: { 'cluster.leading term': [77] } },
])("the user's own examples replace those of the generator: %j", (own) => {
  const { suite } = generatePaths('shards', shards, { ...START, ...own });
  expect(new Set(JSON.stringify(suite).match(/term = \w+/g))).toEqual(
    new Set(['term = 0', 'term = 77']),
  );
});
