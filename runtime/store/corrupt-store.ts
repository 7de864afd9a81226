/**
 * Moves the files of a corrupt store into a backup directory. The data directory itself stays,
 * because it may be a mount point or a link, and may hold other files such as the latches.
 *
 * A power cut during the move leaves an incomplete store, which is found corrupt again: the number
 * of the last confirmed write is moved last.
 */
import { mkdirSync, readdirSync, renameSync, rmdirSync } from 'node:fs';
import { join, resolve } from 'node:path';

const LEVELDB_FILE = /^(CURRENT|LOCK|LOG(\.old)?|MANIFEST-\d+|\d+\.(log|ldb|sst|dbtmp))$/;
/** The files of `opening-attempt.ts` and `last-confirmed.ts`. */
const OWN_FILES = ['OPENING', 'CONFIRMED'];

/** Returns the backup directory: beside the data directory if possible, and otherwise inside it. */
export const moveCorruptStore = (directory: string): string => {
  const folder = resolve(directory);
  const name = `corrupt-${Date.now()}`;
  try {
    return moveFiles(folder, `${folder}.${name}`);
  } catch {
    return moveFiles(folder, join(folder, name));
  }
};

const moveFiles = (folder: string, backup: string): string => {
  const present = readdirSync(folder);
  const files = [
    ...present.filter((file) => LEVELDB_FILE.test(file)),
    ...OWN_FILES.filter((file) => present.includes(file)),
  ];
  mkdirSync(backup, { mode: 0o700 });
  try {
    for (const file of files) renameSync(join(folder, file), join(backup, file));
  } catch (error) {
    if (readdirSync(backup).length === 0) rmdirSync(backup);
    throw error;
  }
  return backup;
};
