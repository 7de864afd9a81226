/** Checks which build npm's `prepare` script runs, and that `npx` keeps the build of running nodes. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

const scripts = { prestart: 'exit 3', build: 'exit 4', 'build:package': 'exit 5' };

test.each([
  { command: 'exec', isBuilt: true, status: 0, isKept: true },
  { command: 'exec', isBuilt: false, status: 4, isKept: false },
  { command: 'pack', isBuilt: true, status: 5, isKept: false },
])(
  'npm $command, with a build: $isBuilt, keeps it: $isKept',
  ({ command, isBuilt, ...expected }) => {
    const cwd = mkdtempSync(join(tmpdir(), 'greenwave-prepare-'));
    onTestFinished(() => removeFolder(cwd));
    writeFileSync(join(cwd, 'package.json'), JSON.stringify({ scripts }));
    const bin = join(cwd, 'dist/bin/greenwave.js');
    mkdirSync(dirname(bin), { recursive: true });
    if (isBuilt) writeFileSync(bin, '');
    const env = { ...process.env, npm_command: command, npm_config_update_notifier: 'false' };
    const { status } = spawnSync(process.execPath, [join(ROOT, 'tools/prepare.mjs')], { cwd, env });
    expect({ status, isKept: existsSync(bin) }).toEqual(expected);
  },
);
