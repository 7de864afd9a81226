/**
 * The expected surviving mutants of each machine and test suite, grouped by reason. `npm run
 * mutants` fails if any other mutant survives, and `test/generated/mutants.md` lists them. To
 * handle a new survivor, kill it with a new test table row or event domain example, or list it here
 * with a reason.
 */
import type { Judge, Subject } from './subjects.ts';
import { election } from './survivors/election.ts';
import { phases } from './survivors/phases.ts';
import { replica } from './survivors/replica.ts';

/** Mutant names, keyed by the reason why they survive. */
export type Meanings = Readonly<Record<string, readonly string[]>>;

/** Prefix of the reasons for equivalent mutants, which behave exactly like the original machine. */
export const EQUIVALENT = 'Equivalent:';

type Judged = Readonly<Record<Judge, Meanings>>;

export const survivors: Readonly<Record<Subject, Judged>> = { election, replica, phases };

/** Returns the names of all surviving mutants, and of the equivalent mutants among them. */
export const survivorsIn = (meanings: Meanings) => ({
  alive: Object.values(meanings).flat(),
  equivalent: Object.entries(meanings).flatMap(([meaning, names]) =>
    meaning.startsWith(EQUIVALENT) ? names : [],
  ),
});
