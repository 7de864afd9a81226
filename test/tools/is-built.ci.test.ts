/**
 * Checks that `npm start` rebuilds if and only if the build output is missing, incomplete or stale.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

/** Modification times in seconds, keyed by file path. */
const sources = { 'cli/a.ts': 1, 'package.json': 1, 'tsconfig.json': 1, 'vite.config.ts': 1 };
const built = { ...sources, 'dist/index.js': 2, 'dist/page/centre.html': 3 };

test.each<[string, Record<string, number>, boolean]>([
  ['nothing has been built', sources, false],
  ['nothing has changed', built, true],
  ['only tests and docs have changed', { ...built, 'test/a.ts': 4, 'docs/a.md': 4 }, true],
  [
    'the examples of the README have written their output',
    { ...built, 'retimed/UTDF.csv': 4, 'main-street/corridor.sumocfg': 4, 'crossing.json': 4 },
    true,
  ],
  ['the web UI has changed', { ...built, 'visualizer/style.css': 4 }, false],
  ['a bundled district has changed', { ...built, 'districts/arterial.json': 4 }, false],
  ['a source file has changed', { ...built, 'machines/deep/a.ts': 4 }, false],
  ['the entry point has changed', { ...built, 'index.ts': 4 }, false],
  ['a dependency has changed', { ...built, 'package-lock.json': 4 }, false],
  ['a later build has failed', { ...built, 'dist/index.js': 4 }, false],
])('is-built.mjs reports the correct build state when %s', (_, files, isBuilt) => {
  const cwd = mkdtempSync(join(tmpdir(), 'greenwave-built-'));
  onTestFinished(() => removeFolder(cwd));
  for (const [name, changedS] of Object.entries(files)) {
    const file = join(cwd, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, '');
    utimesSync(file, changedS, changedS);
  }
  expect(
    spawnSync(process.execPath, [join(ROOT, 'tools/is-built.mjs')], { cwd }).status === 0,
  ).toBe(isBuilt);
});
