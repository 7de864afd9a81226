/**
 * `greenwave key`: makes the keys of a district, and rotates them in three steps while it runs.
 */

import { existsSync } from 'node:fs';
import { join, parse } from 'node:path';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import {
  createKeyFile,
  type DistrictKey,
  type KeyFile,
  newDistrictKey,
  newOperatorKey,
  readKeyFile,
  replaceKeyFiles,
  takenError,
} from '../../runtime/keys/key-file.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { limitCommand } from './limited-key.ts';

interface CreatedKeys {
  readonly files: readonly string[];
  readonly key: string;
}

export const keyCommand: DocumentedCommand = new DocumentedCommand('key')
  .enablePositionalOptions()
  .argument('<file>', 'key file to make')
  .option('--no-operator', 'make no key for operators: whoever has the key file may command')
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'FILE is for nodes, and for people who only watch. It holds the secret of the district, and what verifies operators. The file with .operator before its ending is for operators: it also holds what they sign with. Copy the first to each host in a safe way (scp), and the second to no node. Both have mode 600, and are refused when others may read them.',
      '`greenwave key rotate` replaces the secret while the district runs, in three steps. After each, copy all files to all hosts and wait until every node reports that it has taken them (within seconds). Step 1 adds a new key, which is accepted beside the old one. Step 2 signs with the new key and still accepts the old one. Step 3 removes the old one.',
      '`greenwave key limit` makes a key for a gateway or a colleague who may order some things only. Nodes know it at once, and refuse whatever it may not. To take it back, rotate the keys without its file.',
      'A file that missed a step no longer fits, and its owner is locked out. `greenwave key repair` gives it the keys of the file that the nodes use.',
    ],
    examples: [
      {
        does: 'Make town.key and town.operator.key',
        run: 'greenwave key town.key',
        prints: `Key 1f0c2a9b is made.
  town.key  for nodes (--key-file)
  town.operator.key  for operators: plan, order, contract, preempt, priority, clear, recover`,
      },
      {
        does: 'Do the next step of a rotation',
        run: 'greenwave key rotate town.key town.operator.key',
      },
      {
        does: 'Make a key that may only choose plans and give orders, at a3',
        run: 'greenwave key limit town.operator.key rsmp.key --commands order,plan --intersection a3',
        prints: 'rsmp.key is made, for order, plan at a3. Name it too when you rotate keys.',
      },
      {
        does: 'Let operators in again whose file missed a step',
        run: 'greenwave key repair town.key town.operator.key',
        prints: 'town.operator.key has the keys of town.key.',
      },
    ],
    exits: { 0: 'made, or the step is done' },
  })
  .action((file: string, { operator, json }: { operator: boolean; json?: true }) => {
    const made = makeKeys(file, operator);
    process.stdout.write(`${json ? JSON.stringify(made) : madeText(made)}\n`);
  });

keyCommand
  .command('rotate')
  .description('Do the next step of a rotation in all these files alike')
  .argument('<files...>', 'key files of one district: of nodes and of operators')
  .option('--json', 'print one JSON object')
  .action((files: string[], { json }: { json?: true }) => {
    const done = rotate(files);
    process.stdout.write(`${json ? JSON.stringify(done) : rotatedText(done)}\n`);
  });

keyCommand
  .command('repair')
  .description('Give files that missed a step of a rotation the keys of one that did not')
  .argument('<newest>', 'key file that the nodes use')
  .argument('<files...>', 'key files of the same district that do not fit any more')
  .action((newest: string, files: string[]) => {
    repair(newest, files);
    for (const file of files) process.stdout.write(`${file} has the keys of ${newest}.\n`);
  });

keyCommand.addCommand(limitCommand);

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
const operatorFileOf = (file: string): string => {
  const { dir, name, ext } = parse(file);
  return join(dir, `${name}.operator${ext}`);
};

interface RotationResult {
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

const madeText = ({ files: [file = '', operator], key }: CreatedKeys): string =>
  [
    `Key ${key} is made.`,
    `  ${file}  for nodes (--key-file)`,
    operator === undefined
      ? '  Operators have no key of their own: whoever has this file may command.'
      : `  ${operator}  for operators: plan, order, contract, preempt, priority, clear, recover`,
  ].join('\n');

const rotatedText = ({ step, files, seals, accepts }: RotationResult): string => {
  const give = `Give ${files.join(' and ')} to all hosts that have them`;
  switch (step) {
    case 1:
      return `Step 1 of 3: ${accepts[0]} is accepted, ${seals} still seals. ${give}, wait until all nodes say so, then rotate again.`;
    case 2:
      return `Step 2 of 3: ${seals} seals, ${accepts[0]} is still accepted. ${give}, wait until all nodes say so, then rotate again.`;
    case 3:
      return `Step 3 of 3: ${seals} alone is left. ${give}; who still has the former key is shut out.`;
  }
};
