/** Runs commands of the previous release, whose `dist/bin/greenwave.js` is `GREENWAVE_PREVIOUS`. */
import type { LaunchOptions } from '../processes.ts';

export type Release = 'current' | 'previous';

export const hasPreviousRelease = process.env['GREENWAVE_PREVIOUS'] !== undefined;
if (!hasPreviousRelease) console.log('skipping mixed releases: GREENWAVE_PREVIOUS is not set');

/** The wrapper replaces the script, which is its second argument. */
const WRAPPER = ['sh', '-c', 'node=$1; shift 2; exec "$node" "$GREENWAVE_PREVIOUS" "$@"', 'sh'];

export const launchOptionsOf = (release: Release): LaunchOptions =>
  release === 'previous' ? { via: WRAPPER } : {};
