/**
 * `npm run test:changed [REVISION]`: runs the tests that the changes since a revision reach, if
 * they need only Node.js.
 * `vitest related` would spend half a minute on the selection, because it transforms every module.
 */
import { spawnSync } from 'node:child_process';
import { startVitest } from 'vitest/node';
import { selectChangedTests } from './changed-tests.ts';
import { LAYERS } from './layers.ts';
import { ROOT, readFolder } from './source-text.ts';

const [revision = 'HEAD'] = process.argv.slice(2);
const listFiles = (...args: string[]) => {
  const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' });
  if (status === 0) return stdout.split('\0').filter(Boolean);
  console.error(
    `Git cannot list the changes since ${revision}: ${error?.message ?? stderr.trim()}`,
  );
  return process.exit(2);
};

const changed = [
  ...listFiles('diff', '-z', '--name-only', '--no-renames', revision, '--'),
  ...listFiles('ls-files', '-z', '--others', '--exclude-standard'),
];
const sources = [...Object.keys(LAYERS), 'test'].flatMap(readFolder);
const tests = selectChangedTests(sources, changed);
console.log(`Changed files since ${revision}: ${changed.length}. Tests reached: ${tests.length}.`);
if (tests.length > 0)
  await startVitest('test', tests, { run: true, project: ['node*'], passWithNoTests: true });
