/** Checks the lists of surviving mutants, from which the manual computes its mutation scores. */
import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  generateMutations,
  ROOT,
  roundsOf,
  SUBJECTS,
  TEST_SUITES,
} from '../../tools/mutation/subjects.ts';
import { isComplete, listSurvivors, survivors } from '../../tools/mutation/survivors.ts';

describe.each(SUBJECTS)('the %s machine', (machine) => {
  const names = generateMutations(machine).map(({ name }) => name);

  test('is judged by test files that exist', () => {
    const files = TEST_SUITES.flatMap((suite) => roundsOf(suite, machine).flat());
    expect(files.filter((file) => !existsSync(`${ROOT}${file}`))).toEqual([]);
  });

  test('has survivor lists without unknown or duplicate mutants', () => {
    expect(new Set(names).size).toBe(names.length);
    for (const suite of TEST_SUITES) {
      const { alive } = listSurvivors(survivors[machine][suite]);
      expect(alive.filter((name) => !names.includes(name))).toEqual([]);
      expect(new Set(alive).size).toBe(alive.length);
    }
  });

  test('has generated tests that kill 95 % of the mutants that change its behaviour', () => {
    const { alive, equivalent } = listSurvivors(survivors[machine].generated);
    expect(alive.length - equivalent.length).toBeLessThanOrEqual(
      0.05 * (names.length - equivalent.length),
    );
  });

  if (!isComplete(machine, 'byHand')) return;
  test('has independent tests that kill 70 % of its mutants', () => {
    const { alive } = listSurvivors(survivors[machine].byHand);
    expect(alive.length).toBeLessThanOrEqual(0.3 * names.length);
  });
});
