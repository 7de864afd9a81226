/**
 * Replaces a file for `output-file.ts`, which decides whether it may. The text goes to a draft that
 * is then renamed, so a failed write leaves the earlier file, or none.
 */
import { randomUUID } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  fchmodSync,
  lstatSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { changeOwner } from '../../platform/file-owner.ts';

/** The contents of a file, or a function that returns them in chunks. It may be called repeatedly. */
export type Contents = string | Uint8Array | (() => Iterable<string | Uint8Array>);

export const listChunks = (contents: Contents): Iterable<string | Uint8Array> =>
  typeof contents === 'function' ? contents() : [contents];

/** These name an open descriptor, even if it leads to a regular file. */
const DESCRIPTOR_PATH = /^\/(dev\/(std|fd\/)|proc\/)/;
/** The errors for a writable file in a directory that is not, and for a file that is a mount point. */
const IRREPLACEABLE_CODES = ['EACCES', 'EPERM', 'EROFS', 'EBUSY'];
/** Until a draft has the earlier file's group and mode, nobody else may open it. */
const PRIVATE_MODE = 0o600;
/** The id with which chown(2) leaves the owner or the group as it is. */
const UNCHANGED = -1;

/**
 * Keeps the mode and the symbolic links of an earlier file, and its owner and group as far as the
 * user may set them.
 */
export const replaceContents = (file: string, contents: Contents): void => {
  if (!tryReplace(file, contents)) writeAndClose(openSync(file, 'w'), contents);
};

/** Returns false for what can only be written in place, such as a pipe or a dangling link. */
const tryReplace = (file: string, contents: Contents): boolean => {
  const earlier = statSync(file, { throwIfNoEntry: false });
  if (earlier?.isFile() === false || DESCRIPTOR_PATH.test(resolve(file))) return false;
  if (earlier) accessSync(file, constants.W_OK);
  else if (lstatSync(file, { throwIfNoEntry: false })) return false;
  const target = earlier ? realpathSync(file) : file;
  const draft = join(dirname(target), `.greenwave-${randomUUID()}.draft`);
  let isCreated = false;
  try {
    const fd = openSync(draft, 'wx', earlier && PRIVATE_MODE);
    isCreated = true;
    writeAndClose(fd, contents, () => {
      if (!earlier) return;
      // A user who may not give the file away may still set its group.
      changeOwner(fd, { uid: UNCHANGED, gid: earlier.gid });
      changeOwner(fd, { uid: earlier.uid, gid: UNCHANGED });
      fchmodSync(fd, earlier.mode & 0o777);
    });
    renameSync(draft, target);
    return true;
  } catch (error) {
    if (isCreated) rmSync(draft, { force: true });
    const { code = '' } = error as NodeJS.ErrnoException;
    if (earlier && IRREPLACEABLE_CODES.includes(code)) return false;
    throw error;
  }
};

const writeAndClose = (fd: number, contents: Contents, prepare = () => {}): void => {
  try {
    prepare();
    for (const chunk of listChunks(contents)) writeFileSync(fd, chunk);
  } finally {
    closeSync(fd);
  }
};
