/** Checks when npm's `prepare` script builds, with a stand-in for the build. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

const BUILD = `const fs = require('node:fs');
fs.appendFileSync(process.env.BUILDS, process.env.npm_lifecycle_event + ' ');
fs.mkdirSync('dist/bin', { recursive: true });
for (const file of ['index.js', 'bin/greenwave.js']) fs.writeFileSync('dist/' + file, '');`;

const createClone = (build = 'node build.cjs') => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-prepare-'));
  onTestFinished(() => removeFolder(folder));
  const [clone, log] = [join(folder, 'clone'), join(folder, 'builds')];
  for (const file of ['tools/prepare.mjs', 'tools/source-changes.mjs', 'tsconfig.build.json'])
    cpSync(join(ROOT, file), join(clone, file));
  const scripts = { prepare: 'node tools/prepare.mjs', build, 'build:package': build };
  const manifest = { name: 'greenwave', version: '1.0.0', files: ['dist'], scripts };
  writeFileSync(join(clone, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(clone, 'build.cjs'), BUILD);
  writeFileSync(log, '');
  const settings = { npm_config_offline: 'true', npm_config_update_notifier: 'false' };
  const env = { ...process.env, ...settings, BUILDS: log };
  const prepare = (npm_command: string, options = {}) =>
    spawnSync(process.execPath, ['tools/prepare.mjs'], {
      cwd: clone,
      env: { ...env, npm_command, ...options },
    }).status;
  const listBuilds = () => readFileSync(log, 'utf8').split(' ').slice(0, -1);
  return { folder, clone, env, prepare, listBuilds };
};

const editSource = (clone: string) => {
  const later = new Date(Date.now() + 60_000);
  utimesSync(join(clone, 'package.json'), later, later);
};

test.each([
  ['npx', 'exec', {}, 'build'],
  ['npm 10 with --ignore-scripts', 'pack', { npm_config_ignore_scripts: 'true' }, 'build:package'],
])('%s builds only if there is no build, and keeps a stale one', (_, command, options, script) => {
  const { clone, prepare, listBuilds } = createClone();
  expect(prepare(command, options)).toBe(0);
  editSource(clone);
  expect(prepare(command, options)).toBe(0);
  expect(listBuilds()).toEqual([script]);
});

test.each([
  ['an edit', editSource],
  ['`npm ci`', (clone: string) => rmSync(join(clone, 'node_modules'), { recursive: true })],
  [
    'a build without declarations',
    (clone: string) => writeFileSync(join(clone, 'dist/index.js'), ''),
  ],
])('after %s, the next build is a clean one', async (_, change) => {
  const { clone, prepare, listBuilds } = createClone();
  prepare('ci');
  const leftover = join(clone, 'dist/leftover.js');
  writeFileSync(leftover, '');
  // The clock of a file system may tick more slowly than the test runs.
  await sleep(50);
  change(clone);
  expect(prepare('pack')).toBe(0);
  expect(listBuilds()).toEqual(['build:package', 'build:package']);
  expect(existsSync(leftover)).toBe(false);
});

test('a build that fails sets the exit code, and is not kept', () => {
  const { prepare, listBuilds } = createClone('node build.cjs && exit 5');
  expect([prepare('ci'), prepare('pack')]).toEqual([5, 5]);
  expect(listBuilds()).toHaveLength(2);
});

test('an installation from a Git URL builds once, and so does the next `npm ci`', () => {
  const { folder, clone, env, listBuilds } = createClone();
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
    expect(listBuilds()).toHaveLength(index + 1);
  }
});
