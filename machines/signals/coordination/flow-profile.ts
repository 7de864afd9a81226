/**
 * Allocates cyclic flow profiles, which have one value for each second. A search needs millions of
 * them, and allocating a buffer takes longer than computing a profile. They are therefore views of
 * larger buffers, as with Node.js's `Buffer.allocUnsafe`. No part of a buffer is used twice.
 */

const POOL_BYTES = 32 * 1024;

let pool = new ArrayBuffer(0);
let usedBytes = 0;

/** Returns a profile that is filled with zeros. */
export const createProfile = (length: number): Float64Array => {
  const bytes = length * Float64Array.BYTES_PER_ELEMENT;
  if (usedBytes + bytes > pool.byteLength) {
    pool = new ArrayBuffer(Math.max(POOL_BYTES, bytes));
    usedBytes = 0;
  }
  const profile = new Float64Array(pool, usedBytes, length);
  usedBytes += profile.byteLength;
  return profile;
};

export const sumProfile = (profile: Float64Array): number => {
  // With `reduce`, this function takes a fifth of a search's time.
  let sum = 0;
  for (let k = 0; k < profile.length; k += 1) sum += profile[k] ?? 0;
  return sum;
};

/** Returns the second that follows in a cycle. In the loops of a search, `%` would take most of the time. */
export const nextSecond = (second: number, length: number): number =>
  second + 1 < length ? second + 1 : 0;

export const repeatProfile = (profile: Float64Array, length: number): Float64Array => {
  if (profile.length === length) return profile;
  const repeated = createProfile(length);
  for (let k = 0; k < length; k += 1) repeated[k] = profile[k % profile.length] ?? 0;
  return repeated;
};
