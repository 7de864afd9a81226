/** Tests how `greenwave/inspect` converts data, together with the tree that reads the result. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createActor, createMachine } from 'xstate';
import {
  markChanges,
  readValue,
  summarise,
  type ValueNode,
} from '../../../visualizer/model/value-comparison.ts';
import {
  boundValue,
  VALUE_CHARS_MAX,
} from '../../../xstate-tools/inspector-client/bounded-value.ts';
import { readDefinition } from '../../../xstate-tools/inspector-client/definition.ts';

const toTree = (value: unknown) => readValue(JSON.parse(JSON.stringify(boundValue(value))));
const format = (node: ValueNode): string =>
  node.children
    ? `${node.text}{${node.children.map((one) => `${one.key}: ${format(one)}`).join(', ')}}`
    : node.text;

class Point {
  x = 1;
}
class HtmlElement {
  nodeType = 1;
  nodeName = 'BUTTON';
  id = 'play';
}
const cycle: Record<string, unknown> = {};
cycle['self'] = cycle;
const shared = { a: 1 };
const revocable = Proxy.revocable({}, {});
revocable.revoke();
const fail = () => {
  throw new Error('the application was called');
};

test.each<[string, unknown]>([
  [
    'Map(2){1: "a", "1": "b"}',
    new Map<unknown, string>([
      [1, 'a'],
      ['1', 'b'],
    ]),
  ],
  ['Map(1){entry 0: {key: {a: 1}, value: 2}}', new Map([[shared, 2]])],
  ['Set(1){0: 12n}', new Set([12n])],
  ['{self: circular reference}', cycle],
  ['Array(2){0: {a: 1}, 1: {a: 1}}', [shared, shared]],
  ['<button id="play">', new HtmlElement()],
  ['React element <Point>', { $$typeof: Symbol.for('react.element'), type: Point, props: {} }],
  ['Point{x: 1}', new Point()],
  ['Date 1970-01-01T00:00:00.000Z', new Date(0)],
  ['Uint8Array of 3 bytes', new Uint8Array(3)],
  ['actor door', createActor(createMachine({}), { id: 'door' })],
  ['{a: undefined, b: NaN, c: null}', { a: undefined, b: Number.NaN, c: null }],
  [
    '{a: getter, toJSON: function fail}',
    Object.defineProperty({ a: 0, toJSON: fail }, 'a', { get: fail }),
  ],
  ['Array(1){0: getter}', Object.defineProperty([0], 0, { get: fail })],
  ['function', Object.defineProperty(() => {}, 'name', { get: fail })],
  ['Point{x: 1}', new (Object.defineProperty(class extends Point {}, 'name', { get: fail }))()],
  ['Date 1970-01-01T00:00:00.001Z', Object.assign(new Date(1), { toJSON: fail })],
  ['Set(1){0: unreadable object}', Object.assign(new Set([1]), { [Symbol.iterator]: fail })],
  ['String ab', Object('ab')],
  ['BigInt of over 10000 digits', -(1n << 3_000_000n)],
  ['{__proto__: 1}', JSON.parse('{"__proto__":1}')],
  ['{a: unreadable object}', { a: revocable.proxy }],
])('a value is shown as %s', (expected, value) => {
  expect(format(toTree(value))).toBe(expected);
});

test('an error keeps its message, its fields, its cause and its stack', () => {
  const error = Object.assign(new TypeError('declined', { cause: new Error('expired') }), {
    code: 7,
  });
  expect(format(toTree(error))).toMatch(
    /^TypeError: declined{message: "declined", code: 7, cause: Error: expired.*stack: ".*bounded-value.test/,
  );
});

const rows = Array.from({ length: 50_000 }, (_, id) => ({ id, tags: ['new'] }));
let graph: object = {};
for (let k = 0; k < 10_000; k += 1) graph = { left: graph, right: graph };

test.each<[string, unknown]>([
  ['a long list', rows],
  ['a wide object', { ...rows }],
  ['a long text', '"'.repeat(5_000_000)],
  ['many long texts', rows.map(() => 'x'.repeat(9_000))],
  ['a graph with very many paths', graph],
])('%s is bounded, and does not displace the field after it', (_, large) => {
  const text = JSON.stringify(boundValue({ large, outcome: 'won' }));
  expect(text.length).toBeLessThan(1.02 * VALUE_CHARS_MAX);
  expect(JSON.parse(text).outcome).toBe('won');
});

test('a value that fits is complete, and a list that does not keeps its length', () => {
  const value = { rows: rows.slice(0, 300), text: 'x'.repeat(5_000) };
  expect(JSON.parse(JSON.stringify(boundValue(value)))).toEqual(value);
  expect(summarise(toTree(rows))).toBe('Array(50000)');
});

test('a second conversion keeps the labels and the lengths', () => {
  const once = JSON.parse(JSON.stringify(boundValue({ rows, set: new Set(rows), big: 1n })));
  const twice = readValue(JSON.parse(JSON.stringify(boundValue(once, 2_000))));
  expect(summarise(twice)).toBe('{rows: Array(50000), set: Set(50000), big: 1n}');
});

const listChanges = (node: ValueNode, path = ''): string[] =>
  node.change === 'inside' || node.change === undefined
    ? (node.children ?? []).flatMap((one) => listChanges(one, `${path}.${one.key}`))
    : [`${path} ${node.change}`];
const text = 'x'.repeat(9_000);

test.each<[unknown, unknown, string[]]>([
  [{ a: { b: 1, c: 2 } }, { a: { b: 3, d: 2 } }, ['.a.b replaced', '.a.d added', '.a.c removed']],
  [{ a: null }, { a: {} }, ['.a replaced']],
  [{ a: new Map([[1, 1]]) }, { a: new Map([[1, 2]]) }, ['.a.1 replaced']],
  [{ rows, a: '' }, { rows, a: text }, ['.a replaced']],
  [{ a: [], b: [text] }, { a: Array(6).fill(text), b: [text] }, ['.a replaced']],
])(
  'only real changes are marked, wherever the size limit falls (%#)',
  (before, after, expected) => {
    expect(listChanges(markChanges(toTree(after), toTree(before)))).toEqual(expected);
  },
);

const listMarks = (before: unknown, after: unknown): string[] =>
  (markChanges(toTree(after), toTree(before)).children ?? []).flatMap((one) =>
    one.change ? `${summarise(one)} ${one.change}` : [],
  );
const numbers = Array.from({ length: 5_000 }, (_, k) => k);
const [keyA, keyB] = [{ a: 1 }, { b: 1 }];

test.each<[string, unknown, unknown, string[]]>([
  ['the first of an array', ['a', 'b', 'c'], ['b', 'c'], ['"a" removed']],
  ['the first of a set', new Set([1, 2]), new Set([2]), ['1 removed']],
  ['one that is inserted', [1, 2], [0, 1, 2], ['0 added']],
  ['one that is replaced', [1, 2, 3], [1, 9, 3], ['9 replaced']],
  ['one that has moved', [1, 2, 3], [3, 1, 2], ['3 added', '3 removed']],
  ['the ends of a long queue', numbers, [...numbers.slice(1), -1], ['0 removed', '-1 added']],
  [
    'the first of a list that is cut',
    rows,
    rows.slice(1),
    [`${summarise(toTree(rows[0]))} removed`],
  ],
  [
    'those whose ids say so',
    [{ id: 1 }, { id: 2, n: 0 }],
    [{ id: 2, n: 1 }],
    ['{id: 1} removed', '{id: 2, n: 1} inside'],
  ],
  [
    'the first of a map with objects as keys',
    new Map<object, number>([
      [keyA, 1],
      [keyB, 2],
    ]),
    new Map([[keyB, 2]]),
    ['{key: {…}, value: 1} removed'],
  ],
])('the marked items of a list are %s', (_, before, after, expected) => {
  expect(listMarks(before, after)).toEqual(expected);
});

test('the marks of a list lead from its earlier items to its current ones', () => {
  const list = fc.array(fc.nat(3));
  fc.assert(
    fc.property(list, list, (before, after) => {
      const items = markChanges(toTree(after), toTree(before)).children ?? [];
      const listWithout = (mark: string) => items.filter(({ change }) => change !== mark);
      expect(listWithout('removed').map(({ text }) => Number(text))).toEqual(after);
      expect(listWithout('added').map((one) => Number(one.previousText ?? one.text))).toEqual(
        before,
      );
    }),
  );
});

test.each([
  [new Set(), new Set([1]), 'added'],
  [new Map([[1, 1]]), new Map(), 'removed'],
])('from %o to %o, the only entry is marked as %s', (before, after, change) => {
  expect(markChanges(toTree(after), toTree(before)).children).toMatchObject([{ change }]);
});

test('a definition has all its states, but neither its context nor unbounded data', () => {
  const nest = (depth: number): object =>
    depth === 0
      ? { on: { go: undefined } }
      : { initial: 'context', states: { context: nest(depth - 1) } };
  const { definition } = readDefinition({ ...nest(60), context: { rows }, meta: { cycle, rows } });
  expect(definition.match(/"states"/g)).toHaveLength(60);
  expect(definition).toContain('"on":{"go":{}}');
  expect(definition.length).toBeLessThan(6_000);
});
