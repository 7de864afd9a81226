/**
 * Generates or replays the tests of users' modules. This runs in a child process, and exchanges
 * JSON files with the command, because a module may print anything and start timers or servers.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { messageOf } from '../../../protocol/error-message.ts';
import { assertSupportedLibrary } from '../xstate-support.ts';
import {
  generateMachineTests,
  listMachines,
  type MachineModule,
  type MachineTests,
} from './machine-modules.ts';
import type { ReportProgress } from './progress.ts';
import { assertReplays, shiftClock } from './replay.ts';
import { importModule } from './setup.ts';

export type Loader = 'vitest' | 'node' | 'jiti';

export interface Job {
  readonly loader: Loader;
  /** For the loader `vitest`: an environment that replaces the project's. */
  readonly environment?: string | undefined;
  /** The absolute path of the test directory. */
  readonly output: string;
  readonly maxSteps: number | undefined;
  /** The modules, by absolute path. If one has `tests`, they are replayed instead of generated. */
  readonly modules: readonly { readonly path: string; readonly tests?: readonly MachineTests[] }[];
}

export interface ModuleResult {
  readonly path: string;
  readonly loadError?: string;
  /** The `include` patterns of the project's Vitest, if it would not run the generated tests. */
  readonly unmatchedPatterns?: string;
  readonly tests: readonly MachineTests[];
  readonly failures: readonly string[];
}

/** Probes the module's copy of XState. A bundled copy cannot be found, and gets a smaller probe. */
const probeXState = (path: string): void => {
  const require = createRequire(path);
  try {
    require.resolve('xstate');
  } catch {
    return;
  }
  assertSupportedLibrary(require('xstate'));
};

const processModule = (
  module: MachineModule,
  { path, tests: recorded }: Job['modules'][number],
  { loader, output, maxSteps, environment }: Job,
  report: ReportProgress,
): ModuleResult => {
  const failures: string[] = [];
  const attempt = <T>(body: () => T[]): T[] => {
    try {
      return body();
    } catch (error) {
      failures.push(messageOf(error));
      return [];
    }
  };
  const replay = (tests: MachineTests) => {
    assertReplays(tests, module, (count) => report(`replaying test ${count} of ${tests.machine}`));
    return [tests];
  };
  const list = () => {
    const sources = listMachines(module, { path, output, usesLoader: loader === 'jiti' });
    probeXState(path);
    return sources;
  };
  const tests = recorded
    ? recorded.flatMap((one) => attempt(() => replay(one)))
    : attempt(list).flatMap((source) =>
        attempt(() => [generateMachineTests({ ...source, environment }, maxSteps, report)]),
      );
  return { path, tests, failures };
};

/** Adds the innermost place in the user's own code, which may be far from the machine's module. */
const describeLoadError = (error: unknown): string => {
  const frames =
    String(Object(error).stack).match(/(?<=^ +at (.*\()?)[^()\n]+:\d+(?=:\d+)/gm) ?? [];
  const place = frames.find((frame) => !/^node:|node_modules|generated-tests|job\.mjs/.test(frame));
  return place === undefined ? messageOf(error) : `${messageOf(error)} (at ${place})`;
};

/** `importers` has a function for each module of the job, which imports it in the caller's way. */
export const runJob = async (
  files: { readonly job: string; readonly results: string; readonly progress: string },
  importers: readonly (() => Promise<MachineModule>)[],
): Promise<void> => {
  const job: Job = JSON.parse(readFileSync(files.job, 'utf8'));
  // A guard that logs would print at every step of a search.
  for (const name of ['log', 'info', 'debug', 'warn', 'error'] as const) console[name] = () => {};
  if (job.modules.some(({ tests }) => tests)) shiftClock();
  const report: ReportProgress = (activity) => writeFileSync(files.progress, activity);
  const results: ModuleResult[] = [];
  for (const [k, entry] of job.modules.entries()) {
    const { path } = entry;
    report(`loading ${basename(path)} with ${job.loader}`);
    try {
      const loading =
        job.loader === 'jiti' ? importModule(path, import.meta.url) : importers[k]?.();
      results.push(processModule(await loading, entry, job, report));
    } catch (error) {
      results.push({ path, loadError: describeLoadError(error), tests: [], failures: [] });
    }
  }
  writeFileSync(files.results, JSON.stringify(results));
};
