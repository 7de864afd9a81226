/**
 * Temporary folders in which LevelDB may write, so that it need not write in a store. They are in
 * memory where possible, because the temporary directory may be on the disk that is full.
 */
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The store that a scratch folder serves. `key` identifies its directory on this host. */
export interface ScratchOwner {
  readonly directory: string;
  readonly key: string;
}

/** The store's own directory serves only a host that has no other writable one. */
const listParents = ({ directory }: ScratchOwner): string[] => [
  ...(process.platform === 'linux' ? ['/dev/shm'] : []),
  tmpdir(),
  directory,
];

const prefixOf = ({ key }: ScratchOwner): string => `greenwave-scratch-${key}-`;

/** A folder that cannot be removed now is removed by the next opening. */
const remove = (folder: string) => rm(folder, { recursive: true, force: true }).catch(() => {});

/**
 * Runs `job` in a new folder, which is then removed. If the job throws, it is repeated in the next
 * place, so it must return what it has found out about the store. Throws the first error.
 */
export const withScratchFolder = async <T>(
  owner: ScratchOwner,
  job: (folder: string) => Promise<T>,
): Promise<T> => {
  const errors: unknown[] = [];
  for (const parent of listParents(owner)) {
    let folder: string | undefined;
    try {
      folder = await mkdtemp(join(parent, prefixOf(owner)));
      return await job(folder);
    } catch (error) {
      errors.push(error);
    } finally {
      if (folder !== undefined) await remove(folder);
    }
  }
  throw errors[0];
};

/** Removes the folders that killed processes have left. The caller must hold the store's lock. */
export const removeScratchFolders = async (owner: ScratchOwner): Promise<void> => {
  for (const parent of listParents(owner)) {
    const names = await readdir(parent).catch(() => []);
    for (const name of names)
      if (name.startsWith(prefixOf(owner))) await remove(join(parent, name));
  }
};
