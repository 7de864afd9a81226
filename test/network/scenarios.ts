/**
 * Runs fault scenarios on a testbed. Each scenario runs once per district variant, provided that
 * both the test file and `rounds.ts` select that variant.
 */
import { afterAll, beforeAll, describe, test } from 'vitest';
import { districtVariants } from './districts.ts';
import { isSkipped, missingForHosts } from './prerequisites.ts';
import { ROUNDS, SEED } from './rounds.ts';
import { Testbed } from './testbed.ts';

/** Base timeout of a scenario. Each wait within a scenario also has its own timeout. */
const SCENARIO_MS_MAX = 240_000;
const ROUND_MS_MAX = 45_000;

export interface ScenarioOptions {
  /** Number of times to repeat randomised faults. */
  readonly rounds: number;
  readonly scenario: (name: string, run: (testbed: Testbed) => Promise<void>) => void;
}

export const scenarios = (
  title: string,
  names: readonly string[],
  define: (options: ScenarioOptions) => void,
): void => {
  const rows = names.flatMap((name) => {
    const [kind, rounds] = [districtVariants[name], ROUNDS[name]];
    return kind && rounds ? [{ kind, rounds, name: kind.name }] : [];
  });
  describe.skipIf(isSkipped(title, missingForHosts)).each(rows)(
    `${title}: $name`,
    ({ kind, rounds }) => {
      const limitMs = SCENARIO_MS_MAX + rounds * ROUND_MS_MAX;
      let testbed: Testbed;
      beforeAll(async () => {
        testbed = await Testbed.open(kind, SEED);
      }, limitMs);
      afterAll(() => testbed?.close(), limitMs);
      define({
        rounds,
        scenario: (name, run) => test(name, () => testbed.run(run), limitMs),
      });
    },
  );
};
