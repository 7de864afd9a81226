/**
 * npm's `prepare` script. An installation or a tarball gets a clean build with type declarations.
 *
 * npm also runs this script where an existing build must stay, because running nodes load their code
 * from it: for `npx greenwave`, and before npm 11 despite `npm pack --ignore-scripts`. The command
 * itself warns if the build is stale.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { findChangedSource, readModifiedMs } from './source-changes.mjs';

/**
 * Marks the end of a clean build. To install from a Git URL, npm runs this script twice, and the
 * second run keeps that build. `npm ci` removes the mark, and so always builds.
 */
const MARK = 'node_modules/.cache/greenwave/prepared';

const run = (script) => {
  process.exitCode = spawnSync(`npm run ${script}`, { shell: true, stdio: 'inherit' }).status ?? 1;
  return process.exitCode === 0;
};

const isPrepared = () =>
  readModifiedMs(MARK) >= readModifiedMs('dist/index.js') && findChangedSource('.') === undefined;

const prepare = () => {
  for (const path of [MARK, 'dist']) rmSync(path, { recursive: true, force: true });
  if (!run('build:package')) return;
  mkdirSync(dirname(MARK), { recursive: true });
  writeFileSync(MARK, '');
};

const { npm_command: command, npm_config_ignore_scripts: ignoreScripts } = process.env;
const hasBuild = existsSync('dist/bin/greenwave.js');
if (command === 'exec') {
  if (!hasBuild) run('build');
} else if (!hasBuild || !(ignoreScripts === 'true' || isPrepared())) prepare();
