/**
 * Keeps LevelDB's files while it opens a store, like the rollback journal of SQLite. Without
 * `paranoid_checks`, which classic-level cannot set, LevelDB skips a log that it fails to read, and
 * deletes it in the same opening. It never changes an existing file, so a hard link keeps one.
 *
 * The links are in the folder `KEPT-N`, where N is the last confirmed write. **While that folder
 * exists, its files are the store**, and those beside it are what an attempt has left. It gets and
 * loses its name in one rename. N makes the folder obsolete if an earlier release, which ignores it,
 * has written to the store since.
 */
import { constants, copyFile, link, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { createDirectory, syncDirectory, syncFile } from '../../platform/durable-file.ts';
import { isLevelFile } from './store-files.ts';

const DRAFT = 'KEPT-draft';
/** LevelDB deletes a file of this name if a crash leaves it. */
const DRAFT_FILE = '000000.dbtmp';
/** Release 0.5.0 and earlier counted their attempts in this file. */
const ATTEMPT_COUNTER = 'OPENING';

export const nameKeptFolder = (confirmed: number | undefined): string => `KEPT-${confirmed ?? 0}`;

/** True for what an opening leaves in the directory if it is interrupted. */
export const isLeftover = (name: string): boolean =>
  /^KEPT-(\d+|draft)$/.test(name) || name === ATTEMPT_COUNTER;

const remove = (path: string) => rm(path, { recursive: true, force: true });

/**
 * File systems such as FAT have no hard links. Windows cannot delete a link to a file that LevelDB
 * has open.
 */
const linkOrCopy = async (from: string, to: string): Promise<void> => {
  const tryToLink = () =>
    link(from, to).then(
      () => true,
      () => false,
    );
  if (process.platform !== 'win32' && (await tryToLink())) return;
  await copyFile(from, to, constants.COPYFILE_EXCL);
  const handle = await open(to, 'r+');
  await syncFile(handle).finally(() => handle.close());
};

/** Keeps the files in the folder `name`, which must not exist. */
export const keepFiles = async (directory: string, name: string): Promise<void> => {
  const draft = join(directory, DRAFT);
  await remove(draft);
  try {
    await createDirectory(draft);
    for (const file of (await readdir(directory)).filter(isLevelFile))
      await linkOrCopy(join(directory, file), join(draft, file));
    await syncDirectory(draft);
    await rename(draft, join(directory, name));
  } catch (error) {
    await remove(draft).catch(() => {});
    throw error;
  }
  await syncDirectory(directory);
};

/** Makes the files beside the folder `name` the store, and removes the folder. */
export const discardKeptFiles = async (directory: string, name: string): Promise<void> => {
  const draft = join(directory, DRAFT);
  await remove(draft);
  await syncDirectory(directory);
  await rename(join(directory, name), draft);
  await syncDirectory(directory);
  await remove(draft);
};

const isSameFile = async (a: string, b: string): Promise<boolean> => {
  const [first, second] = [await stat(a, { bigint: true }), await stat(b, { bigint: true })];
  return first.ino === second.ino;
};

/** Undoes a failed or interrupted opening, if the folder `name` exists. */
export const restoreKeptFiles = async (directory: string, name: string): Promise<void> => {
  const present = await readdir(directory);
  if (!present.includes(name)) return;
  const kept = await readdir(join(directory, name));
  const draft = join(directory, DRAFT_FILE);
  // Removing comes first, because it frees space.
  for (const file of present.filter((one) => isLevelFile(one) && !kept.includes(one)))
    await remove(join(directory, file));
  for (const file of kept) {
    const [from, to] = [join(directory, name, file), join(directory, file)];
    if (present.includes(file) && (await isSameFile(from, to))) continue;
    await linkOrCopy(from, draft);
    await rename(draft, to);
  }
  await discardKeptFiles(directory, name);
};

/** Removes obsolete folders. The store must have been verified. */
export const removeLeftovers = async (directory: string): Promise<void> => {
  for (const name of (await readdir(directory)).filter(isLeftover))
    await remove(join(directory, name));
};
