/** Tests digests with many random values. */
import { expect, test } from 'vitest';
import { canonicalJson, digestOf } from '../../protocol/digest.ts';
import { intersectionSchema } from '../../protocol/district/district.ts';
import { seeded } from '../transport/seeded-random.ts';
import { example, mutated } from './fuzz-values.ts';

test('equal values have equal digests, and different values have different digests', () => {
  const digests = new Map<string, string>();
  for (let seed = 0; seed < 300; seed += 1) {
    const random = seeded(seed);
    const value = example(random, intersectionSchema);
    for (const one of [value, mutated(random, value), mutated(random, value)]) {
      const text = canonicalJson(one);
      const digest = digestOf(one);
      expect(digest).toMatch(/^[0-9a-f]{16}$/);
      expect(digests.get(digest) ?? text).toBe(text);
      digests.set(digest, text);
      expect(digestOf(JSON.parse(JSON.stringify(one)))).toBe(digest);
    }
  }
});
