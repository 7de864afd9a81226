/**
 * `npm run test:wine`: installs the tarball under a path with a space, and runs `store-checks.ts`
 * and `leader-failure.ts` on it with Node.js for Windows, in a Wine prefix of its own. No process may
 * remain afterwards.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { resolvePackagePath } from '../../runtime/files/installation.ts';

const STEP_TIMEOUT_MS = 300_000;
/** Wine's own services exit a few seconds after the last program. */
const IDLE_TIMEOUT_MS = 30_000;

const windowsNode = process.env['WIN_NODE'] ?? '';
if (!existsSync(windowsNode) || spawnSync('wine', ['--version']).error) {
  console.error('this test needs Wine, and the path of a node.exe in WIN_NODE: see test/README.md');
  process.exit(2);
}

const cwd = mkdtempSync(join(tmpdir(), 'greenwave wine-'));
const env = {
  ...process.env,
  WINEPREFIX: join(cwd, 'prefix'),
  WINEDEBUG: '-all',
  // Wine would offer to download Mono and Gecko, and add entries to the desktop's menu.
  WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
  NODE_EXTRA_CA_CERTS: '',
  // Wine stores file names in the encoding of the locale.
  LC_ALL: 'C.UTF-8',
};

const installTarball = (): void => {
  const runNpm = (...args: string[]) =>
    execFileSync('npm', [...args, '--ignore-scripts'], {
      cwd,
      stdio: 'pipe',
      timeout: STEP_TIMEOUT_MS,
    });
  runNpm('pack', resolvePackagePath('.'));
  const [tarball] = readdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{}');
  runNpm('install', '--no-audit', '--prefer-offline', `./${tarball}`);
};

/** The output goes through a file, because Node.js under Wine cannot use a Linux pipe. */
const runWine = (...args: string[]): void => {
  const log = join(cwd, 'output.txt');
  const fd = openSync(log, 'w');
  const { status } = spawnSync('wine', args, {
    cwd,
    env,
    stdio: ['ignore', fd, fd],
    timeout: STEP_TIMEOUT_MS,
  });
  closeSync(fd);
  process.stdout.write(readFileSync(log));
  if (status !== 0) throw new Error(`wine ${args.join(' ')} failed`);
};

const runProgram = (name: string, argument: string): void =>
  runWine(resolve(windowsNode), `Z:${resolvePackagePath(`tools/wine/${name}.ts`)}`, argument);

try {
  installTarball();
  runWine('winecfg', '-v', 'win10');
  runProgram('store-checks', 'node_modules/greenwave');
  runProgram('leader-failure', 'node_modules/greenwave/dist/bin/greenwave.js');
  const { status } = spawnSync('wineserver', ['--wait'], { env, timeout: IDLE_TIMEOUT_MS });
  if (status !== 0) throw new Error('a process is still running under Wine');
  console.log('ok: no process is left');
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  // This ends only the processes of the temporary prefix.
  spawnSync('wineserver', ['--kill'], { env });
  rmSync(cwd, { recursive: true, force: true, maxRetries: 5 });
}
