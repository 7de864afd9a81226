/** Checks when npm's `prepare` script builds, with a stand-in for the build. */

import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { BUILD_STAMP } from '../../cli/stale-build.ts';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

const SCRIPT = 'tools/build/prepare.ts';
const BUILD = `import * as fs from 'node:fs';
fs.appendFileSync(process.env.BUILDS, 'x');
fs.rmSync('dist', { recursive: true, force: true });
fs.mkdirSync('dist/bin', { recursive: true });
fs.writeFileSync('dist/bin/greenwave.js', '');
if (process.env.FAILS) throw new Error('the build has failed');
fs.writeFileSync('${BUILD_STAMP}', '');`;

const createClone = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-prepare-'));
  onTestFinished(() => removeFolder(folder));
  const [clone, log] = [join(folder, 'clone'), join(folder, 'builds')];
  for (const file of [SCRIPT, 'cli/stale-build.ts', 'runtime/files/installation.ts'])
    cpSync(join(ROOT, file), join(clone, file));
  const scripts = { prepare: `node ${SCRIPT}` };
  const manifest = {
    name: 'greenwave',
    version: '1.0.0',
    type: 'module',
    files: ['dist'],
    scripts,
  };
  writeFileSync(join(clone, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(clone, 'tools/build/build.ts'), BUILD);
  writeFileSync(log, '');
  const settings = { npm_config_offline: 'true', npm_config_update_notifier: 'false' };
  const env = { ...process.env, ...settings, BUILDS: log };
  const prepare = (npm_command: string, options = {}) =>
    spawnSync(process.execPath, [SCRIPT], {
      cwd: clone,
      env: { ...env, npm_command, ...options },
    }).status;
  const countBuilds = () => readFileSync(log, 'utf8').length;
  return { folder, clone, env, prepare, countBuilds };
};

const editSource = (clone: string) => {
  const later = new Date(Date.now() + 60_000);
  utimesSync(join(clone, 'package.json'), later, later);
};

test.each([
  ['npx keeps', 'exec', 1],
  ['npm start replaces', 'start', 2],
  ['npm pack replaces', 'pack', 2],
])('%s a stale build, and builds only once without an edit', (_, command, builds) => {
  const { clone, prepare, countBuilds } = createClone();
  expect([prepare(command), prepare(command), countBuilds()]).toEqual([0, 0, 1]);
  editSource(clone);
  expect([prepare(command), countBuilds()]).toEqual([0, builds]);
});

test('a build that fails sets the exit code, and is not kept', () => {
  const { prepare, countBuilds } = createClone();
  expect([prepare('ci', { FAILS: '1' }), prepare('exec'), countBuilds()]).toEqual([1, 0, 2]);
});

test('an installation from a Git URL builds once, and so does the next `npm ci`', () => {
  const { folder, clone, env, countBuilds } = createClone();
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  for (const args of [['init'], ['add', '.'], [...author, 'commit', '--message', 'test']])
    execFileSync('git', args, { cwd: clone, stdio: 'pipe' });
  const cwd = join(folder, 'project');
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{}');
  writeFileSync(join(cwd, '.npmrc'), 'allow-git=root\n');
  for (const [index, args] of [['install', `git+${pathToFileURL(clone)}`], ['ci']].entries()) {
    execFileSync('npm', [...args, '--no-audit'], { cwd, env, stdio: 'pipe' });
    expect(existsSync(join(cwd, 'node_modules/greenwave/dist/bin/greenwave.js'))).toBe(true);
    expect(countBuilds()).toBe(index + 1);
  }
});
