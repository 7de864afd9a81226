/** Compares a clone's source with its build. This is JavaScript because it runs without a build. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** What the compiler and the web UI's bundler read. Any other folder may hold a user's output. */
const listSourceFolders = () => {
  const buildConfig = readFileSync(new URL('../tsconfig.build.json', import.meta.url), 'utf8');
  return [...JSON.parse(buildConfig).include, 'visualizer', 'districts'];
};
const TOP_LEVEL_SOURCE = /^((package|tsconfig).*\.json|.*\.ts)$/;
const NOT_BUILT = /\.(tsbuildinfo|md)$/;

const list = (folder) => readdirSync(folder, { withFileTypes: true });

export const readModifiedMs = (file) =>
  statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? Number.NaN;

/** Returns a source file, relative to `root`, that has changed since the last build began. */
export const findChangedSource = (root) => {
  const startedMs = readModifiedMs(join(root, 'dist/index.js'));
  const sourceFolders = listSourceFolders();
  const listFiles = (folder, entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory()
      ? list(join(root, path)).flatMap((one) => listFiles(path, one))
      : path;
  };
  return list(root)
    .filter((entry) =>
      entry.isDirectory() ? sourceFolders.includes(entry.name) : TOP_LEVEL_SOURCE.test(entry.name),
    )
    .flatMap((entry) => listFiles('.', entry))
    .filter((file) => !NOT_BUILT.test(file))
    .find((file) => readModifiedMs(join(root, file)) > startedMs);
};
