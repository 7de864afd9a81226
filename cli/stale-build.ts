/** Compares the source of a clone with its build. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { resolvePackagePath } from '../runtime/files/installation.ts';

/** A complete build leaves this file, whose modification time is the start of that build. */
export const BUILD_STAMP = 'dist/.built';

/** What the bundlers read. Any other folder may hold a user's output. */
export const SOURCE_FOLDERS = [
  'actors',
  'cabinet',
  'cli',
  'districts',
  'formats',
  'gateways',
  'library',
  'machines',
  'platform',
  'protocol',
  'runtime',
  'simulation',
  'studies',
  'tools/build',
  'transport',
  'visualizer',
  'xstate-tools',
];
const TOP_LEVEL_SOURCE = /^((package|tsconfig).*\.json|.*\.ts)$/;
const NOT_BUILT = /\.(tsbuildinfo|md)$/;

const listFiles = (folder: string, recursive: boolean) =>
  existsSync(folder)
    ? readdirSync(folder, { recursive, withFileTypes: true }).filter((entry) => entry.isFile())
    : [];

/** Returns a source file, relative to `root`, that has changed since the last complete build began. */
export const findChangedSource = (root: string): string | undefined => {
  const stamp = statSync(join(root, BUILD_STAMP), { throwIfNoEntry: false });
  if (!stamp) return undefined;
  const changed = [
    ...listFiles(root, false).filter(({ name }) => TOP_LEVEL_SOURCE.test(name)),
    ...SOURCE_FOLDERS.flatMap((folder) => listFiles(join(root, folder), true)),
  ]
    .map(({ parentPath, name }) => join(parentPath, name))
    .find((file) => !NOT_BUILT.test(file) && statSync(file).mtimeMs > stamp.mtimeMs);
  return changed && relative(root, changed);
};

/** Child processes inherit this variable, so a command that starts others warns only once. */
const CHECKED = 'GREENWAVE_BUILD_CHECKED';

/**
 * Warns in a clone if the source has changed since the build. It does not rebuild, because running
 * nodes load their code from the same files. An installed package has no stamp.
 */
export const warnOfStaleBuild = (): void => {
  if (process.env[CHECKED]) return;
  process.env[CHECKED] = '1';
  const file = findChangedSource(resolvePackagePath('.'));
  if (file !== undefined)
    process.stderr.write(`warning: the build is older than ${file}; run "npm run build"\n`);
};
