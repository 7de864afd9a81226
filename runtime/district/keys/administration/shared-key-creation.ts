/**
 * Creates a district's key files: the node key file, the operator key file, and operator key files
 * with limited permissions.
 */

import { existsSync, rmSync } from 'node:fs';
import { join, parse } from 'node:path';
import { AUDIT_CHARS_MAX, MAIN_KEY_NAME, toAuditName } from '../../../../protocol/cluster/audit.ts';
import {
  LIMITED_INTERSECTIONS_MAX,
  type LimitedCommand,
  type OperatorLimits,
} from '../../../../protocol/cluster/operator-limits.ts';
import { OperatorError } from '../../../files/operator-error.ts';
import { newKeyPair } from '../../../keys/holders/key-pair.ts';
import { createKeyFile, keyFileExistsError, readKeyFile } from '../../../keys/key-file.ts';
import { buildLimitedKeyFile, newDistrictKey } from '../../../keys/shared/shared-key-file.ts';

export interface CreatedKeys {
  readonly files: readonly string[];
  readonly key: string;
}

/** Creates the node key file and, if `withOperator` is true, the operator key file. */
export const createKeys = (file: string, withOperator: boolean): CreatedKeys => {
  const district = [newDistrictKey('seal')];
  const key = district[0]?.id ?? '';
  if (!withOperator) {
    createKeyFile(file, { about: 'Key file for nodes and operators.', district });
    return { files: [file], key };
  }
  const { public: publicKey, private: privateKey } = newKeyPair();
  const operatorFile = operatorFileOf(file);
  for (const path of [file, operatorFile]) {
    if (existsSync(path)) throw keyFileExistsError(path);
  }
  createKeyFile(operatorFile, {
    about: 'Operator key file. Nodes do not need it.',
    district,
    operator: { public: publicKey, private: privateKey },
  });
  try {
    createKeyFile(file, { about: 'Node key file.', district, operator: { public: publicKey } });
  } catch (error) {
    // Half of the pair would block the next attempt.
    rmSync(operatorFile);
    throw error;
  }
  return { files: [file, operatorFile], key };
};

/** Derives the path of the operator key file: `town.key` becomes `town.operator.key`. */
export const operatorFileOf = (file: string): string => {
  const { dir, name, ext } = parse(file);
  return join(dir, `${name}.operator${ext}`);
};

/**
 * Creates a key file that is limited to the given commands and intersections. An empty
 * `intersections` list allows all intersections. The key's name defaults to that of its file.
 */
export const createLimitedKey = (
  operatorKeyFile: string,
  file: string,
  {
    commands,
    intersections,
    name = parse(file).name,
  }: { commands: LimitedCommand[]; intersections: string[]; name?: string | undefined },
): OperatorLimits => {
  if (intersections.length > LIMITED_INTERSECTIONS_MAX) {
    const limitText = `a key can be limited to at most ${LIMITED_INTERSECTIONS_MAX} intersections`;
    throw new OperatorError(`${limitText}: create several keys, or one key for all intersections`);
  }
  if (name === MAIN_KEY_NAME || name.trim() === '' || name !== toAuditName(name)) {
    throw new OperatorError(
      `a key needs a name of 1 to ${AUDIT_CHARS_MAX} printable characters other than "${MAIN_KEY_NAME}": ` +
        'choose one with --name',
    );
  }
  const limits = { commands, ...(intersections.length > 0 && { intersections }) };
  createKeyFile(file, buildLimitedKeyFile(readKeyFile(operatorKeyFile), limits, name));
  return limits;
};
