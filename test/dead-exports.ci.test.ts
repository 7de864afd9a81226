/**
 * Runs knip to check that there are no unused files, exports or dependencies.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { ROOT } from './source-text.ts';

const run = promisify(execFile);

test('every file, export and dependency is used or is part of the public API', async () => {
  const options = ['--no-progress', '--no-config-hints'];
  const found = await run(process.execPath, ['node_modules/knip/bin/knip.js', ...options], {
    cwd: ROOT,
  }).then(
    ({ stdout }) => stdout,
    ({ stdout, stderr }: { stdout: string; stderr: string }) => stdout + stderr,
  );
  expect(found).toBe('');
  // knip needs 4 s of CPU time; the timeout allows for a heavily loaded machine.
});
