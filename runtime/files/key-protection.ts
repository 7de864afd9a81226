/** Keeps every output from replacing a key, even with `--force`, because a key cannot be created again. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { ignoreErrors } from '../../protocol/ignore-errors.ts';
import { indicatesKeyFile, listTopLevelKeys } from '../../protocol/json-keys.ts';
import { OperatorError } from './operator-error.ts';

const HEAD_BYTES = 65_536;
const PEM_KEY = /^-----BEGIN [A-Z ]*PRIVATE KEY-----/m;

/** Returns the start of a regular file. Reading a pipe or a device could block. */
export const readHead = (file: string): string | undefined => {
  if (!statSync(file).isFile()) return undefined;
  const fd = openSync(file, 'r');
  try {
    const head = Buffer.alloc(HEAD_BYTES);
    return head.toString('utf8', 0, readSync(fd, head, 0, HEAD_BYTES, 0)).trimStart();
  } finally {
    closeSync(fd);
  }
};

/** Throws an `OperatorError` if the path leads to a key file or to a private TLS key. */
export const assertNoKey = (file: string): void => {
  // A file that is missing or unreadable is left to the write.
  const head = ignoreErrors(() => readHead(file)) ?? '';
  const isJson = /^(\{|\/[/*])/.test(head);
  if (isJson ? indicatesKeyFile(listTopLevelKeys(head)) : PEM_KEY.test(head))
    throw new OperatorError(`${file} is a key, which no output replaces; choose another path`);
};
