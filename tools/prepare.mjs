/**
 * npm's `prepare` script. An installation or a tarball gets a clean build with type declarations.
 * `npx greenwave` runs this script too. It builds only if there is no build, because running nodes
 * load their code from it; the command itself warns if the build is stale.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';

const run = (script) => {
  process.exitCode = spawnSync(`npm run ${script}`, { shell: true, stdio: 'inherit' }).status ?? 1;
};

if (process.env.npm_command !== 'exec') {
  rmSync('dist', { recursive: true, force: true });
  run('build:package');
} else if (!existsSync('dist/bin/greenwave.js')) run('build');
