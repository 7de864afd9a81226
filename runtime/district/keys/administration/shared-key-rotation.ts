/**
 * Rotates a district's shared key without downtime, in three steps: accept the new key, sign with
 * it, and remove the old key. Also repairs key files that missed a step.
 */

import { OperatorError } from '../../../files/operator-error.ts';
import { formatLocalCommand } from '../../../io/local-command.ts';
import { readKeyFile, replaceKeyFiles } from '../../../keys/key-file.ts';
import {
  assertNotRevoked,
  type DistrictKey,
  type KeyFile,
  newDistrictKey,
  newestGenerationOf,
  oldestGenerationOf,
  renewKeyFile,
} from '../../../keys/shared/shared-key-file.ts';
import { operatorFileOf } from './shared-key-creation.ts';

export interface RotationResult {
  readonly step: 1 | 2 | 3;
  readonly files: readonly string[];
  readonly seals: string;
  readonly accepts: readonly string[];
}

/**
 * Performs the next rotation step in all key files. If any file cannot be read, none is changed.
 */
export const rotateKeys = (files: readonly string[]): RotationResult => {
  const contents = files.map((file) => ({ file, content: readKeyFile(file) }));
  const [first] = contents;
  if (!first) throw new OperatorError('no key file was specified');
  for (const { file, content } of contents) {
    if (serialiseKeys(content) === serialiseKeys(first.content)) continue;
    throw new OperatorError(
      `${file} and ${first.file} contain different keys${hasSameOperators(content, first.content) ? formatRepairAdvice(first, file) : ' and belong to different districts'}`,
    );
  }
  assertComplete(contents);
  const { step, district } = computeNextStep(first.content);
  const signer = contents.map(({ content }) => content).find(isOperatorKeyFile);
  replaceKeyFiles(
    contents.map(({ file, content }) => ({
      file,
      content: renewKeyFile({ ...content, district }, signer),
    })),
  );
  const idsByUse = (use: DistrictKey['use']) =>
    district.filter((key) => key.use === use).map(({ id }) => id);
  return { step, files, seals: idsByUse('seal')[0] ?? '', accepts: idsByUse('accept') };
};

/**
 * Copies the district keys from the file `newest` into the other key files. A rotation never
 * changes the operator key pair, so this is enough to repair an operator key file. A repair never
 * undoes a revocation: it renews no certificate, and takes no file back to a removed secret.
 */
export const repairKeys = (newest: string, files: readonly string[]): void => {
  const reference = readKeyFile(newest);
  const contents = files.map((file) => ({ file, content: readKeyFile(file) }));
  const mismatched = contents.find(({ content }) => !hasSameOperators(content, reference));
  if (mismatched) {
    throw new OperatorError(
      `${mismatched.file} has a different operator key from ${newest}: it belongs to another district`,
    );
  }
  const { district } = reference;
  for (const { file, content } of contents) {
    assertNotRevoked(file, { ...content, district });
    if (oldestGenerationOf(content) <= oldestGenerationOf(reference)) continue;
    throw new OperatorError(
      `${newest} is older than ${file}: list the file that the nodes use first`,
    );
  }
  replaceKeyFiles(
    contents.map(({ file, content }) => ({ file, content: { ...content, district } })),
  );
};

/**
 * Formats a hint to run `greenwave key repair`. The hint assumes that the operator key file is the
 * outdated one, because nodes with an outdated key file would have lost contact with their peers.
 */
const formatRepairAdvice = (first: { file: string; content: KeyFile }, other: string): string => {
  const order = isOperatorKeyFile(first.content) ? [other, first.file] : [first.file, other];
  return (
    ': one of them missed a rotation step. List the file that the nodes use first: ' +
    formatLocalCommand({ name: 'key repair', operands: order })
  );
};

/**
 * Returns true if the file holds the unrestricted operator key. A key with limited permissions does
 * not count, because a rotation that includes only that key would still lock operators out.
 */
const isOperatorKeyFile = ({ operator }: KeyFile): boolean =>
  operator?.private !== undefined && operator.grant === undefined;

const hasSameOperators = (some: KeyFile, other: KeyFile): boolean =>
  some.operator?.public === other.operator?.public;

/**
 * Throws if the operator key file is not among the files to rotate. It would no longer match the
 * district keys, and operators would be locked out.
 */
const assertComplete = (contents: readonly { file: string; content: KeyFile }[]): void => {
  const operators = contents.filter(({ content }) => isOperatorKeyFile(content));
  const [first] = contents;
  if (!first?.content.operator || operators.length > 0) return;
  const missing = operatorFileOf(first.file);
  const all = [...contents.map(({ file }) => file), missing];
  throw new OperatorError(
    `the operator key file (${missing}) belongs to the same district but was not specified. ` +
      `Rotate all files together, or operators will be locked out: ${formatLocalCommand({ name: 'key rotate', operands: all })}`,
  );
};

const serialiseKeys = ({ district }: KeyFile): string =>
  JSON.stringify(district.map(({ id, use, secret, generation }) => [id, use, secret, generation]));

/**
 * Computes the next step of a key rotation. The new key is always listed last in the key file, so
 * the current step can be derived from the position of the signing key in that list.
 */
const computeNextStep = ({ district }: KeyFile): { step: 1 | 2 | 3; district: DistrictKey[] } => {
  const [oldKey, newKey] = district as [DistrictKey, DistrictKey?];
  if (!newKey) {
    const generation = newestGenerationOf({ district }) + 1;
    return { step: 1, district: [oldKey, { ...newDistrictKey('accept'), generation }] };
  }
  if (newKey.use === 'seal') return { step: 3, district: [newKey] };
  return {
    step: 2,
    district: [
      { ...oldKey, use: 'accept' },
      { ...newKey, use: 'seal' },
    ],
  };
};
