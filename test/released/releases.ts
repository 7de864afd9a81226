/** Locates the artefacts of earlier releases. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../source-text.ts';

const FOLDER = join(ROOT, 'test/released/fixtures');

/**
 * The earlier releases, each with the length of its stored log and the id of its last adopted plan.
 */
export const RELEASES = [
  { release: '98450e7', entries: 20, plan: 'kept-by-98450e7' },
  { release: '29cc434', entries: 12, plan: 'progression+1' },
  { release: '9f78aa0', entries: 39, plan: 'progression.t1.2' },
  { release: '9a29bca', entries: 37, plan: 'progression+1' },
  { release: 'b24fcc5', entries: 22, plan: 'progression' },
  { release: '9414486', entries: 12, plan: 'progression' },
  { release: 'ca671f8', entries: 27, plan: 'progression' },
  { release: '6a6060a', entries: 16, plan: 'progression' },
  { release: '030498f', entries: 25, plan: 'progression' },
  { release: '7eb4491', entries: 31, plan: 'progression' },
  { release: '3d23667', entries: 15, plan: 'progression' },
  { release: 'abded2e', entries: 21, plan: 'progression' },
] as const;

export const releasedFile = (release: string, name: string): string => join(FOLDER, release, name);

/** Unpacks one folder of a release's `keys.tgz`, with the modes of its files. */
export const unpackKeys = (
  release: string,
  kind: 'shared' | 'holders' | 'migrated',
  folder: string,
): void => {
  const archive = releasedFile(release, 'keys.tgz');
  execFileSync('tar', [
    'xzf',
    archive,
    '-C',
    folder,
    '--no-same-owner',
    '--strip-components=1',
    kind,
  ]);
};
