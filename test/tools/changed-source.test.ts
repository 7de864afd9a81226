/** Checks which changes in a clone make its build stale. */
import { mkdirSync, mkdtempDisposableSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { BUILD_STAMP, findChangedSource } from '../../cli/stale-build.ts';
import { LAYERS } from '../layers.ts';

/** Returns the changed source of a clone in which `file` is newer than the build. */
const findAfterWriting = (file: string) => {
  using clone = mkdtempDisposableSync(join(tmpdir(), 'greenwave-built-'));
  const modifiedS = { 'cli/old.ts': 1, 'package.json': 1, [BUILD_STAMP]: 2, [file]: 3 };
  for (const [name, timeS] of Object.entries(modifiedS)) {
    const path = join(clone.path, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
    utimesSync(path, timeS, timeS);
  }
  return findChangedSource(clone.path);
};

test.each([
  ...Object.keys(LAYERS).map((layer) => `${layer}/build/a.ts`),
  'visualizer/style.css',
  'districts/arterial.json',
  'vite.config.ts',
  'tsconfig.build.json',
  'package-lock.json',
])('a change of %s makes the build stale', (file) => {
  expect(findAfterWriting(file)).toBe(join(file));
});

test.each([
  'test/a.ts',
  'tools/bench/a.ts',
  'docs/a.md',
  'machines/README.md',
  // The examples of the README write these.
  'retimed/UTDF.csv',
  'main-street/corridor.sumocfg',
  'crossing.json',
])('a change of %s keeps the build', (file) => {
  expect(findAfterWriting(file)).toBeUndefined();
});
