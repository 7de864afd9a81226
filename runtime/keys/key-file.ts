/**
 * Reads and writes key files. A file is either a holder's (`holders/holder-file.ts`) or a shared one
 * (`./shared/shared-key-file.ts`).
 *
 * Error messages list every problem but never contain a secret. A file that other users can access
 * is rejected, and new files are accessible to their owner only.
 */

import { closeSync, fstatSync, openSync, realpathSync, statSync } from 'node:fs';
import { isatty } from 'node:tty';
import { createPrivateFileSync, replacePrivateFilesSync } from '../../platform/durable-file.ts';
import type { Problem } from '../../protocol/assert.ts';
import { KEY_FILE_LIMITS } from '../../protocol/file-limits.ts';
import type { SchemaCheck } from '../../protocol/schema-check.ts';
import { formatSchemaError } from '../../protocol/schema-problems.ts';
import { readDescriptorUpTo, unreadableFileError } from '../files/file-content.ts';
import { createSizeError, parseBytes, problemsError } from '../files/json-text.ts';
import { OperatorError } from '../files/operator-error.ts';
import { formatWriteError } from '../files/system-errors.ts';
import type { FileReadResult } from '../io/disk.ts';
import type { FileSnapshot } from '../io/disk-job.ts';
import {
  findHolderFileProblems,
  type HolderFile,
  holderFileCheck,
  isHolderFile,
} from './holders/holder-file.ts';
import {
  assertNotRevoked,
  findKeyFileProblems,
  type KeyFile,
  keyFileCheck,
} from './shared/shared-key-file.ts';

export const KEY_FILE_BYTES_MAX = KEY_FILE_LIMITS.bytes;
const GROUP_AND_OTHER_BITS = 0o077;

export type AnyKeyFile = KeyFile | HolderFile;

/**
 * Reads and validates a key file. Throws a single `OperatorError` that lists all problems. The name
 * `-` reads standard input, which lets an operator pass a key to a command that runs as another
 * user.
 */
export const readAnyKeyFile = (name: string): AnyKeyFile => {
  const file = name === '-' ? 'standard input' : name;
  return parseKeyFile(file, readKeyBytes(name, file));
};

/** Like `readAnyKeyFile`, for a command that works only with shared keys. */
export const readKeyFile = (name: string): KeyFile => {
  const content = readAnyKeyFile(name);
  if (!isHolderFile(content)) return content;
  throw new OperatorError(
    `${name} is the key of one holder, and this command works only with shared keys: ` +
      'use greenwave key add and greenwave key revoke',
  );
};

/** Like `readAnyKeyFile`, for a file that the I/O process has already read. */
export const parseKeyFileSnapshot = (file: string, found: FileReadResult): AnyKeyFile => {
  if ('code' in found) throw unreadableFileError(file, found);
  assertKeyFile(file, found);
  return parseKeyFile(file, Buffer.from(found.base64, 'base64'));
};

export const parseKeyFile = (file: string, bytes: Uint8Array): AnyKeyFile => {
  const { value, list } = parseBytes(file, bytes, KEY_FILE_LIMITS);
  const problems = isHolderFile(value) ? validateHolderFile(value) : validateKeyFile(value);
  if (problems.length > 0) throw problemsError(file, list(problems), 'no keys were loaded');
  if (isHolderFile(value)) return value;
  const content = value as KeyFile;
  assertNotRevoked(file, content);
  return content;
};

/** Standard input can be read only once, but a command may load its keys several times. */
let standardInput: Uint8Array | undefined;

const readKeyBytes = (name: string, file: string): Uint8Array => {
  if (name === '-') {
    standardInput ??= readDescriptor(0, file);
    return standardInput;
  }
  let fd: number;
  try {
    fd = openSync(name, 'r');
  } catch (error) {
    throw unreadableFileError(file, error);
  }
  try {
    return readDescriptor(fd, file);
  } finally {
    closeSync(fd);
  }
};

const readDescriptor = (fd: number, file: string): Uint8Array => {
  // Check the open descriptor rather than the path, because the file may have been replaced since
  // it was opened.
  const stat = fstatSync(fd);
  const isFile = stat.isFile();
  if (fd === 0 && !isFile) {
    if (isatty(0))
      throw new OperatorError(
        '--key-file - reads the key from standard input, which is a terminal: add < FILE',
      );
  } else assertKeyFile(file, { isFile, mode: stat.mode, size: stat.size });
  const bytes = readDescriptorUpTo(fd, KEY_FILE_BYTES_MAX);
  if (!bytes) throw createSizeError(file, KEY_FILE_LIMITS);
  return bytes;
};

/**
 * Throws unless the file is a regular file, is accessible to its owner only and is within the size
 * limit for key files.
 */
const assertKeyFile = (
  file: string,
  { isFile, mode, size }: Pick<FileSnapshot, 'isFile' | 'mode' | 'size'>,
): void => {
  if (!isFile) throw new OperatorError(`${file} is not a regular file`);
  if (process.platform !== 'win32' && (mode & GROUP_AND_OTHER_BITS) !== 0) {
    const octal = (mode & 0o777).toString(8);
    throw new OperatorError(
      `${file} is accessible to other users (mode ${octal}); run chmod 600 ${file}, and create ` +
        'new keys if anyone else may have read it',
    );
  }
  if (size > KEY_FILE_BYTES_MAX) throw createSizeError(file, KEY_FILE_LIMITS);
};

const listSchemaProblems = ({ errors }: SchemaCheck, value: unknown): Problem[] =>
  errors(value)
    .filter(({ keyword }) => keyword !== 'additionalProperties')
    .map((error) => ({
      path: error.instancePath.split('/').slice(1).map(parsePathSegment),
      message: formatSchemaError(error),
    }));

const validateHolderFile = (value: unknown): Problem[] =>
  holderFileCheck.isValid(value)
    ? findHolderFileProblems(value)
    : listSchemaProblems(holderFileCheck, value);

const validateKeyFile = (value: unknown): Problem[] =>
  keyFileCheck.isValid(value)
    ? findKeyFileProblems(value)
    : listSchemaProblems(keyFileCheck, value);

const parsePathSegment = (part: string): string | number =>
  /^\d+$/.test(part) ? Number(part) : part;

export const keyFileExistsError = (file: string): OperatorError =>
  new OperatorError(`${file} already exists; key files are never overwritten`);

/** Creates a key file. Throws an `OperatorError` if it already exists or cannot be written. */
export const createKeyFile = (file: string, content: AnyKeyFile): void => {
  try {
    createPrivateFileSync({ file, text: formatKeyFile(content) });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') throw keyFileExistsError(file);
    throw new OperatorError(formatWriteError(file, error));
  }
};

interface NewContent {
  readonly file: string;
  readonly content: AnyKeyFile;
}

/**
 * Replaces the contents of all the given key files. If one of them cannot be written, none is
 * changed.
 */
export const replaceKeyFiles = (contents: readonly NewContent[]): void => {
  try {
    replacePrivateFilesSync(
      contents.map(({ file, content }) => ({
        file: realpathSync(file),
        text: formatKeyFile(content),
        // The node runs as this user, and must be able to read a file that root has replaced.
        owner: statSync(file),
      })),
    );
  } catch (error) {
    const { path = 'the key file' } = error as NodeJS.ErrnoException;
    throw new OperatorError(formatWriteError(path, error));
  }
};

const formatKeyFile = (content: AnyKeyFile): string => `${JSON.stringify(content, null, 2)}\n`;
