/**
 * File changes that survive a power cut. A replacement writes a draft, syncs it, renames it and
 * syncs the directory, so the file holds either the old text or the new text. A write that fails
 * removes what it has begun.
 *
 * Windows cannot sync a directory, so a power cut there may undo the last rename. It also refuses
 * to replace a file that a reader or a virus scanner has open, so the rename is retried.
 */
import {
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fsync,
  fsyncSync,
  linkSync,
  openSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type FileHandle, mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { changeOwner, type FileOwner, findOtherOwner } from './file-owner.ts';
import { PRIVATE_FOLDER_MODE } from './private-folder.ts';

const IS_WINDOWS = process.platform === 'win32';
const { O_WRONLY, O_CREAT, O_TRUNC, O_NOFOLLOW = 0 } = constants;
const PRIVATE_MODE = 0o600;
/** The errors with which file systems such as FAT refuse a hard link. */
const NO_LINK_CODES = ['EPERM', 'ENOTSUP', 'ENOSYS', 'EISDIR', 'EINVAL', 'EACCES'];
const RENAME_ATTEMPTS_MAX = 20;
const RENAME_RETRY_MS = 50;

/** Use this instead of `handle.sync()`, which Yarn's Plug'n'Play does not implement. */
export const syncFile = (handle: FileHandle): Promise<void> => promisify(fsync)(handle.fd);

/** Deletes the file and syncs its directory, so that the file cannot reappear after a power cut. */
export const removeDurably = async (file: string): Promise<void> => {
  await rm(file, { force: true });
  try {
    await syncDirectory(dirname(file));
  } catch (error) {
    // If the directory does not exist, there was no file to remove.
    if (errorCodeOf(error) !== 'ENOENT') throw error;
  }
};

/**
 * Replaces a file atomically without blocking, and creates its directory if necessary.
 *
 * @param suffix Names the draft. Processes that may write the same file need different ones.
 */
export const replaceFile = async (file: string, text: string, suffix = '.draft'): Promise<void> => {
  await createDirectory(dirname(file));
  const draft = `${file}${suffix}`;
  // Root must not write through a link that another user has left in place of the draft.
  await writeOrRemove(draft, text, { flags: O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW });
  try {
    await renameWithRetry(draft, file);
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
  await syncDirectory(dirname(file));
};

/** Writes a file that belongs to the owner of its directory, and removes it if that fails. */
export const writeOrRemove = async (
  file: string,
  text: string,
  { flags, mode }: { readonly flags: string | number; readonly mode?: number },
): Promise<void> => {
  const handle = await open(file, flags, mode);
  try {
    changeOwner(handle.fd, findOtherOwner(dirname(file)));
    await handle.writeFile(text);
    await syncFile(handle);
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  } finally {
    await handle.close();
  }
};

export interface PrivateFile {
  readonly file: string;
  readonly text: string;
  /** The owner that the file gets if root writes it. */
  readonly owner?: FileOwner | undefined;
}

/**
 * Creates a file that only its owner can read. Throws if it exists. The file is a hard link to a
 * complete draft, so an interruption never leaves an empty one.
 */
export const createPrivateFileSync = (content: PrivateFile): void => {
  const draft = `${content.file}.${process.pid}.new`;
  rmSync(draft, { force: true });
  writeNewFileSync({ ...content, file: draft });
  try {
    linkSync(draft, content.file);
  } catch (error) {
    if (!NO_LINK_CODES.includes(errorCodeOf(error) ?? '')) throw error;
    writeNewFileSync(content);
  } finally {
    rmSync(draft);
  }
  syncDirectorySync(dirname(content.file));
};

/**
 * Replaces files atomically with ones that only their owner can read. If one of them cannot be
 * written, none is changed. The `path` of an error is the file that failed.
 */
export const replacePrivateFilesSync = (contents: readonly PrivateFile[]): void => {
  const drafts: string[] = [];
  let path = '';
  try {
    for (const content of contents) {
      path = content.file;
      // A leftover draft may be a link, or be open in another user's process.
      rmSync(`${path}.new`, { force: true });
      drafts.push(`${path}.new`);
      writeNewFileSync({ ...content, file: `${path}.new` });
    }
    const files = contents.map(({ file }) => file);
    for (path of files) renameWithRetrySync(`${path}.new`, path);
    for (path of files) syncDirectorySync(dirname(path));
  } catch (error) {
    for (const draft of drafts) rmSync(draft, { force: true });
    throw Object.assign(error as Error, { path });
  }
};

const writeNewFileSync = ({ file, text, owner }: PrivateFile): void => {
  const fd = openSync(file, 'wx', PRIVATE_MODE);
  try {
    if (owner && process.getuid?.() === 0) fchownSync(fd, owner.uid, owner.gid);
    if (!IS_WINDOWS) fchmodSync(fd, PRIVATE_MODE);
    writeFileSync(fd, text);
    fsyncSync(fd);
  } catch (error) {
    rmSync(file, { force: true });
    throw error;
  } finally {
    closeSync(fd);
  }
};

const canRetryRename = (error: unknown, attempt: number): boolean =>
  IS_WINDOWS &&
  attempt < RENAME_ATTEMPTS_MAX &&
  ['EPERM', 'EACCES', 'EBUSY'].includes(errorCodeOf(error) ?? '');

const renameWithRetry = async (from: string, to: string, attempt = 1): Promise<void> => {
  try {
    await rename(from, to);
  } catch (error) {
    if (!canRetryRename(error, attempt)) throw error;
    await sleep(RENAME_RETRY_MS);
    await renameWithRetry(from, to, attempt + 1);
  }
};

const renameWithRetrySync = (from: string, to: string, attempt = 1): void => {
  try {
    renameSync(from, to);
  } catch (error) {
    if (!canRetryRename(error, attempt)) throw error;
    // A synchronous sleep.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RENAME_RETRY_MS);
    renameWithRetrySync(from, to, attempt + 1);
  }
};

const syncDirectorySync = (folder: string): void => {
  if (IS_WINDOWS) return;
  const fd = openSync(folder, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
};

/** Makes the creation, renaming or removal of a directory's files durable. */
export const syncDirectory = async (folder: string): Promise<void> => {
  if (IS_WINDOWS) return;
  const handle = await open(folder, 'r');
  try {
    await syncFile(handle);
  } finally {
    await handle.close();
  }
};

/**
 * Creates a private directory and its parents without blocking. Node's recursive `mkdir` is avoided
 * because it loops forever on file systems that do not allow new directories, such as /proc.
 */
export const createDirectory = async (folder: string): Promise<void> => {
  const create = () =>
    mkdir(folder, { mode: PRIVATE_FOLDER_MODE }).then(
      () => changeOwner(folder, findOtherOwner(dirname(folder))),
      (error) => {
        if (errorCodeOf(error) !== 'EEXIST') throw error;
      },
    );
  try {
    await create();
  } catch (error) {
    if (errorCodeOf(error) !== 'ENOENT' || dirname(folder) === folder) throw error;
    await createDirectory(dirname(folder));
    await create();
  }
};

const errorCodeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;
