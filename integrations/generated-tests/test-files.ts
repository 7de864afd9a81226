/**
 * Generates the contents of the test files and of the coverage file for XState machines. Writes
 * nothing to disk.
 */

import { join } from 'node:path';
import { type GeneratedFiles, readOrEmpty } from '../../runtime/files/generated-files.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Coverage } from '../../simulation/test-generator/coverage.ts';
import { type Generated, generatePaths } from '../../simulation/test-generator/generate.ts';
import { sourceOf } from '../../simulation/test-generator/test-source.ts';
import type { MachineSource } from './machine-modules.ts';

export interface GeneratedTests {
  readonly suites: readonly Generated[];
  readonly files: GeneratedFiles;
}

/**
 * Generates a test suite for each machine. `output` is the test directory, and `chart` is the path
 * of the optional coverage file for the web UI.
 */
export const generateTests = (
  sources: readonly MachineSource[],
  { output, chart }: { readonly output: string; readonly chart?: string },
): GeneratedTests => {
  const suites = sources.map((source) => ({
    origin: source,
    ...generatePaths(source.machine, source.subject.machine, source.subject.eventDomain),
  }));
  const files = new Map(
    suites.map(({ origin: source, suite }) => [
      join(output, `${source.machine}.test.ts`),
      sourceOf(suite, source),
    ]),
  );
  if (chart !== undefined) files.set(chart, serialiseCoverage(suites, chart));
  return { suites, files };
};

/**
 * Serialises the coverage file for the web UI, which holds the number of test cases for each state
 * and transition. Preserves the file's existing entries for other machines.
 */
const serialiseCoverage = (results: readonly Generated[], file: string): string => {
  const updated = results.map(({ suite: { counts }, coverage: { machine, uncovered } }) => ({
    machine,
    counts,
    uncovered,
  }));
  const byMachine = new Map(
    [...readCoverageFile(file), ...updated].map((entry) => [entry.machine, entry]),
  );
  return `${JSON.stringify([...byMachine.values()])}\n`;
};

const readCoverageFile = (file: string): { machine: string }[] => {
  const text = readOrEmpty(file);
  if (text === '') return [];
  try {
    return JSON.parse(text) as { machine: string }[];
  } catch {
    throw new OperatorError(
      `${file} exists but is not a coverage file; remove it or specify another file`,
    );
  }
};

/**
 * True if every statechart element that the tests do not cover is listed as unreachable, and that
 * list has no stale entries.
 */
export const isCoverageComplete = ({ uncovered, needless }: Coverage): boolean =>
  uncovered.every(({ reason }) => reason !== undefined) && needless.length === 0;
