/** Tells the files of a store from the other files in a data directory. */
import { existsSync, lstatSync } from 'node:fs';
import { dirname, join } from 'node:path';

const LEVELDB_FILE = /^(CURRENT|LOG(\.old)?|MANIFEST-\d+|\d+\.(log|ldb|sst|dbtmp))$/;
const CONTENT_FILE = /^(CURRENT|MANIFEST-\d+|\d+\.(log|ldb|sst))$/;
const DATA_FILE = /^\d+\.(log|ldb|sst)$/;
const TABLE_FILE = /^\d+\.(ldb|sst)$/;

/** True for a file that LevelDB may replace or delete. Its `LOCK` always stays. */
export const isLevelFile = (name: string): boolean => LEVELDB_FILE.test(name);

/** True for a file that LevelDB needs to read the store. */
export const isContentFile = (name: string): boolean => CONTENT_FILE.test(name);

/** True for a file that exists only once LevelDB has created the store. */
export const holdsData = (name: string): boolean => DATA_FILE.test(name);

export const isTable = (name: string): boolean => TABLE_FILE.test(name);

/** Returns true if the directory contains a store. It returns false after an I/O error too. */
export const hasStore = (directory: string): boolean => existsSync(join(directory, 'CURRENT'));

/** True if the path certainly does not exist. A link to a disk that is not mounted yet does exist. */
export const isAbsent = (path: string): boolean => {
  try {
    lstatSync(path);
    return false;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOENT' && code !== 'ENOTDIR') return false;
    const parent = dirname(path);
    return parent === path || existsSync(parent) || isAbsent(parent);
  }
};
