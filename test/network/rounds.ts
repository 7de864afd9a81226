/**
 * Parameters of the network tests: the seed, and the number of random rounds per district variant.
 * A normal run has a few rounds at shared intersections. `npm run test:network:long` runs more
 * rounds and includes all variants.
 */
declare module 'vitest' {
  interface ProvidedContext {
    /** Number of rounds per district variant. Variants without an entry are skipped. */
    readonly rounds: Readonly<Record<string, number>>;
  }
}

export const SEED = 20_261_125;
