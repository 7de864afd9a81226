/** Installs the last commit of this checkout from its Git URL, as the README does. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

test.runIf(existsSync(join(ROOT, '.git')))('the installed command runs, and types exist', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'greenwave-git-url-'));
  onTestFinished(() => removeFolder(cwd));
  writeFileSync(join(cwd, 'package.json'), '{}');
  writeFileSync(join(cwd, '.npmrc'), 'allow-git=root\n');
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd, encoding: 'utf8', stdio: 'pipe' });
  run('npm', 'install', '--no-audit', `git+${pathToFileURL(resolve(ROOT))}`);
  expect(run('node_modules/.bin/greenwave', '--version')).toMatch(/\d+\.\d+\.\d+/);
  expect(existsSync(join(cwd, 'node_modules/greenwave/dist/index.d.ts'))).toBe(true);
});
