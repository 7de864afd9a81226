/**
 * Generates the contents of the test files and of the coverage file for XState machines. Writes
 * nothing to disk.
 */

import { join } from 'node:path';
import { type GeneratedFiles, readOrEmpty } from '../../runtime/files/generated-files.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Coverage } from '../../simulation/test-generator/coverage.ts';
import { type Generated, generatePaths } from '../../simulation/test-generator/generate.ts';
import { messageOf } from '../../simulation/test-generator/machine-run.ts';
import { sourceOf } from '../../simulation/test-generator/test-source.ts';
import { assertValidAlphabet } from './alphabet-validation.ts';
import type { MachineSource } from './machine-modules.ts';
import { assertReplays } from './replay.ts';

export interface GeneratedTests {
  readonly suites: readonly Generated[];
  readonly files: GeneratedFiles;
  /** One message for each of the user's machines that has no test file. */
  readonly failures: readonly string[];
}

interface Options {
  /** The test directory. */
  readonly output: string;
  /** The path of the coverage file for the web UI. */
  readonly chart?: string;
  /** Overrides `stepsMax` of every machine. */
  readonly maxSteps?: number;
}

/** Runs `body` without console output. A guard that logs would print at every step of a search. */
const withoutConsole = <T>(body: () => T): T => {
  const { log, info, debug, warn, error } = console;
  const ignore = () => {};
  Object.assign(console, { log: ignore, info: ignore, debug: ignore, warn: ignore, error: ignore });
  try {
    return body();
  } finally {
    Object.assign(console, { log, info, debug, warn, error });
  }
};

const generateFile = (source: MachineSource, { maxSteps }: Options) => {
  const { machine: name, subject, exported, path } = source;
  const domainName = path === undefined ? name : `alphabets.${exported}`;
  const domain = { ...subject.eventDomain, ...(maxSteps !== undefined && { stepsMax: maxSteps }) };
  assertValidAlphabet(domain, domainName);
  const generated = withoutConsole(() =>
    generatePaths(name, subject.machine, domain, { domainName }),
  );
  const text = sourceOf(generated.suite, source);
  if (path !== undefined) assertReplays(generated.suite, source, path);
  return { generated, text };
};

/** Generates a test suite for each machine. One that fails does not stop the others. */
export const generateTests = (
  sources: readonly MachineSource[],
  options: Options,
): GeneratedTests => {
  const suites: Generated[] = [];
  const files = new Map<string, string>();
  const failures: string[] = [];
  for (const source of sources) {
    const file = join(options.output, `${source.machine}.test.ts`);
    try {
      if (files.has(file))
        throw new Error(`two machines would write ${file}; rename the export ${source.exported}`);
      const { generated, text } = generateFile(source, options);
      suites.push(generated);
      files.set(file, text);
    } catch (error) {
      if (source.path === undefined) throw error;
      failures.push(`${source.path}: ${messageOf(error).replaceAll(/\s*\n\s*/g, ' ')}`);
    }
  }
  const { chart } = options;
  if (chart !== undefined) files.set(chart, serialiseCoverage(suites, chart));
  return { suites, files, failures };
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
