/**
 * Runs a generated test file before it is written. The file runs in a new process whose clock shows
 * a different date, so this also finds values that a module computes while it loads, and state that
 * it keeps between steps.
 */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import type { Suite } from '../../simulation/test-generator/case-selection.ts';
import { renderTestFile, type SourceOptions } from '../../simulation/test-generator/test-source.ts';

const TIMEOUT_MS = 120_000;
/** Changes the year, month, day, weekday and time of day. */
const CLOCK_SHIFT_MS = (((400 * 24 + 7) * 60 + 11) * 60 + 13) * 1000;
/** The descriptor on which the process reports, because the user's module may print anything. */
const REPORT_FD = 3;
const PASSED = 'passed';

/**
 * Stands in for Vitest, and runs each test twice. The test file imports it first, so it also shifts
 * the clock.
 */
const RUNNER = `
import { writeSync } from 'node:fs';
export const report = (text) => { writeSync(${REPORT_FD}, text); process.exit(); };
process.on('uncaughtException', (error) => report('cannot be replayed: ' + error?.message));
const realNow = Date.now;
const now = () => realNow() + ${CLOCK_SHIFT_MS};
Date.now = now;
globalThis.Date = new Proxy(Date, {
  construct: (Real, args, target) => Reflect.construct(Real, args.length ? args : [now()], target),
});
export const test = (_, body) => { body(); body(); };
export const expect = (actual) => ({
  toBe(expected) {
    if (actual === expected) return;
    const [a, b] = [expected, actual].map((table) => table.split('\\n'));
    const k = a.findIndex((line, k) => line !== b[k]);
    report('is not deterministic: a replay gave "' + b[k]?.trim() + '" for "' + a[k]?.trim() +
      '"; pass random values, times and other outside state in events or in the input');
  },
});
`;

/** Throws if the tests of a machine from the module at `path` do not pass. */
export const assertReplays = (suite: Suite, options: SourceOptions, path: string): void => {
  const runner = `data:text/javascript;base64,${Buffer.from(RUNNER).toString('base64')}`;
  const library = resolvePackagePath('dist/simulation/test-generator/generate.js');
  const source = renderTestFile(
    suite,
    { ...options, from: pathToFileURL(resolve(path)).href, library: pathToFileURL(library).href },
    { runner, hasTypes: false },
  );
  const { output, error } = spawnSync(
    process.execPath,
    [...process.execArgv, '--input-type=module'],
    {
      input: `${source}\n(await import('${runner}')).report('${PASSED}');\n`,
      stdio: ['pipe', 'ignore', 'ignore', 'pipe'],
      encoding: 'utf8',
      timeout: TIMEOUT_MS,
    },
  );
  const report = output?.[REPORT_FD];
  if (report === PASSED) return;
  const failure = report || `cannot be replayed: ${error?.message ?? 'the test file did not run'}`;
  throw new Error(`machine ${options.machine} ${failure}`);
};
