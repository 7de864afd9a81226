/**
 * Vitest suite that runs the same tests once for each mutant of a machine. `tools/mutation/run.ts`
 * loads separate module instances for each mutant. Every result is written to a file immediately,
 * because the next mutant may hang.
 */
import { appendFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, inject, test } from 'vitest';

/** Input for one batch of mutation tests. */
export interface MutantJob {
  /** The file that each mutant replaces and its new source, by mutant id. `null` replaces none. */
  readonly mutants: Readonly<
    Record<string, { readonly file: string; readonly source: string } | null>
  >;
  /** Paths of the test files. */
  readonly tests: readonly string[];
  /**
   * Path of the result file. Each line contains a status and a mutant id, such as `killed 7`. The
   * status records that the tests started (`begun`), that the mutant was killed (`killed`) or that
   * it survived (`lives`).
   */
  readonly journal: string;
}

declare module 'vitest' {
  export interface ProvidedContext {
    job: MutantJob;
  }
}

const { mutants, tests, journal } = inject('job');
const recordStatus = (status: string, id: string) => appendFileSync(journal, `${status} ${id}\n`);

for (const id of Object.keys(mutants)) {
  describe(`mutant ${id}`, async () => {
    let isKilled = false;
    recordStatus('begun', id);
    beforeAll(() => recordStatus('begun', id));
    beforeEach(({ skip, onTestFailed }) => {
      // Skips the remaining tests once one has killed the mutant.
      skip(isKilled);
      // Shows the watchdog that the previous test has not hung.
      recordStatus('begun', id);
      onTestFailed(() => {
        isKilled = true;
      });
    });
    afterAll(() => recordStatus(isKilled ? 'killed' : 'lives', id));
    for (const file of tests) {
      await import(`${file}?mutant=${id}`).catch((error: unknown) => {
        test('the test file loads', () => {
          throw error;
        });
      });
    }
  });
}
