/** Creates a district's key files: for nodes, for operators, and with limited permissions. */

import { existsSync } from 'node:fs';
import { join, parse } from 'node:path';
import {
  LIMITED_INTERSECTIONS_MAX,
  type LimitedCommand,
  type OperatorLimits,
} from '../../protocol/cluster/operator-limits.ts';
import { OperatorError } from '../files/operator-error.ts';
import {
  createKeyFile,
  limitedKeyFile,
  newDistrictKey,
  newOperatorKey,
  readKeyFile,
  takenError,
} from './key-file.ts';

export interface CreatedKeys {
  readonly files: readonly string[];
  readonly key: string;
}

/** Creates the key file of the nodes and, with `withOperator`, that of the operators. */
export const makeKeys = (file: string, withOperator: boolean): CreatedKeys => {
  const district = [newDistrictKey('seal')];
  const key = district[0]?.id ?? '';
  if (!withOperator) {
    createKeyFile(file, { about: 'Of nodes, and of whoever may command.', district });
    return { files: [file], key };
  }
  const { public: verifies, private: signs } = newOperatorKey();
  const operatorFile = operatorFileOf(file);
  for (const one of [file, operatorFile]) {
    if (existsSync(one)) throw takenError(one);
  }
  createKeyFile(operatorFile, {
    about: 'Of operators; no node needs it.',
    district,
    operator: { public: verifies, private: signs },
  });
  createKeyFile(file, { about: 'Of nodes.', district, operator: { public: verifies } });
  return { files: [file, operatorFile], key };
};

/** `town.key` gives `town.operator.key`. */
export const operatorFileOf = (file: string): string => {
  const { dir, name, ext } = parse(file);
  return join(dir, `${name}.operator${ext}`);
};

/** Creates the file. No intersections mean all. */
export const makeLimitedKey = (
  operators: string,
  file: string,
  { commands, intersections }: { commands: LimitedCommand[]; intersections: string[] },
): OperatorLimits => {
  if (intersections.length > LIMITED_INTERSECTIONS_MAX) {
    const most = `at most ${LIMITED_INTERSECTIONS_MAX} intersections can be named`;
    throw new OperatorError(`${most}: make several keys, or one for all`);
  }
  const limits = { commands, ...(intersections.length > 0 && { intersections }) };
  createKeyFile(file, limitedKeyFile(readKeyFile(operators), limits));
  return limits;
};
