/**
 * Keeps a service's state usable after root has run a command on it. What root creates in another
 * user's directory is given to that user, who could otherwise neither read nor replace it.
 */
import { fchownSync, lchownSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** Returns the owner of a file or directory, if this process is root and the owner is not. */
export const findOtherOwner = (path: string): FileOwner | undefined => {
  if (process.geteuid?.() !== 0) return undefined;
  try {
    const { uid, gid } = statSync(path);
    return uid === 0 ? undefined : { uid, gid };
  } catch {
    // The write that follows reports why the path cannot be used.
    return undefined;
  }
};

/** Gives an open file, or a path, to `owner`. A symbolic link is not followed. */
export const changeOwner = (file: number | string, owner: FileOwner | undefined): void => {
  if (!owner) return;
  try {
    if (typeof file === 'number') fchownSync(file, owner.uid, owner.gid);
    else lchownSync(file, owner.uid, owner.gid);
  } catch (error) {
    // FAT has no owners, and a user namespace may not map this one.
    if (!['EPERM', 'EINVAL'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
};

/** Gives root's files in a directory to its owner. For files that a library such as LevelDB creates. */
export const restoreOwnership = (folder: string): void => {
  const owner = findOtherOwner(folder);
  if (!owner) return;
  for (const path of readdirSync(folder).map((name) => join(folder, name))) {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    // A hard link may be a file of root's that lies elsewhere.
    if (stats?.isFile() && stats.uid === 0 && stats.nlink === 1) changeOwner(path, owner);
  }
};
