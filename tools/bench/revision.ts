/** Locates or builds the revisions of Greenwave that a benchmark measures. */

import { existsSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { buildRevision } from '../releases/previous-release.ts';

/** The label for the working tree in benchmark results. */
export const CURRENT = 'current';

/** A built checkout, with the absolute paths of its entry points. */
export interface Revision {
  readonly name: string;
  readonly dist: string;
  readonly cli: string;
  readonly library: string;
  readonly benchNode: string;
  readonly actorMember: string;
}

/**
 * Locates the entry points of a built checkout.
 *
 * @throws If the checkout in `directory` has not been built.
 */
export const locateRevision = (name: string, directory: string): Revision => {
  const dist = resolve(directory, 'dist');
  const library = join(dist, 'index.js');
  if (!existsSync(library))
    throw new Error(`${directory} is not a built checkout; run "npm ci" in it`);
  return {
    name,
    dist,
    cli: join(dist, 'bin/greenwave.js'),
    library,
    benchNode: resolve(directory, 'tools/bench/bench-node.ts'),
    actorMember: resolve(directory, 'tools/bench/actor-member.ts'),
  };
};

export const currentRevision = (): Revision => locateRevision(CURRENT, resolvePackagePath('.'));

/** Resolves the argument of `--compare`: the directory of a built checkout, or a Git revision. */
export const baselineRevision = (argument: string): Revision =>
  statSync(argument, { throwIfNoEntry: false })?.isDirectory()
    ? locateRevision(`baseline ${basename(resolve(argument))}`, argument)
    : locateRevision(`baseline ${argument}`, buildRevision(argument));
