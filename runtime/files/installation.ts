/** Locates the files that ship with Greenwave, in both the source tree and the built package. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const findPackageRoot = (file: string): string => {
  const folder = dirname(file);
  if (folder === file || existsSync(join(folder, 'package.json'))) return folder;
  return findPackageRoot(folder);
};

const root = findPackageRoot(fileURLToPath(import.meta.url));

/** Resolves a path relative to the package root, such as `docs/reference/commands.md`. */
export const resolvePackagePath = (path: string): string => join(root, path);
