/**
 * The size of a test: its seeds, rounds and bounds. A test has one body, and runs at its small size
 * unless `TEST_SIZE=full` is set. CI also runs some of the files that call `sized` at full size.
 */

/** Chooses by `TEST_SIZE`. The test must still be able to fail with `small`. */
export const sized = <Size>(small: Size, full: Size): Size =>
  process.env['TEST_SIZE'] === 'full' ? full : small;

/** Returns `count` consecutive seeds. */
export const listSeeds = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, k) => first + k);
