/**
 * The size of a test: its seeds, rounds and bounds. A test has one body, and runs at its small size
 * unless `TEST_SIZE=full` is set. CI also runs some of the files that call `sized` at full size.
 */

/** Chooses by `TEST_SIZE`. The test must still be able to fail with `small`. */
export const sized = <Size>(small: Size, full: Size): Size =>
  process.env['TEST_SIZE'] === 'full' ? full : small;

/** Returns all rows at full size, and otherwise the first of every `step`. */
export const sampled = <Row>(step: number, rows: readonly Row[]): Row[] =>
  rows.filter((_, k) => k % sized(step, 1) === 0);

/** Returns `count` consecutive seeds. */
export const listSeeds = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, k) => first + k);
