/** Checks that the examples in docs/district-file.md are valid district files. */
import { expect, test } from 'vitest';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { blocksOf } from './blocks.ts';

const [first = '{}', ...additions] = blocksOf('docs/district-file.md', 'json');

interface Named {
  readonly id: string;
}
const isNamed = (value: unknown): value is Named =>
  typeof value === 'object' && value !== null && 'id' in value;

/**
 * Deep-merges an example into the base example. Objects are merged by key, and arrays of objects by
 * `id`.
 */
const added = (before: unknown, more: unknown): unknown => {
  if (Array.isArray(before) && Array.isArray(more) && more.every(isNamed)) {
    const known = before as readonly Named[];
    const changed = known.map((one) => {
      const change = more.find(({ id }) => id === one.id);
      return change ? added(one, change) : one;
    });
    return [...changed, ...more.filter(({ id }) => !known.some((one) => one.id === id))];
  }
  if (Array.isArray(more) || typeof more !== 'object' || more === null) return more;
  const { node, ...rest } = (before ?? {}) as Readonly<Record<string, unknown>>;
  // If the example sets `nodes`, that field replaces `node`.
  const base = 'nodes' in more || node === undefined ? rest : { node, ...rest };
  const keys = Object.entries(more).map(([key, value]) => [key, added(base[key], value)]);
  return { ...base, ...Object.fromEntries(keys) };
};

test('the first example is a complete district file', () => {
  expect(checkDistrict(JSON.parse(first))).toHaveProperty('district');
});

test.each(additions)(
  'the first example stays valid when this fragment is merged into it: %s',
  (text) => {
    expect(checkDistrict(added(JSON.parse(first), JSON.parse(text)))).toHaveProperty('district');
  },
);
