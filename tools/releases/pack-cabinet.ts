/**
 * Packs the built package with the dependencies of `package-lock.json`, so that a cabinet needs no
 * registry. The archive is written to the directory in the first argument, or to the current one.
 *
 * The npm package does not include its dependencies, because a project shares them with it.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { resolvePackagePath } from '../../runtime/files/installation.ts';

const ROOT = resolvePackagePath('./');
const manifest: { version: string; bin: { greenwave: string } } = JSON.parse(
  readFileSync(join(ROOT, 'package.json'), 'utf8'),
);
const archive = resolve(process.argv[2] ?? '.', `greenwave-cabinet-${manifest.version}.tar.gz`);

const run = (cwd: string, program: string, ...args: string[]) =>
  execFileSync(program, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });

using draft = mkdtempDisposableSync(join(tmpdir(), 'greenwave-cabinet-'));
const folder = join(draft.path, 'package');
run(ROOT, 'npm', 'pack', '--ignore-scripts', '--loglevel=warn', '--pack-destination', draft.path);
run(draft.path, 'tar', '-xzf', `greenwave-${manifest.version}.tgz`);
copyFileSync(join(ROOT, 'package-lock.json'), join(folder, 'package-lock.json'));
// No script is needed, because classic-level selects one of its prebuilt binaries when it loads.
const options = ['--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'];
run(folder, 'npm', 'ci', '--omit=dev', ...options);
// The services run as another user, whatever the umask of this one is.
run(folder, 'chmod', '-R', 'a+rX', '.');
chmodSync(join(folder, manifest.bin.greenwave), 0o755);
run(draft.path, 'tar', '-czf', archive, 'package');
process.stdout.write(`${archive}\n`);
