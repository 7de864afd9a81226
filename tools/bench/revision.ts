/** Locates or builds the revisions of Greenwave that a benchmark measures. */
import { existsSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildRevision } from '../releases/previous-release.ts';

/** The repository root, relative to `dist/tools/bench/`. */
const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** The label for the working tree in benchmark results. */
export const CURRENT = 'current';

/** A built checkout, with the absolute paths of its entry points. */
export interface Revision {
  readonly name: string;
  readonly dist: string;
  readonly cli: string;
  readonly library: string;
  readonly benchNode: string;
}

/**
 * Paths of the entry points in `dist`, for the current directory layout and for that of version
 * 0.1.
 */
const LAYOUTS = [
  { library: 'index.js', benchNode: 'tools/bench/bench-node.js' },
  { library: 'library/greenwave.js', benchNode: 'bench/bench-node.js' },
] as const;

/**
 * Locates the entry points of a built checkout.
 *
 * @throws If the checkout in `directory` has not been built.
 */
export const locateRevision = (name: string, directory: string): Revision => {
  const dist = resolve(directory, 'dist');
  const layout = LAYOUTS.find((files) =>
    Object.values(files).every((file) => existsSync(join(dist, file))),
  );
  if (!layout) throw new Error(`${directory} is not a built checkout; run "npm ci" in it`);
  return {
    name,
    dist,
    cli: join(dist, 'bin/greenwave.js'),
    library: join(dist, layout.library),
    benchNode: join(dist, layout.benchNode),
  };
};

export const currentRevision = (): Revision => locateRevision(CURRENT, ROOT);

/** Resolves the argument of `--compare`: the directory of a built checkout, or a Git revision. */
export const baselineRevision = (argument: string): Revision =>
  statSync(argument, { throwIfNoEntry: false })?.isDirectory()
    ? locateRevision(`baseline ${basename(resolve(argument))}`, argument)
    : locateRevision(`baseline ${argument}`, buildRevision(argument));
