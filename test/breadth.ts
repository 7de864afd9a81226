/**
 * Lets CI run a check on some of its inputs, and `npm run test:seeds` on all of them. The `seeds`
 * project of `vitest.long.config.ts` includes every test file that imports this module.
 */
const isFull = process.env['GREENWAVE_TEST_BREADTH'] === 'full';

/** Returns inputs that only `npm run test:seeds` uses. */
export const further = <T>(...inputs: T[]): T[] => (isFull ? inputs : []);

/** Returns every `step`th input, or all inputs under `npm run test:seeds`. */
export const sample = <T>(inputs: readonly T[], step: number): T[] =>
  inputs.filter((_, index) => isFull || index % step === 0);
