/**
 * Generates or replays the tests of users' modules. This runs in a child process, and exchanges
 * JSON files with the command, because a module may print anything and start timers or servers.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { messageOf } from '../../simulation/test-generator/machine-run.ts';
import {
  generateMachineTests,
  listMachines,
  type MachineModule,
  type MachineTests,
} from './machine-modules.ts';
import { assertReplays, shiftClock } from './replay.ts';
import { importModule } from './setup.ts';

export type Loader = 'vitest' | 'node' | 'jiti';

export interface Job {
  readonly loader: Loader;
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

const processModule = (
  module: MachineModule,
  { path, tests: recorded }: Job['modules'][number],
  { loader, output, maxSteps }: Job,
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
    assertReplays(tests, module);
    return [tests];
  };
  const tests = recorded
    ? recorded.flatMap((one) => attempt(() => replay(one)))
    : attempt(() => listMachines(module, { path, output, usesLoader: loader === 'jiti' })).flatMap(
        (source) => attempt(() => [generateMachineTests(source, maxSteps)]),
      );
  return { path, tests, failures };
};

/** `importers` has a function for each module of the job, which imports it in the caller's way. */
export const runJob = async (
  files: { readonly job: string; readonly results: string },
  importers: readonly (() => Promise<MachineModule>)[],
): Promise<void> => {
  const job: Job = JSON.parse(readFileSync(files.job, 'utf8'));
  // A guard that logs would print at every step of a search.
  for (const name of ['log', 'info', 'debug', 'warn', 'error'] as const) console[name] = () => {};
  if (job.modules.some(({ tests }) => tests)) shiftClock();
  const results: ModuleResult[] = [];
  for (const [k, entry] of job.modules.entries()) {
    const { path } = entry;
    try {
      const loading =
        job.loader === 'jiti' ? importModule(path, import.meta.url) : importers[k]?.();
      results.push(processModule(await loading, entry, job));
    } catch (error) {
      results.push({ path, loadError: messageOf(error), tests: [], failures: [] });
    }
  }
  writeFileSync(files.results, JSON.stringify(results));
};
