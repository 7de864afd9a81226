/** Finds the key of each node for `greenwave up`, which is given only one key file. */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import { keyFileOf } from '../../runtime/district/keys/administration/key-issuing.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { suggestLocalCommand } from '../../runtime/io/local-command.ts';
import { isHolderFile } from '../../runtime/keys/holders/holder-file.ts';
import { readAnyKeyFile } from '../../runtime/keys/key-file.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';

/**
 * Returns the directory of the boards' key files, or undefined if the nodes share a key or have none.
 * Throws an `OperatorError` if a file is missing.
 */
export const findBoardKeys = (
  district: District,
  { file, keyFile }: KeyOptions & Pick<Invocation, 'file'>,
): string | undefined => {
  if (keyFile === undefined || !isHolderFile(readAnyKeyFile(keyFile))) return undefined;
  const folder = dirname(keyFile);
  const files = district.intersections.flatMap(nodesOf).map((node) => keyFileOf(folder, node));
  const missing = files.filter((one) => !existsSync(one));
  if (missing.length === 0) return folder;
  const options = {
    '--all-boards': true,
    '--offline': true,
    '--out': folder,
    '--key-file': 'ADMINISTRATOR',
  } as const;
  throw new OperatorError(
    `each node needs a key of its own, but these files are missing: ${missing.join(', ')}. ` +
      `Create them with ${suggestLocalCommand({ name: 'key add', options }, { file })}`,
  );
};

export const selectNodeKey = (
  node: string,
  options: KeyOptions & { readonly boardKeys?: string | undefined },
): KeyOptions =>
  options.boardKeys === undefined ? options : { keyFile: keyFileOf(options.boardKeys, node) };
