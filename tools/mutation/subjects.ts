/** Lists the machines under mutation testing and the test suites that run against their mutants. */

import { readFileSync } from 'node:fs';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { listStateNodes } from '../../simulation/test-generator/chart-elements.ts';
import { allMachines } from '../../simulation/test-generator/event-domains/all-machines.ts';
import { fileOfMachine } from '../../simulation/test-generator/machine-file.ts';
import { type Mutation, Mutations } from './mutations.ts';

/** Package root, whether this file runs from source or from `dist/`. */
export const ROOT = resolvePackagePath('./');

export const TEST_SUITES = ['generated', 'byHand'] as const;
export type TestSuite = (typeof TEST_SUITES)[number];

const testFilesIn =
  (directory: string) =>
  (...names: string[]) =>
    names.map((name) => `test/machines/${directory}/${name}.test.ts`);
const consensus = testFilesIn('consensus');
const signalControl = testFilesIn('signal-control');

/**
 * Hand-written tests of each machine, in rounds. The fast tests run first, and the slower ones run
 * only on the surviving mutants.
 */
const HAND_WRITTEN_TESTS = {
  election: [consensus('quorum', 'election', 'election-terms', 'former-voter')],
  replica: [
    consensus(
      'replica',
      'replica-others',
      'replica-leader',
      'replica-follower',
      'learner',
      'draining',
    ),
  ],
  phases: [
    signalControl('phases'),
    ...[
      'push-button',
      'phases-sensing',
      'phases-calls',
      'phases-in-step.ci',
      'preemption',
      'preemption-runs.ci',
      'ordered-control',
    ].map((name) => signalControl(name)),
  ],
} satisfies Readonly<Record<string, readonly (readonly string[])[]>>;

export type Subject = keyof typeof HAND_WRITTEN_TESTS;
export const SUBJECTS = Object.keys(HAND_WRITTEN_TESTS) as readonly Subject[];

/**
 * Returns the test files of a suite, grouped into rounds. Each round tests only the mutants that
 * survived the previous round.
 */
export const roundsOf = (suite: TestSuite, machine: Subject): readonly (readonly string[])[] =>
  suite === 'generated' ? [[`test/generated/${machine}.test.ts`]] : HAND_WRITTEN_TESTS[machine];

export const generateMutations = (name: Subject): readonly Mutation[] => {
  const { machine } = allMachines.find((one) => one.name === name) ?? {};
  if (!machine) throw new Error(`unknown machine ${name}`);
  const states = listStateNodes(machine.root).filter(({ type }) => type === 'atomic');
  const text = readFileSync(`${ROOT}${fileOfMachine(name)}`, 'utf8');
  const ids = states.map(({ id }) => id);
  return new Mutations(text, ids).all();
};
