/** Checks that the examples in docs/reference/district-file.md are valid district files. */
import { expect, test } from 'vitest';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { blocksOf } from './blocks.ts';

const [first = '{}', ...additions] = blocksOf('docs/reference/district-file.md', 'json');

interface Identified {
  readonly id: string;
}
const hasId = (value: unknown): value is Identified =>
  typeof value === 'object' && value !== null && 'id' in value;

/**
 * Deep-merges an example into the base example. Objects are merged by key, and arrays of objects by
 * `id`.
 */
const deepMerge = (before: unknown, more: unknown): unknown => {
  if (Array.isArray(before) && Array.isArray(more) && more.every(hasId)) {
    const known = before as readonly Identified[];
    const changed = known.map((one) => {
      const change = more.find(({ id }) => id === one.id);
      return change ? deepMerge(one, change) : one;
    });
    return [...changed, ...more.filter(({ id }) => !known.some((one) => one.id === id))];
  }
  if (Array.isArray(more) || typeof more !== 'object' || more === null) return more;
  const { node, ...rest } = (before ?? {}) as Readonly<Record<string, unknown>>;
  // If the example sets `nodes`, that field replaces `node`.
  const base = 'nodes' in more || node === undefined ? rest : { node, ...rest };
  const keys = Object.entries(more).map(([key, value]) => [key, deepMerge(base[key], value)]);
  return { ...base, ...Object.fromEntries(keys) };
};

test('the first example is a complete district file', () => {
  expect(checkDistrict(JSON.parse(first))).toHaveProperty('district');
});

test.each(additions)(
  'the first example stays valid when this fragment is merged into it: %s',
  (text) => {
    expect(checkDistrict(deepMerge(JSON.parse(first), JSON.parse(text)))).toHaveProperty(
      'district',
    );
  },
);
