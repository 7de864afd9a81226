/** Lists the machines under mutation testing and the test suites that run against their mutants. */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { listStateNodes } from '../../xstate-tools/test-generator/chart-elements.ts';
import { findChartFile } from '../../xstate-tools/test-generator/command/machine-file.ts';
import { allMachines } from '../../xstate-tools/test-generator/event-domains/all-machines.ts';
import { listDependencies } from '../build/source-imports.ts';
import { type Mutation, Mutations } from './mutations.ts';

export const ROOT = resolvePackagePath('./');

export const TEST_SUITES = ['generated', 'byHand'] as const;
export type TestSuite = (typeof TEST_SUITES)[number];

const testFilesIn =
  (directory: string) =>
  (...names: string[]) =>
    names.map((name) => `test/machines/${directory}/${name}.test.ts`);
const consensus = testFilesIn('cluster/consensus');
const signalControl = testFilesIn('signals/signal-control');

/**
 * Hand-written tests of each machine, in rounds. The fast tests run first, and the slower ones run
 * only on the surviving mutants.
 */
const HAND_WRITTEN_TESTS = {
  election: [consensus('quorum', 'election', 'election-terms', 'former-voter', 'copied-store')],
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
      'push-button.ci',
      'ordered-control',
      'preemption-timing.ci',
      'preemption-reports.ci',
      'phases-calls.ci',
      'phases-sensing.ci',
      'phases-in-step.ci',
      'preemption-runs.ci',
    ].map((name) => signalControl(name)),
  ],
} satisfies Readonly<Record<string, readonly (readonly string[])[]>>;

type Machine = keyof typeof HAND_WRITTEN_TESTS;

/**
 * The subjects that mutate the functions of a machine instead of its statechart. Most rules of Raft
 * are in those functions, where the coverage of a statechart does not see them.
 */
const FUNCTION_SUBJECTS = {
  'election-functions': 'election',
  'replica-functions': 'replica',
} as const satisfies Readonly<Record<string, Machine>>;
type FunctionSubject = keyof typeof FUNCTION_SUBJECTS;

export type Subject = Machine | FunctionSubject;
export const SUBJECTS = Object.keys({
  ...HAND_WRITTEN_TESTS,
  ...FUNCTION_SUBJECTS,
}) as readonly Subject[];

export const isFunctionSubject = (subject: Subject): subject is FunctionSubject =>
  Object.hasOwn(FUNCTION_SUBJECTS, subject);

const machineOf = (subject: Subject): Machine =>
  isFunctionSubject(subject) ? FUNCTION_SUBJECTS[subject] : subject;

/** Returns the suites that run against the mutants of a subject. */
export const suitesOf = (subject: Subject): readonly TestSuite[] =>
  isFunctionSubject(subject) ? ['generated'] : TEST_SUITES;

/**
 * Returns the test files of a suite, grouped into rounds. Each round tests only the mutants that
 * survived the previous round.
 */
export const roundsOf = (suite: TestSuite, subject: Subject): readonly (readonly string[])[] => {
  const machine = machineOf(subject);
  return suite === 'generated'
    ? [[`test/generated/${machine}.test.ts`]]
    : HAND_WRITTEN_TESTS[machine];
};

/** Lists the file of a machine and its parts, such as `phases-setup.ts` beside `phases.ts`. */
const listParts = (name: Machine): string[] => {
  const folder = dirname(findChartFile(name));
  const parts = readdirSync(`${ROOT}${folder}`).filter((file) => file.startsWith(`${name}-`));
  return [...parts.sort().map((file) => `${folder}/${file}`), findChartFile(name)];
};

/**
 * Lists the file of a machine and the modules of its folder that it loads, except its assertions,
 * which no behaviour shows.
 */
const listModules = (name: Machine): string[] => {
  const folder = dirname(findChartFile(name));
  const loaded = listDependencies(resolve(ROOT, findChartFile(name)));
  return readdirSync(`${ROOT}${folder}`)
    .filter((file) => file !== 'invariants.ts')
    .sort()
    .map((file) => `${folder}/${file}`)
    .filter((file) => loaded.has(resolve(ROOT, file)));
};

const readSources = (files: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(files.map((file) => [file, readFileSync(`${ROOT}${file}`, 'utf8')]));

export const generateMutations = (subject: Subject): readonly Mutation[] => {
  const name = machineOf(subject);
  const { machine } = allMachines.find((one) => one.name === name) ?? {};
  if (!machine) throw new Error(`unknown machine ${name}`);
  const states = listStateNodes(machine.root).filter(({ type }) => type === 'atomic');
  const mutations = new Mutations(states.map(({ id }) => id));
  return isFunctionSubject(subject)
    ? mutations.ofFunctions(readSources(listModules(name)))
    : mutations.ofStatechart(readSources(listParts(name)));
};
