/** Small arithmetic functions that all layers share. */

export const sumOf = (values: Iterable<number>): number => {
  let sum = 0;
  for (const value of values) sum += value;
  return sum;
};

/** Unlike `%`, returns no negative result for a positive modulus. */
export const mod = (value: number, modulus: number): number =>
  ((value % modulus) + modulus) % modulus;

export const roundToHundredths = (value: number): number => Math.round(value * 100) / 100;

/** Rounds seconds to the nearest millisecond. */
export const roundToMs = (seconds: number): number => Math.round(seconds * 1000) / 1000;
