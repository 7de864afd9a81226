/** Lists the machines under mutation testing and the test suites that run against their mutants. */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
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
      'lost-entries',
    ),
  ],
  phases: [
    signalControl('phases'),
    ...[
      'push-button',
      'ordered-control',
      'preemption',
      'phases-calls',
      'phases-sensing.ci',
      'phases-in-step.ci',
      'preemption-runs.ci',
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

/** Reads the file of a machine and its parts, such as `phases-setup.ts` beside `phases.ts`. */
const readSources = (name: Subject): Readonly<Record<string, string>> => {
  const folder = dirname(fileOfMachine(name));
  const parts = readdirSync(`${ROOT}${folder}`).filter((file) => file.startsWith(`${name}-`));
  const files = [...parts.sort().map((file) => `${folder}/${file}`), fileOfMachine(name)];
  return Object.fromEntries(files.map((file) => [file, readFileSync(`${ROOT}${file}`, 'utf8')]));
};

export const generateMutations = (name: Subject): readonly Mutation[] => {
  const { machine } = allMachines.find((one) => one.name === name) ?? {};
  if (!machine) throw new Error(`unknown machine ${name}`);
  const states = listStateNodes(machine.root).filter(({ type }) => type === 'atomic');
  const ids = states.map(({ id }) => id);
  return new Mutations(ids).all(readSources(name));
};
