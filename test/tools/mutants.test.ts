/**
 * Checks that the lists of surviving mutants of three machines are up to date. Only a sample of the
 * mutants is tested here; `npm run mutants` tests all of them.
 *
 * @module-tag long
 */
import { describe, expect, test } from 'vitest';
import { findSurvivors } from '../../tools/mutation/judge.ts';
import { JUDGES, mutationsOf, roundsOf, SUBJECTS } from '../../tools/mutation/subjects.ts';
import { survivors, survivorsIn } from '../../tools/mutation/survivors.ts';

/** The generated tests run against every nth mutant. */
const EVERY = 25;
/** The independent (hand-written) tests run against every nth listed survivor. */
const LIVING_EVERY = 12;

describe.each(SUBJECTS)('the %s machine', (machine) => {
  const mutations = mutationsOf(machine);
  const names = mutations.map(({ name }) => name);

  test('has survivor lists without unknown or duplicate mutants', () => {
    expect(new Set(names).size).toBe(names.length);
    for (const judge of JUDGES) {
      const { alive } = survivorsIn(survivors[machine][judge]);
      expect(alive.filter((name) => !names.includes(name))).toEqual([]);
      expect(new Set(alive).size).toBe(alive.length);
    }
  });

  test('has generated tests that kill 95 % of the mutants that change its behaviour', () => {
    const { alive, equivalent } = survivorsIn(survivors[machine].generated);
    expect(alive.length - equivalent.length).toBeLessThanOrEqual(
      0.05 * (names.length - equivalent.length),
    );
  });

  test('has independent tests that kill 70 % of its mutants', () => {
    const { alive } = survivorsIn(survivors[machine].byHand);
    expect(alive.length).toBeLessThanOrEqual(0.3 * names.length);
  });

  test('has listed survivors that the first round of independent tests does not kill', async () => {
    const { alive } = survivorsIn(survivors[machine].byHand);
    const some = mutations.filter(({ name }) => alive.indexOf(name) % LIVING_EVERY === 0);
    const [tests = []] = roundsOf('byHand', machine);
    const lived = await findSurvivors({ machine, mutations: some, tests, jobs: 1 });
    expect(lived.map(({ name }) => name)).toEqual(some.map(({ name }) => name));
  });

  test('has generated tests that kill all sampled mutants except the listed survivors', async () => {
    const some = mutations.filter((_, k) => k % EVERY === 0);
    const [tests = []] = roundsOf('generated', machine);
    const lived = await findSurvivors({ machine, mutations: some, tests, jobs: 1 });
    const { alive } = survivorsIn(survivors[machine].generated);
    const expected = some.filter(({ name }) => alive.includes(name));
    expect(lived.map(({ name }) => name)).toEqual(expected.map(({ name }) => name));
  });
});
