/** The seed of the network tests, and the number of their random rounds. */
import { sized } from '../size.ts';

export const SEED = 20_261_125;

/** The number of rounds for each district variant. Variants without an entry are skipped. */
export const ROUNDS = sized<Readonly<Record<string, number>>>(
  { four: 2, shared: 2 },
  { four: 20, shared: 20, own: 4 },
);
