/**
 * Names the previous release, and builds it or another revision from Git history, for the upgrade
 * tests and the performance guards. Each build is kept in `.releases/`, so that it is made
 * only once.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempDisposableSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { resolvePackagePath } from '../../runtime/files/installation.ts';

const ROOT = resolvePackagePath('./');
const BUILDS = join(ROOT, '.releases');

/** The only release that this one runs beside. The commit also names its folder of fixtures. */
export const PREVIOUS_RELEASE = { version: '0.11.0', commit: 'abded2e' } as const;

/** Returns the full commit id, or undefined if the history lacks it, as a shallow clone's does. */
export const findCommit = (revision: string): string | undefined => {
  const args = ['rev-parse', '--verify', '--quiet', `${revision}^{commit}`];
  const { status, stdout } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
};

/**
 * Builds a Git revision with its own dependencies, and returns the directory of the checkout.
 *
 * @throws If the history lacks the revision, or if the build fails.
 */
export const buildRevision = (revision: string): string => {
  const commit = findCommit(revision);
  if (commit === undefined) throw new Error(`the Git history has no revision ${revision}`);
  const checkout = join(BUILDS, commit);
  if (existsSync(checkout)) return checkout;

  // A build gets its name only when it is complete, so an interrupted one is never used.
  mkdirSync(BUILDS, { recursive: true });
  using draft = mkdtempDisposableSync(`${checkout}-`);
  const run = (cwd: string, program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd, stdio: 'pipe' });
  run(ROOT, 'git', 'archive', '--output', join(draft.path, 'source.tar'), commit);
  run(draft.path, 'tar', '-xf', 'source.tar');
  // The `prepare` script would also write type declarations, which take most of a build's time.
  const options = ['--include=dev', '--ignore-scripts', '--prefer-offline', '--no-audit'];
  run(draft.path, 'npm', 'ci', ...options);
  run(draft.path, 'npm', 'run', 'build');
  // Another process may have built the same revision in the meantime.
  if (!existsSync(checkout)) renameSync(draft.path, checkout);
  return checkout;
};
