/** Runs commands of earlier releases, which are built from Git history on first use. */
import { join } from 'node:path';
import { buildRevision, findCommit, RELEASES } from '../../tools/releases/releases.ts';
import type { LaunchOptions } from './processes.ts';

export type EarlierRelease = keyof typeof RELEASES;
export type Release = 'current' | EarlierRelease;

/** Replaces this release's program, the second argument, with the one in `$0`. */
const RUN_OTHER_PROGRAM = 'node=$1; shift 2; exec "$node" "$0" "$@"';

/** Returns whether a release can be built, and prints a message if it cannot. */
export const hasRelease = (release: Release): boolean => {
  if (release === 'current' || findCommit(RELEASES[release])) return true;
  console.log(`skipping release ${release}: the Git history lacks ${RELEASES[release]}`);
  return false;
};

export const launchOptionsOf = (release: Release): LaunchOptions => {
  if (release === 'current') return {};
  const program = join(buildRevision(RELEASES[release]), 'dist/bin/greenwave.js');
  return { via: ['sh', '-c', RUN_OTHER_PROGRAM, program] };
};
