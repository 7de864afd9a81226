/** Where the files that come with Greenwave are, from its sources and from what is built of them. */

// It is loaded first of all, and an `import` of a module of Node.js would load all that it can load.
const { existsSync } = process.getBuiltinModule('node:fs');
const { dirname, join } = process.getBuiltinModule('node:path');
const { fileURLToPath } = process.getBuiltinModule('node:url');

const folderOf = (file: string): string => {
  const folder = dirname(file);
  if (folder === file || existsSync(join(folder, 'package.json'))) return folder;
  return folderOf(folder);
};

const root = folderOf(fileURLToPath(import.meta.url));

/** The path of a file that is named from the root of the package, such as `docs/commands.md`. */
export const installed = (path: string): string => join(root, path);
