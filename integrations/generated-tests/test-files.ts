/** Generates the test files and the coverage chart of XState machines, without writing them. */

import { join } from 'node:path';
import { type GeneratedFiles, readOrEmpty } from '../../runtime/files/generated-files.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Coverage } from '../../simulation/test-generator/coverage.ts';
import { type Generated, generatePaths } from '../../simulation/test-generator/generate.ts';
import { sourceOf } from '../../simulation/test-generator/test-source.ts';
import type { Origin } from './machine-modules.ts';

export interface GeneratedTests {
  readonly suites: readonly Generated[];
  readonly files: GeneratedFiles;
}

/** `output` is the directory of the tests; `chart` is the path of the coverage file for the web UI. */
export const generateTests = (
  origins: readonly Origin[],
  { output, chart }: { readonly output: string; readonly chart?: string },
): GeneratedTests => {
  const suites = origins.map((origin) => ({
    origin,
    ...generatePaths(origin.machine, origin.subject.machine, origin.subject.eventDomain),
  }));
  const files = new Map(
    suites.map(({ origin, suite }) => [
      join(output, `${origin.machine}.test.ts`),
      sourceOf(suite, origin),
    ]),
  );
  if (chart !== undefined) files.set(chart, chartText(suites, chart));
  return { suites, files };
};

/**
 * The coverage for the page: how many cases go through each state and transition. Entries of other
 * machines in the file are kept.
 */
const chartText = (all: readonly Generated[], file: string): string => {
  const fresh = all.map(({ suite: { counts }, coverage: { machine, uncovered } }) => ({
    machine,
    counts,
    uncovered,
  }));
  const byMachine = new Map([...chartIn(file), ...fresh].map((one) => [one.machine, one]));
  return `${JSON.stringify([...byMachine.values()])}\n`;
};

const chartIn = (file: string): { machine: string }[] => {
  const text = readOrEmpty(file);
  if (text === '') return [];
  try {
    return JSON.parse(text) as { machine: string }[];
  } catch {
    throw new OperatorError(
      `${file} is there, and no chart of coverage; remove it, or name another`,
    );
  }
};

/**
 * Whether everything uncovered has a reason, and no reason is given for something that is covered.
 */
export const isComplete = ({ uncovered, needless }: Coverage): boolean =>
  uncovered.every(({ reason }) => reason !== undefined) && needless.length === 0;
