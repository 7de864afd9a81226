/**
 * Generates tests from a machine definition: explores the
 * machine with the given inputs and events, selects a test case for each distinguishable behaviour,
 * and computes the statechart coverage.
 * The tests are written to files and committed, because tests generated at run time would pass for
 * any machine. A change in behaviour then appears as a diff of table rows that a reviewer can read.
 */
import type { AnyStateMachine } from 'xstate';
import { buildSuite, type Suite } from './case-selection.ts';
import { type Coverage, classifyElements } from './coverage.ts';
import type { EventDomain } from './event-domain.ts';
import { explore } from './explore.ts';

/**
 * Public API: the helpers that generated tests import, and the types and functions for generating
 * tests of your own machines.
 */

/** The result of `generatePaths` for one machine. */
export interface Generated {
  /** The generated test cases. Pass them to `sourceOf` to get the source of a test file. */
  readonly suite: Suite;
  /** The states, transitions and guard outcomes that the test cases do and do not cover. */
  readonly coverage: Coverage;
}

/**
 * Explores a machine and generates its test cases. The result is deterministic.
 *
 * @param name - The machine's name. It appears in the coverage report, and is the `owner` of
 * replies addressed to the machine.
 * @param machine - The XState machine to explore.
 * @param domain - The inputs and events to explore the machine with.
 * @param options - `domainName` is how messages refer to `domain`. `onProgress` receives the
 * number of steps so far.
 * @returns The test suite and its statechart coverage.
 * @throws If `domain.starts` is empty, if the machine throws while it starts, or if it calls
 * `Math.random` or reads the clock without `domain.fakeGlobals`.
 * @example
 * ```ts
 * const { suite, coverage } = generatePaths('barrier', barrierMachine, {
 *   starts: { 'a barrier': undefined },
 * });
 * console.log(suite.steps, coverage.uncovered);
 * ```
 */
export const generatePaths = (
  name: string,
  machine: AnyStateMachine,
  domain: EventDomain,
  {
    domainName = 'alphabet',
    onProgress,
  }: { readonly domainName?: string; readonly onProgress?: (stepCount: number) => void } = {},
): Generated => {
  const exploration = explore({ name, machine, domain, domainName, onProgress });
  const { run, reached, expandedCount, stepCount, depth, isExhausted, limits } = exploration;
  return {
    suite: buildSuite(exploration, domain, () => onProgress?.(stepCount)),
    coverage: {
      machine: name,
      ...classifyElements(run.machine, domain, reached),
      moments: expandedCount,
      steps: stepCount,
      depth,
      isExhausted,
      limits,
    },
  };
};
