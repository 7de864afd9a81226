/**
 * Runs the same tests once for each mutant of a machine. `tools/mutation/run.ts` loads separate
 * modules for each. Every result is written to a file at once, because the next mutant may hang.
 */
import { appendFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, inject, test } from 'vitest';

/** What the tests of mutants need to know. */
export interface MutantJob {
  /** The source file to replace, and the source of each mutant by its id. */
  readonly replaced: string;
  readonly mutants: Readonly<Record<string, string>>;
  /** Paths of the test files. */
  readonly tests: readonly string[];
  /** The file for results: `begun 7`, `killed 7`, `lives 7`. */
  readonly journal: string;
}

declare module 'vitest' {
  export interface ProvidedContext {
    order: MutantJob;
  }
}

const { mutants, tests, journal } = inject('order');
const note = (word: string, id: string) => appendFileSync(journal, `${word} ${id}\n`);

for (const id of Object.keys(mutants)) {
  describe(`mutant ${id}`, async () => {
    let isKilled = false;
    note('begun', id);
    beforeAll(() => note('begun', id));
    beforeEach(({ skip, onTestFailed }) => {
      // One failed test is enough.
      skip(isKilled);
      onTestFailed(() => {
        isKilled = true;
      });
    });
    afterAll(() => note(isKilled ? 'killed' : 'lives', id));
    for (const file of tests) {
      await import(`${file}?mutant=${id}`).catch((error: unknown) => {
        test('can be loaded', () => {
          throw error;
        });
      });
    }
  });
}
