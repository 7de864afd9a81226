/** `npm run build`: writes the package, with its type declarations and the web UI, to `dist`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import * as rolldown from 'rolldown';
import * as vite from 'vite';
import { BUILD_STAMP } from '../../cli/stale-build.ts';
import { bundles, declarations, EMITTED_TYPES } from './bundles.ts';

const buildDeclarations = async (): Promise<void> => {
  // Each further checker would infer the same types again. Collecting garbage less often saves a
  // third of the time, for 90 MB.
  const options = ['-p', 'tsconfig.build.json', '--outDir', EMITTED_TYPES, '--checkers', '1'];
  const tsc = spawn(process.execPath, ['node_modules/typescript/bin/tsc', ...options], {
    env: { GOGC: '400', ...process.env },
    stdio: 'inherit',
  });
  const [code] = await once(tsc, 'exit');
  if (code !== 0) throw new Error('tsc could not emit the type declarations');
  await rolldown.build(declarations);
  rmSync(EMITTED_TYPES, { recursive: true });
};

const startedAt = new Date();
rmSync('dist', { recursive: true, force: true });
await Promise.all([
  buildDeclarations(),
  rolldown.build(bundles),
  vite.build({ configLoader: 'native', logLevel: 'warn' }),
]);
// `npx` makes the command executable only when it first links it.
chmodSync('dist/bin/greenwave.js', 0o755);
writeFileSync(BUILD_STAMP, '');
utimesSync(BUILD_STAMP, startedAt, startedAt);
