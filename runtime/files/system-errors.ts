/**
 * Converts system errors for files, directories and ports into readable messages. A message gives
 * the path or port, the cause and, if it is not obvious, the remedy.
 */
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { changeOwner, findOtherOwner } from '../../platform/file-owner.ts';
import { OperatorError } from './operator-error.ts';

const CAUSES: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EEXIST: 'a file already exists at this path',
  EFBIG: 'the file is too large',
  EISDIR: 'it is a directory',
  ERR_FS_EISDIR: 'a directory already exists at this path',
  ELOOP: 'too many levels of symbolic links',
  EMFILE: 'too many open files',
  ENAMETOOLONG: 'the name is too long',
  ENOENT: 'no such directory',
  ENOSPC: 'the disk is full',
  ENOTDIR: 'a component of the path is not a directory',
  EROFS: 'the file system is read-only',
  Z_BUF_ERROR: 'the compressed data is truncated',
  Z_DATA_ERROR: 'the compressed data is corrupt',
};

const PORT_CAUSES: Readonly<Record<string, string>> = {
  EACCES: 'is reserved for root',
  EADDRINUSE: 'is already in use',
};

/** Returns a readable description of the cause of a system error. */
export const describeCause = (error: unknown): string => {
  const { code, message } = error as NodeJS.ErrnoException;
  return CAUSES[code ?? ''] ?? code ?? message;
};

/** Formats the message for a file that could not be read. */
export const formatReadError = (file: string, error: unknown): string => {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return `${file} does not exist`;
  if (code === 'EISDIR') return `${file} is a directory, not a file`;
  return `${file} cannot be read: ${describeCause(error)}`;
};

/** Formats the message for a file or directory that could not be written. */
export const formatWriteError = (file: string, error: unknown): string =>
  `${file} cannot be written: ${describeCause(error)}`;

/** Runs `write`, and converts any failure into an `OperatorError` that gives the path and the cause. */
export const withWriteErrors = <T>(file: string, write: () => T): T => {
  try {
    return write();
  } catch (error) {
    throw new OperatorError(formatWriteError(file, error));
  }
};

/**
 * Formats the message for a system error on a file, directory or listening port that the operator
 * specified. Returns undefined for all other errors.
 */
export const formatSystemError = (error: unknown): string | undefined => {
  const { code, syscall, path, port } = error as NodeJS.ErrnoException & { port?: number };
  if (syscall === 'listen' && port !== undefined) {
    return `port ${port} ${PORT_CAUSES[code ?? ''] ?? `cannot be used (${code})`}; choose another port`;
  }
  if (path === undefined || CAUSES[code ?? ''] === undefined) return undefined;
  return ['scandir', 'read', 'stat', 'lstat'].includes(syscall ?? '')
    ? formatReadError(path, error)
    : formatWriteError(path, error);
};

/**
 * Creates a directory and its parents. The `recursive` option of Node.js is not used, because it
 * loops forever on file systems that do not allow new directories, such as /proc.
 */
export const makeFolder = (folder: string, mode?: number): void => {
  if (existsSync(folder)) return;
  if (dirname(folder) !== folder) makeFolder(dirname(folder), mode);
  try {
    mkdirSync(folder, { mode });
    changeOwner(folder, findOtherOwner(dirname(folder)));
  } catch (error) {
    // Another process may have created the directory in the meantime.
    if (!existsSync(folder)) throw error;
  }
};

/**
 * Creates an output directory, and throws if it is not writable. Commands call this before
 * long-running work, so that the result is not lost at the end.
 */
export const makeWritableFolder = (folder: string, mode?: number): void => {
  makeFolder(folder, mode);
  accessSync(folder, constants.W_OK);
};

/**
 * Like `makeWritableFolder`, but returns an error message instead of throwing. Used to warn at
 * startup about directories that are written only after a failure.
 */
export const checkWritableFolder = (folder: string, mode?: number): string | undefined => {
  try {
    makeWritableFolder(folder, mode);
    return undefined;
  } catch (error) {
    return formatWriteError(folder, error);
  }
};

/** Throws if a file is not writable. An existing file is left unchanged. */
export const assertWritableFile = (file: string): void => {
  const stats = statSync(file, { throwIfNoEntry: false });
  // Skip the write test for a named pipe, because opening and closing the pipe would signal end of
  // file to its reader.
  if (stats?.isFIFO()) return;
  // Windows opens a directory for appending.
  if (stats?.isDirectory())
    throw Object.assign(new Error(`${file} is a directory`), { code: 'EISDIR', path: file });
  closeSync(openSync(file, 'a'));
  // Through a dangling link, the test has created the target.
  if (!stats) rmSync(realpathSync(file));
};
