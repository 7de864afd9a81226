/** Tests that equal values have equal digests, and that the hash is standard FNV-1a. */
import { expect, test } from 'vitest';
import { canonicalJson, digestOf } from '../../protocol/digest.ts';
import { intersectionSchema } from '../../protocol/district/district.ts';
import { seeded } from '../transport/seeded-random.ts';
import { example } from './fuzz-values.ts';

test.each([
  // Digests are computed over canonical JSON, so the published FNV test vectors do not apply.
  ['', '""'],
  [{ b: 1, a: [true, null, 'é'] }, '{"a":[true,null,"é"],"b":1}'],
  [{ a: undefined, b: 0 }, '{"b":0}'],
  [[undefined, 1], '[null,1]'],
  [{ a: { d: 1, c: 2 } }, '{"a":{"c":2,"d":1}}'],
])('the canonical JSON of %j is %s', (value, text) => {
  expect(canonicalJson(value)).toBe(text);
});

test('a digest is the 64-bit FNV-1a hash of the canonical JSON', () => {
  const generated = Array.from({ length: 100 }, (_, seed) =>
    example(seeded(seed), intersectionSchema),
  );
  for (const value of [1, 'é☃', ...generated]) {
    const expected = new TextEncoder()
      .encode(canonicalJson(value))
      .reduce(
        (hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n),
        0xcbf29ce484222325n,
      );
    expect(digestOf(value)).toBe(expected.toString(16).padStart(16, '0'));
  }
});
