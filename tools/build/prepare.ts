/**
 * Builds if the build is missing, incomplete or stale. npm runs this before `npm start` and
 * `npm pack`, after `npm ci`, and twice to install from a Git URL.
 *
 * `npx greenwave` runs it too, and keeps a stale build, because running nodes load their code from
 * it. The command itself warns.
 */
import { existsSync } from 'node:fs';
import { BUILD_STAMP, findChangedSource } from '../../cli/stale-build.ts';

const keepsStaleBuild = process.env['npm_command'] === 'exec';
if (!existsSync(BUILD_STAMP) || (!keepsStaleBuild && findChangedSource('.') !== undefined))
  await import('./build.ts');
