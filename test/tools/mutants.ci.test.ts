/**
 * Checks that the lists of surviving mutants are up to date. Only a sample of the
 * mutants is tested here; `npm run mutants` tests all of them.
 */
import { describe, expect, test } from 'vitest';
import { findSurvivors } from '../../tools/mutation/batch-runner.ts';
import { generateMutations, roundsOf, SUBJECTS, suitesOf } from '../../tools/mutation/subjects.ts';
import { listSurvivors, survivors } from '../../tools/mutation/survivors.ts';

/**
 * Sampling interval for mutation testing: the generated tests run against only one in this many
 * mutants.
 */
const MUTANT_SAMPLE_INTERVAL = 25;
/**
 * Sampling interval for the list of surviving mutants: the hand-written tests run against only one
 * in this many.
 */
const SURVIVOR_SAMPLE_INTERVAL = 12;

describe.each(SUBJECTS)('the subject %s', (machine) => {
  const mutations = generateMutations(machine);

  test('has generated tests that kill all sampled mutants except the listed survivors', async () => {
    const sample = mutations.filter((_, k) => k % MUTANT_SAMPLE_INTERVAL === 0);
    const [tests = []] = roundsOf('generated', machine);
    const survived = await findSurvivors({ mutations: sample, tests, jobs: 1 });
    const { alive } = listSurvivors(survivors[machine].generated);
    const expected = sample.filter(({ name }) => alive.includes(name));
    expect(survived.map(({ name }) => name)).toEqual(expected.map(({ name }) => name));
  });

  if (!suitesOf(machine).includes('byHand')) return;
  test('has listed survivors that the first round of independent tests does not kill', async () => {
    const { alive } = listSurvivors(survivors[machine].byHand);
    const sample = mutations.filter(
      ({ name }) => alive.indexOf(name) % SURVIVOR_SAMPLE_INTERVAL === 0,
    );
    const [tests = []] = roundsOf('byHand', machine);
    const survived = await findSurvivors({ mutations: sample, tests, jobs: 1 });
    expect(survived.map(({ name }) => name)).toEqual(sample.map(({ name }) => name));
  });
});
