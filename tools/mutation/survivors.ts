/**
 * The mutants that survive, for each machine and judge, grouped by the reason. `npm run mutants`
 * fails if others survive, and `test/generated/mutants.md` lists them. For a new survivor, add a row
 * to a table or an example to an event domain that kills it, or list it here with its reason.
 */
import type { Judge, Subject } from './subjects.ts';
import { election } from './survivors/election.ts';
import { phases } from './survivors/phases.ts';
import { replica } from './survivors/replica.ts';

/** Names of mutants by the reason why they survive. */
export type Meanings = Readonly<Record<string, readonly string[]>>;

/** A reason that begins so says that the mutant behaves exactly like the machine. */
export const EQUIVALENT = 'Does the same:';

type Judged = Readonly<Record<Judge, Meanings>>;

export const survivors: Readonly<Record<Subject, Judged>> = { election, replica, phases };

/** All survivors, and those among them that behave exactly like the machine. */
export const survivorsIn = (meanings: Meanings) => ({
  alive: Object.values(meanings).flat(),
  equivalent: Object.entries(meanings).flatMap(([meaning, names]) =>
    meaning.startsWith(EQUIVALENT) ? names : [],
  ),
});
