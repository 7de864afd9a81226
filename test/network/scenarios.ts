/**
 * Runs fault scenarios on a testbed, once for each district variant that both the test file and the
 * Vitest configuration select.
 */
import { afterAll, beforeAll, describe, inject, test } from 'vitest';
import { kinds } from './districts.ts';
import { isSkipped, missingForHosts } from './prerequisites.ts';
import { SEED } from './rounds.ts';
import { Testbed } from './testbed.ts';

/** Base timeout of a scenario. Each wait within a scenario also has its own timeout. */
const SCENARIO_MS_MAX = 240_000;
const ROUND_MS_MAX = 45_000;

export interface ScenarioOptions {
  /** Number of times to repeat randomised faults. */
  readonly rounds: number;
  readonly scenario: (sentence: string, play: (testbed: Testbed) => Promise<void>) => void;
}

export const scenarios = (
  about: string,
  names: readonly string[],
  write: (scenes: ScenarioOptions) => void,
): void => {
  const asked = inject('rounds');
  const rows = names.flatMap((name) => {
    const [kind, rounds] = [kinds[name], asked[name]];
    return kind && rounds ? [{ kind, rounds, name: kind.name }] : [];
  });
  describe.skipIf(isSkipped(about, missingForHosts)).each(rows)(
    `${about}: $name`,
    ({ kind, rounds }) => {
      const limitMs = SCENARIO_MS_MAX + rounds * ROUND_MS_MAX;
      let testbed: Testbed;
      beforeAll(async () => {
        testbed = await Testbed.open(kind, SEED);
      }, limitMs);
      afterAll(() => testbed?.close(), limitMs);
      write({
        rounds,
        scenario: (sentence, play) => test(sentence, () => testbed.play(play), limitMs),
      });
    },
  );
};
