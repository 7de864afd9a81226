/**
 * The secret by which the processes of one user recognise each other on this host, where a TCP or UDP
 * port has no file permissions. The first process that needs it creates it in the state directory.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createPrivateFileSync } from '../../platform/durable-file.ts';
import { findOtherOwner } from '../../platform/file-owner.ts';
import {
  createRuntimeFolder,
  isPrivateFolder,
  locateRuntimeFolder,
  makePrivateFolder,
} from '../../platform/private-folder.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { OperatorError } from '../files/operator-error.ts';
import { stateFolder } from '../files/state-folder.ts';

const SECRET_BYTES = 32;
const SECRET_TEXT = /^[\w-]{43}$/;
/** A full disk is not among these: once it has room, later processes would get another secret. */
const NO_HOME_CODES = ['EACCES', 'EPERM', 'EROFS', 'ENOENT', 'ENOTDIR', 'ERR_SYSTEM_ERROR'];

const loadFrom = (folder: string): Buffer => {
  const file = join(folder, 'user-secret');
  try {
    const text = `${randomBytes(SECRET_BYTES).toString('base64url')}\n`;
    if (!existsSync(file)) createPrivateFileSync({ file, text, owner: findOtherOwner(folder) });
  } catch (error) {
    // Of several processes that start at once, one creates the file, and all read it.
    if (!existsSync(file)) throw error;
  }
  const text = readFileSync(file, 'utf8').trim();
  if (!SECRET_TEXT.test(text))
    throw new OperatorError(`${file} is damaged; delete it, and restart the programs that use it`);
  return Buffer.from(text, 'base64url');
};

/** Returns undefined if the user has no state directory that is writable and private. */
const loadFromStateFolder = (): Buffer | undefined => {
  try {
    const folder = stateFolder();
    makePrivateFolder(folder);
    const uid = process.geteuid?.() ?? 0;
    const isOwn = uid === 0 || statSync(folder).uid === uid;
    return isOwn && isPrivateFolder(folder) ? loadFrom(folder) : undefined;
  } catch (error) {
    if (NO_HOME_CODES.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
};

const loadFromRuntimeFolder = (): Buffer => {
  const folder = locateRuntimeFolder();
  const problem = createRuntimeFolder(folder);
  if (problem !== undefined) throw new Error(problem);
  return loadFrom(folder);
};

/**
 * Returns this user's secret. A user without a writable home has it in the temporary directory.
 *
 * @throws `OperatorError` if it can be neither read nor created.
 */
export const loadUserSecret = (): Buffer => {
  try {
    return loadFromStateFolder() ?? loadFromRuntimeFolder();
  } catch (error) {
    if (error instanceof OperatorError) throw error;
    throw new OperatorError(
      `cannot store this user's secret (${messageOf(error)}); set XDG_STATE_HOME to a writable directory`,
    );
  }
};
