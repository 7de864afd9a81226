/**
 * Generates the contents of the test files and of the coverage file for XState machines. Writes
 * nothing to disk.
 */

import { ignoreErrors } from '../../../protocol/ignore-errors.ts';
import { type GeneratedFiles, readOrEmpty } from '../../../runtime/files/generated-files.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Coverage } from '../coverage.ts';
import { allMachines } from '../event-domains/all-machines.ts';
import { chooseFile, listCandidates } from './file-choice.ts';
import {
  builtInMachineSource,
  generateMachineTests,
  type MachineTests,
} from './machine-modules.ts';
import type { ReportProgress } from './progress.ts';
import { generateForModules } from './user-modules.ts';

export interface TestFile extends MachineTests {
  readonly file: string;
}

export interface GeneratedTests {
  readonly suites: readonly TestFile[];
  readonly files: GeneratedFiles;
  /** Messages about the machines and modules that have no test file. */
  readonly failures: readonly string[];
  /** Messages about an unusual loader or file name. */
  readonly notes: readonly string[];
}

interface Options {
  /** The test directory. */
  readonly output: string;
  /** The path of the coverage file for the web UI. */
  readonly chart?: string;
  /** Overrides `stepsMax` of every machine. */
  readonly maxSteps?: number;
  /** True if the files will not be written, so that no other file is at risk. */
  readonly isDryRun: boolean;
  readonly report: ReportProgress;
}

export const isModulePath = (name: string): boolean => /[./\\]/.test(name);

/** Throws an `OperatorError` if a name is neither a built-in machine nor the path of a module. */
export const assertKnownMachines = (names: readonly string[]): void => {
  const builtInNames = allMachines.map(({ name }) => name);
  const unknown = names.filter((name) => !isModulePath(name) && !builtInNames.includes(name));
  if (unknown.length > 0) {
    throw new OperatorError(
      `unknown machine ${unknown.join(', ')}; the built-in machines are ${builtInNames.join(', ')}; ` +
        'to load a module, specify its path, such as ./machine.js',
    );
  }
};

const selectBuiltInMachines = (names: readonly string[]) => {
  assertKnownMachines(names);
  return allMachines.filter(({ name }) => names.length === 0 || names.includes(name));
};

/**
 * Generates a test suite for each machine. A name selects a built-in machine, a path selects every
 * machine that the module exports, and an empty list selects all built-in machines. A user's
 * machine that fails does not stop the others.
 */
export const generateTests = async (
  names: readonly string[],
  options: Options,
): Promise<GeneratedTests> => {
  const { output, maxSteps, isDryRun } = options;
  const builtIn = selectBuiltInMachines(names).map((subject) =>
    generateMachineTests(builtInMachineSource(subject, output), maxSteps, options.report),
  );
  const { tests, failures, notes } = await generateForModules(names.filter(isModulePath), options);
  const suites: TestFile[] = [];
  const files = new Map<string, string>();
  for (const one of [...builtIn, ...tests]) {
    const [preferred] = listCandidates(one, output);
    const file = chooseFile(one, output, [...files.keys()]) ?? (isDryRun ? preferred : undefined);
    const conflict = `${preferred} was not generated from this ${one.exported} export`;
    if (file === undefined) {
      failures.push(`${conflict}; move it, or choose another directory with -o`);
      continue;
    }
    const existing = readOrEmpty(file);
    if (file !== preferred && existing === '') notes.push(`${conflict}; using ${file}`);
    suites.push({ ...one, file });
    // Git may have converted the line ends.
    files.set(file, existing.replaceAll('\r\n', '\n') === one.text ? existing : one.text);
  }
  const { chart } = options;
  if (chart !== undefined) files.set(chart, serialiseCoverage(suites, readCoverageFile(chart)));
  return { suites, files, failures, notes };
};

/**
 * Serialises the coverage file for the web UI, which holds the number of test cases for each state
 * and transition. Preserves the `existing` entries of other machines.
 */
export const serialiseCoverage = (
  results: readonly MachineTests[],
  existing: readonly { machine: string }[],
): string => {
  const updated = results.map(({ suite: { counts }, coverage: { machine, uncovered } }) => ({
    machine,
    counts,
    uncovered,
  }));
  const byMachine = new Map([...existing, ...updated].map((entry) => [entry.machine, entry]));
  return `${JSON.stringify([...byMachine.values()])}\n`;
};

export const readCoverageFile = (file: string): { machine: string }[] => {
  const text = readOrEmpty(file);
  if (text === '') return [];
  const entries: unknown = ignoreErrors(() => JSON.parse(text));
  if (Array.isArray(entries) && entries.every((entry) => typeof entry?.machine === 'string'))
    return entries;
  throw new OperatorError(
    `${file} exists but is not a coverage file; remove it or specify another file`,
  );
};

/**
 * True if every statechart element that the tests do not cover is listed as unreachable, and that
 * list has no stale entries.
 */
export const isCoverageComplete = ({ uncovered, needless }: Coverage): boolean =>
  uncovered.every(({ reason }) => reason !== undefined) && needless.length === 0;
