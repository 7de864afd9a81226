/**
 * A seeded pseudo-random number generator. The algorithm is sfc32 (Chris Doty-Humphrey, PractRand,
 * "Small Fast Counting generator"). Its 128-bit state includes a counter, so no seed produces a
 * short cycle. Seeding follows the reference implementation: three 32-bit words, a counter of 1,
 * and twelve warm-up rounds.
 *
 * Each consumer uses its own named stream, so an additional sample in one consumer does not change
 * the numbers of any other.
 */
import { assert } from '../../protocol/assert.ts';

/** A stream of pseudo-random numbers. */
export interface Random {
  /** Returns a number in the range [0, 1). */
  next(): number;
  /** Returns an integer in the range [0, `count`). */
  below(count: number): number;
  /** Returns a number in the range [`min`, `max`). */
  between(min: number, max: number): number;
  /** Returns true with probability `ratio`. */
  chance(ratio: number): boolean;
  /** Returns a random element of a non-empty list. */
  pick<T>(list: readonly T[]): T;
  /** Returns a shuffled copy of a list. */
  shuffle<T>(list: readonly T[]): T[];
}

/** Creates the random number stream for a seed and a stream name. */
export const createRandom = (seed: number, name: string): Random => {
  const next = sfc32(seed | 0, Math.floor(seed / 0x1_0000_0000) | 0, hash(name));
  const below = (count: number) => Math.floor(next() * count);
  return {
    next,
    below,
    between: (min, max) => min + next() * (max - min),
    chance: (ratio) => ratio > 0 && next() < ratio,
    pick: (list) => {
      assert(list.length > 0, 'cannot pick from an empty list');
      return list[below(list.length)] as (typeof list)[number];
    },
    shuffle: (list) => {
      const shuffled = [...list];
      for (let k = shuffled.length - 1; k > 0; k -= 1) {
        const other = below(k + 1);
        [shuffled[k], shuffled[other]] = [shuffled[other] as never, shuffled[k] as never];
      }
      return shuffled;
    },
  };
};

const WARM_UP_ROUNDS = 12;

const sfc32 = (first: number, second: number, third: number) => {
  let [a, b, c, counter] = [first, second, third, 1];
  const nextUint32 = () => {
    const sum = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return sum >>> 0;
  };
  for (let round = 0; round < WARM_UP_ROUNDS; round += 1) nextUint32();
  return () => nextUint32() / 0x1_0000_0000;
};

/** Computes the 32-bit FNV-1a hash of a string. */
const hash = (text: string): number => {
  let value = 0x811c9dc5;
  for (let k = 0; k < text.length; k += 1) {
    value = Math.imul(value ^ text.charCodeAt(k), 0x01000193);
  }
  return value;
};
