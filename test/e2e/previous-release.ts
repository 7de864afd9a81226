/** Runs the previous release, which is built from Git history on first use. */
import { join } from 'node:path';
import {
  buildRevision,
  findCommit,
  PREVIOUS_RELEASE,
} from '../../tools/releases/previous-release.ts';
import type { LaunchOptions } from './processes.ts';

export type Release = 'current' | 'previous';

/** Replaces this release's program, the second argument, with the one in `$0`. */
const RUN_OTHER_PROGRAM = 'node=$1; shift 2; exec "$node" "$0" "$@"';

/** Returns whether the previous release can be built, and prints a message if it cannot. */
export const hasPreviousRelease = (): boolean => {
  if (findCommit(PREVIOUS_RELEASE.commit)) return true;
  console.log(`skipping the previous release: the Git history lacks ${PREVIOUS_RELEASE.commit}`);
  return false;
};

/** Returns the path of a file in the built checkout of the previous release. */
export const locatePrevious = (path: string): string =>
  join(buildRevision(PREVIOUS_RELEASE.commit), path);

export const launchOptionsOf = (release: Release): LaunchOptions =>
  release === 'current'
    ? {}
    : { via: ['sh', '-c', RUN_OTHER_PROGRAM, locatePrevious('dist/bin/greenwave.js')] };
