/** Locates the artefacts of earlier releases, which are stored outside the repository. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../source-text.ts';

const FOLDER = join(ROOT, '../shared/released');

export const hasReleases = existsSync(FOLDER);
if (!hasReleases) console.log('skipped: tests that need the missing ../shared/released');

/**
 * The earlier releases, each with the length of its stored log and the id of its last adopted plan.
 */
export const RELEASES = [
  { release: '98450e7', entries: 20, plan: 'kept-by-98450e7' },
  { release: '29cc434', entries: 12, plan: 'progression+1' },
] as const;

export const releasedFile = (release: string, name: string): string => join(FOLDER, release, name);
