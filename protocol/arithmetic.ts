/** Small arithmetic functions that all layers share. */

export const sumOf = (values: Iterable<number>): number => {
  let sum = 0;
  for (const value of values) sum += value;
  return sum;
};

/** Equals `value % modulus`, but avoids that slow operation for values near the first period. */
export const remainderOf = (value: number, modulus: number): number => {
  if (-modulus < value && value < modulus) return value;
  return modulus <= value && value < 2 * modulus ? value - modulus : value % modulus;
};

/** Unlike `%`, returns no negative result for a positive modulus. */
export const mod = (value: number, modulus: number): number =>
  remainderOf(remainderOf(value, modulus) + modulus, modulus);

export const roundToHundredths = (value: number): number => Math.round(value * 100) / 100;

/** Rounds seconds to the nearest millisecond. */
export const roundToMs = (seconds: number): number => Math.round(seconds * 1000) / 1000;
