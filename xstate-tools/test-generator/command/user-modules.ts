/**
 * Generates and replays the tests of users' modules, each with the first loader that can load it.
 * The project's Vitest comes first, because the tests must later see the same machine there.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { SUPPORTED_XSTATE } from '../xstate-support.ts';
import { toRealPath } from './import-paths.ts';
import { findProjectRoot, findVitest, runJobProcess } from './job-process.ts';
import type { MachineTests } from './machine-modules.ts';
import type { Job, Loader, ModuleResult } from './module-job.ts';
import type { ReportProgress } from './progress.ts';

const DOM_ENVIRONMENTS = ['jsdom', 'happy-dom'];
const MISSING_DOM_PATTERN =
  /\b(window|document|navigator|location|self|\w+Storage|\w*Element) is not defined/;

const LOAD_REMEDY =
  'a test must be able to import the module: install or build what it imports, and set its ' +
  'environment variables or mock it in a Vitest setup file';

const toOneLine = (text: string): string =>
  stripVTControlCharacters(text)
    .trim()
    .replaceAll(/\s*\n\s*/g, ' ');

/** Names the XState version beside a module that failed, if that version is unsupported. */
const explainVersion = (path: string): string[] => {
  try {
    const { version } = createRequire(path)('xstate/package.json');
    const [major, minor = 0] = String(version).split('.').map(Number);
    if (major === 5 && minor >= 19) return [];
    return [`XState ${version} is not supported; install ${SUPPORTED_XSTATE}`];
  } catch {
    return [];
  }
};

/** In a monorepo, the output directory may select another configuration than the module's own. */
const explainProject = (path: string, output: string): string[] => {
  const root = findProjectRoot(dirname(path));
  return root === findProjectRoot(output)
    ? []
    : [`to use the Vite configuration of its own project, run the command in ${root}`];
};

const explainPatterns = (results: readonly ModuleResult[], output: string): string[] => {
  const patterns = results.find((one) => one.unmatchedPatterns)?.unmatchedPatterns;
  if (patterns === undefined || results.every(({ tests }) => tests.length === 0)) return [];
  return [
    `Vitest will not run the *.test.ts files in ${output} (include: ${patterns}); ` +
      'choose another directory with -o, or change test.include or test.exclude',
  ];
};

const findDomEnvironment = (root: string): string | undefined =>
  DOM_ENVIRONMENTS.find((name) => {
    try {
      return createRequire(join(root, 'package.json')).resolve(name);
    } catch {
      return false;
    }
  });

const lacksDom = ({ loadError = '', failures }: ModuleResult): boolean =>
  [loadError, ...failures].some((message) => MISSING_DOM_PATTERN.test(message));

const generateAndReplay = async (job: Job, report: ReportProgress): Promise<ModuleResult[]> => {
  const generated = await runJobProcess(job, report);
  const modules = generated.filter(({ tests }) => tests.length > 0);
  const replayed = await runJobProcess({ ...job, modules }, report);
  return generated.map((result) => {
    const {
      tests = [],
      failures = [],
      loadError,
    } = replayed.find(({ path }) => path === result.path) ?? {};
    const replayErrors = loadError === undefined ? [] : [`cannot be replayed: ${loadError}`];
    return { ...result, tests, failures: [...failures, ...replayErrors, ...result.failures] };
  });
};

/** A module that needs a DOM gets one, as a test file does with a directive of its own. */
const generateWithDomIfNeeded = async (
  job: Job,
  report: ReportProgress,
): Promise<ModuleResult[]> => {
  const results = await generateAndReplay(job, report);
  const environment = job.loader === 'vitest' && findDomEnvironment(findProjectRoot(job.output));
  if (!environment) return results;
  const modules = results.filter(lacksDom).map(({ path }) => ({ path }));
  const repeated = await generateAndReplay({ ...job, modules, environment }, report);
  return results.map((result) => repeated.find(({ path }) => path === result.path) ?? result);
};

export const generateForModules = async (
  paths: readonly string[],
  options: { readonly output: string; readonly maxSteps?: number; readonly report: ReportProgress },
): Promise<{ tests: MachineTests[]; failures: string[]; notes: string[] }> => {
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) throw new OperatorError(`${missing}: no such file`);
  const output = resolve(options.output);
  const hasVitest = findVitest(output) !== undefined;
  const loaders: Loader[] = hasVitest ? ['vitest', 'node', 'jiti'] : ['node', 'jiti'];
  const distinct = new Map(paths.map((path) => [toRealPath(path), path]));
  const modules = [...distinct.values()].map((name) => ({ name, path: resolve(name) }));
  const attempts: (ModuleResult & { loader: Loader })[] = [];
  const findLoaded = (path: string) =>
    attempts.find((one) => one.path === path && one.loadError === undefined);
  for (const loader of loaders) {
    const pending = modules.filter(({ path }) => !findLoaded(path));
    const results = await generateWithDomIfNeeded(
      {
        loader,
        output,
        maxSteps: options.maxSteps,
        modules: pending,
      },
      options.report,
    );
    attempts.push(...results.map((result) => ({ ...result, loader })));
  }
  const reports = modules.map(({ name, path }) => {
    const loaded = findLoaded(path);
    // Node.js is left out, because its error is usually just the unknown file extension.
    const errors = attempts
      .filter((one) => one.path === path && one.loader !== 'node' && one !== loaded)
      .map(({ loader, loadError }) => `cannot be loaded with ${loader}: ${loadError}`);
    const isDomMissing = attempts.some((one) => one.path === path && lacksDom(one));
    const failures = [
      ...(loaded?.failures ?? [...errors, LOAD_REMEDY, ...explainProject(path, output)]),
      ...(isDomMissing && !loaded?.tests.length ? ['needs a DOM; install vitest and jsdom'] : []),
    ];
    const format = (text: string) => `${name}: ${toOneLine(text)}`;
    return {
      tests: loaded?.tests ?? [],
      failures: failures.length > 0 ? [...explainVersion(path), ...failures].map(format) : [],
      notes: loaded
        ? errors.map((error) => format(`loaded with ${loaded.loader}; it ${error}`))
        : [],
    };
  });
  return {
    tests: reports.flatMap(({ tests }) => tests),
    failures: reports.flatMap(({ failures }) => failures),
    notes: [...reports.flatMap(({ notes }) => notes), ...explainPatterns(attempts, options.output)],
  };
};
