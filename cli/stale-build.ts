/**
 * Warns in a clone if the source has changed since the build. It does not rebuild, because running
 * nodes load their code from the same files.
 */
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { resolvePackagePath } from '../runtime/files/installation.ts';

/** Child processes inherit this variable, so a command that starts others warns only once. */
const CHECKED = 'GREENWAVE_BUILD_CHECKED';

export const warnOfStaleBuild = async (): Promise<void> => {
  // An installed package has neither this script nor any source.
  const script = resolvePackagePath('tools/source-changes.mjs');
  if (process.env[CHECKED] || !existsSync(script)) return;
  process.env[CHECKED] = '1';
  const { findChangedSource }: { findChangedSource(root: string): string | undefined } =
    await import(pathToFileURL(script).href);
  const file = findChangedSource(resolvePackagePath('.'));
  if (file !== undefined)
    process.stderr.write(`warning: the build is older than ${file}; run "npm run build"\n`);
};
