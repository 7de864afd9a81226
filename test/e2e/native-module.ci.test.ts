/** Tests an installation whose binary of LevelDB does not suit the host. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { releasedFile } from '../released/releases.ts';
import { ROOT } from '../source-text.ts';
import { Sandbox } from './processes.ts';

const FILE = releasedFile('9414486', 'arterial.json');
/** node-gyp-build selects the binary by these variables. */
const UNLOADABLE = { npm_config_platform: 'android', npm_config_arch: 'arm', ARM_VERSION: '7' };
const MISSING = { npm_config_arch: 'mips' };

test.for([
  {
    binary: 'unloadable',
    env: UNLOADABLE,
    args: ['node', FILE, 'n1', '--data', 'store/n1', '--lamps', 'own'],
  },
  { binary: 'missing', env: MISSING, args: ['node', FILE, 'n1', '--data', 'store/n1'] },
  { binary: 'unloadable', env: UNLOADABLE, args: ['recover', FILE, 'n1', '--data', 'store/n1'] },
])(
  'if the binary is $binary, $args.0 names a remedy, is not restarted, and leaves the store alone',
  async ({ env, args }) => {
    const sandbox = new Sandbox();
    onTestFinished(() => sandbox.clear());
    execFileSync('tar', ['xzf', releasedFile('9414486', 'store.tgz'), '-C', sandbox.folder]);
    const store = sandbox.path('store/n1');
    const readStore = () =>
      readdirSync(store).map((name) => [name, readFileSync(join(store, name), 'hex')]);
    const before = readStore();
    const command = sandbox.launch(args, { env });
    const code = await command.ended(120_000);
    const unit = readFileSync(join(ROOT, 'systemd/greenwave-node@.service'), 'utf8');
    expect(unit).toMatch(RegExp(`^RestartPreventExitStatus=.*\\b${code}\\b`, 'm'));
    expect(command.stderr).toMatch(/classic-level\) cannot be loaded .* install Greenwave again/);
    expect(command.stdout + command.stderr).not.toMatch(/^\s+at |corrupt|damaged|unreadable/m);
    expect(readStore()).toEqual(before);
  },
);
