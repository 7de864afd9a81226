/** Tests the allocation of flow profiles. */
import { expect, test } from 'vitest';
import {
  createProfile,
  sumProfile,
} from '../../../../machines/signals/coordination/flow-profile.ts';

test('profiles of any length start empty and share no values', () => {
  const lengths = [...Array.from({ length: 240 }, (_, k) => k), 10_000, 90];
  const profiles = lengths.map((length, k) => {
    const profile = createProfile(length);
    expect(sumProfile(profile)).toBe(0);
    return profile.fill(k);
  });
  expect(profiles.map(sumProfile)).toEqual(lengths.map((length, k) => length * k));
});
