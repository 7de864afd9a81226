/** The caches of `protocol/memoise.ts`. */
import { expect, test } from 'vitest';
import { createRecentCache } from '../../protocol/memoise.ts';

test('a recent cache evicts the least recently used inputs of a key', () => {
  const [cache, key] = [createRecentCache<object, string>(2), {}];
  const computed: string[] = [];
  for (const input of 'abacab') {
    const compute = () => {
      computed.push(input);
      return input.toUpperCase();
    };
    expect(cache(key, [0, input], compute)).toBe(input.toUpperCase());
  }
  expect(computed.join('')).toBe('abcb');
});

test('a recent cache tells keys, equal objects and shorter inputs apart', () => {
  const [cache, key, input] = [createRecentCache<object, number>(4), {}, [1]];
  const calls = [
    [key, [input]],
    [{}, [input]],
    [key, [[1]]],
    [key, [input, 2]],
    [key, [input]],
  ] as const;
  expect(calls.map(([one, inputs], k) => cache(one, inputs, () => k))).toEqual([0, 1, 2, 3, 0]);
});
