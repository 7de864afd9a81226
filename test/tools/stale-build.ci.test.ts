/** Tests the warning about a build that is older than the source, in a copy of the built commands. */

import { spawnSync } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { BUILD_STAMP } from '../../cli/stale-build.ts';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

const FILES = globSync(['package.json', 'dist/bin', 'dist/*.js'], { cwd: ROOT });

test('a command warns of a stale build in a clone, and not in an installed package', () => {
  const root = mkdtempSync(join(tmpdir(), 'greenwave-stale-'));
  onTestFinished(() => removeFolder(root));
  for (const file of FILES) cpSync(join(ROOT, file), join(root, file), { recursive: true });
  writeFileSync(join(root, BUILD_STAMP), '');
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'), 'junction');
  const readWarnings = () => {
    const { status, stderr } = spawnSync(process.execPath, ['dist/bin/greenwave.js', '--version'], {
      cwd: root,
      encoding: 'utf8',
      env: { ...process.env, GREENWAVE_BUILD_CHECKED: '' },
    });
    expect(status).toBe(0);
    return stderr;
  };
  expect(readWarnings()).toBe('');

  const source = join('machines', 'election.ts');
  const laterS = Date.now() / 1000 + 10;
  mkdirSync(join(root, 'machines'));
  const writeLater = (file: string) => {
    writeFileSync(join(root, file), '');
    utimesSync(join(root, file), laterS, laterS);
  };
  writeLater(source);
  expect(readWarnings()).toBe(`warning: the build is older than ${source}; run "npm run build"\n`);

  rmSync(join(root, BUILD_STAMP));
  expect(readWarnings()).toBe('');
});
