/** The seed of the network tests, and the number of random rounds in each tier. */
import { inject } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    readonly tier: string;
  }
}

export const SEED = 20_261_125;

/** Returns the number of rounds for each district variant. Variants without an entry are skipped. */
export const selectRounds = (): Readonly<Record<string, number>> =>
  inject('tier') === 'sweep' ? { four: 20, shared: 20, own: 4 } : { four: 2, shared: 2 };
