/** Runs `module-job.ts` in a child process: directly, or as a test in the project's Vitest. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { toRealPath } from './import-paths.ts';
import type { Job, ModuleResult } from './module-job.ts';

const STDERR_BYTES_MAX = 64 * 1024 * 1024;
const CONFIG_FILES = ['vitest', 'vite'].flatMap((tool) =>
  ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs'].map((extension) => `${tool}.config.${extension}`),
);

const resolveBuilt = (file: string) =>
  resolvePackagePath(`dist/integrations/generated-tests/${file}`);

export const findProjectRoot = (directory: string): string => {
  if (CONFIG_FILES.some((name) => existsSync(join(directory, name)))) return directory;
  const isLast = directory === process.cwd() || directory === dirname(directory);
  return isLast ? process.cwd() : findProjectRoot(dirname(directory));
};

/** Finds the Vitest that will run the tests in the absolute directory `output`. */
export const findVitest = (output: string): { root: string; api: string } | undefined => {
  const root = findProjectRoot(output);
  try {
    return { root, api: createRequire(join(root, 'package.json')).resolve('vitest/node') };
  } catch {
    return undefined;
  }
};

/** The script loads Greenwave with `require`, so that Vite transforms only the user's code. */
const renderScript = ({ loader, modules }: Job, files: object): string => {
  const isTest = loader === 'vitest';
  const importers = modules
    .map(({ path }) => (isTest ? path.replaceAll(sep, '/') : pathToFileURL(path).href))
    .map((specifier) => `() => import(${JSON.stringify(specifier)})`);
  const library = JSON.stringify(resolveBuilt('module-job.js'));
  return `const { createRequire } = process.getBuiltinModule('module');
const { runJob } = createRequire(${library})(${library});
const run = () => runJob(${JSON.stringify(files)}, [${importers}]);
${isTest ? "(await import('vitest')).test('generate', run, 0);" : 'await run(); process.exit();'}`;
};

/** Returns a result for each module of the job. */
export const runJobProcess = (job: Job, timeoutMs?: number): ModuleResult[] => {
  if (job.modules.length === 0) return [];
  const folder = toRealPath(mkdtempSync(join(tmpdir(), 'greenwave-generate-')));
  try {
    const files = { job: join(folder, 'job.json'), results: join(folder, 'results.json') };
    const script = join(folder, 'job.mjs');
    const patternsFile = join(folder, 'patterns.txt');
    writeFileSync(files.job, JSON.stringify(job));
    writeFileSync(script, renderScript(job, files));
    const vitest = job.loader === 'vitest' ? findVitest(job.output) : undefined;
    const args = vitest
      ? [resolveBuilt('vitest-program.js'), vitest.api, script, job.output, patternsFile]
      : [script];
    const { error, stderr, status, signal } = spawnSync(
      process.execPath,
      [...process.execArgv, ...args],
      {
        cwd: vitest?.root,
        env: { ...process.env, NO_COLOR: '1' },
        stdio: ['ignore', 'ignore', 'pipe'],
        encoding: 'utf8',
        maxBuffer: STDERR_BYTES_MAX,
        timeout: timeoutMs,
      },
    );
    if (existsSync(files.results)) {
      const results: ModuleResult[] = JSON.parse(readFileSync(files.results, 'utf8'));
      if (!existsSync(patternsFile)) return results;
      const unmatchedPatterns = readFileSync(patternsFile, 'utf8');
      return results.map((result) => ({ ...result, unmatchedPatterns }));
    }
    const loadError =
      error?.message ??
      stderr.match(/(?<=(Error|ERROR): |MISSING DEPENDENCY ).*/g)?.at(-1) ??
      `the process ended early (${signal ?? `exit code ${status}`})`;
    return job.modules.map(({ path }) => ({ path, loadError, tests: [], failures: [] }));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
