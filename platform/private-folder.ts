/**
 * The directories that hold state or sockets, which only their user may enter. The directory is the
 * barrier, because libraries such as LevelDB choose the modes of their own files. Windows has no
 * modes: there a directory inherits the access list of its parent, such as the user's profile.
 */
import { chmodSync, existsSync, lstatSync, mkdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ignoreErrors } from '../protocol/ignore-errors.ts';
import { changeOwner, findOtherOwner } from './file-owner.ts';

export const PRIVATE_FOLDER_MODE = 0o700;
const GROUP_AND_OTHER_BITS = 0o077;
/** Marks a directory that all users share, such as /tmp. */
const STICKY_BIT = 0o1000;

/** Node's recursive `mkdir` loops forever on file systems that allow no directories, such as /proc. */
const createFolder = (folder: string): void => {
  if (existsSync(folder)) return;
  if (dirname(folder) !== folder) createFolder(dirname(folder));
  try {
    mkdirSync(folder, { mode: PRIVATE_FOLDER_MODE });
    changeOwner(folder, findOtherOwner(dirname(folder)));
  } catch (error) {
    // Another process may have created the directory in the meantime.
    if (!existsSync(folder)) throw error;
  }
};

/** Returns true if no user but the directory's owner may enter it. */
export const isPrivateFolder = (folder: string): boolean =>
  process.platform === 'win32' || (statSync(folder).mode & GROUP_AND_OTHER_BITS) === 0;

/**
 * Creates a private directory and its parents, or makes an existing one private. A directory stays as
 * it is if all users share it, or if its owner or its file system prevents the change.
 *
 * @throws A system error if the directory cannot be created.
 */
export const makePrivateFolder = (folder: string): void => {
  createFolder(folder);
  ignoreErrors(() => {
    const stats = statSync(folder);
    if (stats.isDirectory() && (stats.mode & STICKY_BIT) === 0 && !isPrivateFolder(folder))
      chmodSync(folder, stats.mode & 0o7777 & ~GROUP_AND_OTHER_BITS);
  });
};

/** Returns this user's directory in a temporary directory. It holds the default sockets. */
export const locateRuntimeFolder = (parent = tmpdir()): string =>
  join(parent, `greenwave-${process.getuid?.() ?? 'user'}`);

/**
 * Returns why this user's directory in a temporary directory cannot be trusted. Its name is known, so
 * another user may have created it first. Throws if it does not exist.
 */
export const checkRuntimeFolder = (folder: string): string | undefined => {
  if (process.getuid === undefined) return undefined;
  const stats = lstatSync(folder);
  return stats.isDirectory() && stats.uid === process.getuid() && isPrivateFolder(folder)
    ? undefined
    : `${folder} must be a directory that is owned by the current user and inaccessible to others`;
};

/**
 * Creates this user's directory in a temporary directory, and returns why it cannot be trusted. An
 * open one is not repaired, because others may already have put something there.
 */
export const createRuntimeFolder = (folder: string): string | undefined => {
  mkdirSync(folder, { recursive: true, mode: PRIVATE_FOLDER_MODE });
  return checkRuntimeFolder(folder);
};
