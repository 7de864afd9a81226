/**
 * Rotates a district's shared key in three steps (accept, sign, remove), so that the district
 * keeps running. Also repairs key files that missed a step.
 */

import { OperatorError } from '../files/operator-error.ts';
import { operatorFileOf } from './key-creation.ts';
import {
  type DistrictKey,
  type KeyFile,
  newDistrictKey,
  readKeyFile,
  replaceKeyFiles,
} from './key-file.ts';

export interface RotationResult {
  readonly step: 1 | 2 | 3;
  readonly files: readonly string[];
  readonly seals: string;
  readonly accepts: readonly string[];
}

/** Does the next step of a rotation in all files. If one cannot be read, none is changed. */
export const rotate = (files: readonly string[]): RotationResult => {
  const contents = files.map((file) => ({ file, content: readKeyFile(file) }));
  const [first] = contents;
  if (!first) throw new OperatorError('no key file was named');
  for (const { file, content } of contents) {
    if (keysText(content) === keysText(first.content)) continue;
    throw new OperatorError(
      `${file} and ${first.file} hold other keys${hasSameOperators(content, first.content) ? remedyOf(first, file) : ', of two districts'}`,
    );
  }
  assertComplete(contents);
  const { step, district } = nextOf(first.content);
  replaceKeyFiles(
    contents.map(({ file, content }) => ({ file, content: { ...content, district } })),
  );
  const of = (use: DistrictKey['use']) =>
    district.filter((key) => key.use === use).map(({ id }) => id);
  return { step, files, seals: of('seal')[0] ?? '', accepts: of('accept') };
};

/**
 * Copies the district's keys of `newest` into the other files. What operators sign with never
 * changes in a rotation, so that their file is complete again.
 */
export const repair = (newest: string, files: readonly string[]): void => {
  const right = readKeyFile(newest);
  const contents = files.map((file) => ({ file, content: readKeyFile(file) }));
  const foreign = contents.find(({ content }) => !hasSameOperators(content, right));
  if (foreign) {
    throw new OperatorError(
      `${foreign.file} has another operator’s key than ${newest}: it belongs to another district`,
    );
  }
  const { district } = right;
  replaceKeyFiles(
    contents.map(({ file, content }) => ({ file, content: { ...content, district } })),
  );
};

/** It is mostly the operators' file that missed a step, because nodes would have left the district. */
const remedyOf = (first: { file: string; content: KeyFile }, other: string): string => {
  const order = isOperators(first.content) ? [other, first.file] : [first.file, other];
  return `: one of them missed a step. Name the one that the nodes use first: greenwave key repair ${order.join(' ')}`;
};

/** Whether it is the operators' own file. One with limits does not keep them from being locked out. */
const isOperators = ({ operator }: KeyFile): boolean =>
  operator?.private !== undefined && operator.grant === undefined;

const hasSameOperators = (some: KeyFile, other: KeyFile): boolean =>
  some.operator?.public === other.operator?.public;

/**
 * Throws when the operators' file is missing. It would no longer match the district's keys, and
 * operators would be locked out.
 */
const assertComplete = (contents: readonly { file: string; content: KeyFile }[]): void => {
  const operators = contents.filter(({ content }) => isOperators(content));
  const [first] = contents;
  if (!first?.content.operator || operators.length > 0) return;
  const missing = operatorFileOf(first.file);
  const all = [...contents.map(({ file }) => file), missing].join(' ');
  throw new OperatorError(
    `the key file of the operators (${missing}) belongs to the same district and was not named. ` +
      `Rotate all together, or operators are locked out: greenwave key rotate ${all}`,
  );
};

const keysText = ({ district }: KeyFile): string =>
  JSON.stringify(district.map(({ id, use, secret }) => [id, use, secret]));

/** A new key stands after the one that signs until it signs itself, and before it afterwards. */
const nextOf = ({ district }: KeyFile): { step: 1 | 2 | 3; district: DistrictKey[] } => {
  const [former, latter] = district as [DistrictKey, DistrictKey?];
  if (!latter) return { step: 1, district: [former, newDistrictKey('accept')] };
  if (latter.use === 'seal') return { step: 3, district: [latter] };
  return {
    step: 2,
    district: [
      { ...former, use: 'accept' },
      { ...latter, use: 'seal' },
    ],
  };
};
