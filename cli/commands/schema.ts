/**
 * `greenwave schema`: writes the JSON Schemas of all external formats, for editors and for programs
 * in other languages.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as lampLine from '../../protocol/cabinet/lamp-driver-lines.ts';
import { headerSchema } from '../../protocol/cluster/codec.ts';
import { type MessageType, messages } from '../../protocol/cluster/event.ts';
import { messageTable } from '../../protocol/cluster/message-table.ts';
import { districtSchema } from '../../protocol/district/district.ts';
import { planSchema } from '../../protocol/district/plan.ts';
import { journalSchema } from '../../protocol/journal/journal.ts';
import { Type } from '../../protocol/schema.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { makeFolder } from '../../runtime/files/system-errors.ts';
import { DocumentedCommand } from '../options/documented-command.ts';

const descriptionOf = (type: MessageType, scope: string): string => {
  const { from, to, when } = messageTable[type];
  return `Scope: ${scope}. From ${from} to ${to}. ${when}`;
};

const messageSchema = Type.Union(
  Object.entries(messages).map(([type, { payload, scope }]) =>
    Type.Object(
      { ...headerSchema.properties, type: Type.Literal(type), payload },
      { title: type, description: descriptionOf(type as MessageType, scope) },
    ),
  ),
  { title: 'Greenwave message' },
);

/** File name and text of every published schema. */
export const schemaFiles = (): Map<string, string> => {
  const schemas: Record<string, object> = {
    district: districtSchema,
    plan: planSchema,
    message: messageSchema,
    journal: journalSchema,
    'lamp-line': Type.Union([lampLine.fromNodeSchema, lampLine.fromDriverSchema], {
      title: 'Line between a node and a lamp driver',
    }),
  };
  const dialect = { $schema: 'https://json-schema.org/draft/2020-12/schema' };
  return new Map(
    Object.entries(schemas).map(([name, schema]) => [
      `${name}.json`,
      `${JSON.stringify({ ...dialect, ...schema }, null, 2)}\n`,
    ]),
  );
};

export const schemaCommand: DocumentedCommand = new DocumentedCommand('schema')
  .option('-o, --output <dir>', 'folder to write to', 'protocol/schema')
  .option('--check', 'write nothing; fail if a file there is out of date')
  .document({
    examples: [{ does: 'Write them to a folder', run: 'greenwave schema -o schema' }],
    exits: {
      0: 'written, or up to date',
      2: 'the folder cannot be written, or with --check a file is out of date',
    },
  })
  .action(({ output, check }: { output: string; check?: true }) => {
    const stale: string[] = [];
    if (!check) makeFolder(output);
    for (const [name, text] of schemaFiles()) {
      const file = join(output, name);
      if (!check) writeFileSync(file, text);
      else if (readOr(file) !== text) stale.push(file);
    }
    if (stale.length > 0) {
      throw new OperatorError(`not up to date: ${stale.join(', ')}; run npm run schema`);
    }
  });

const readOr = (file: string): string => {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
};
