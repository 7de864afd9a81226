/**
 * Generates the tables of docs/journal.md and of the replicated log commands, and defines the topic
 * order of all reference pages. Fields come from the schemas and descriptions from their doc
 * comments, so that each description is written only once.
 */

import { readFileSync } from 'node:fs';
import { concerns } from '../../machines/node.ts';
import { facts } from '../../protocol/cluster/event.ts';
import { commandTable } from '../../protocol/cluster/log-commands.ts';
import { journalTable, UNTOLD } from '../../protocol/journal/journal.ts';
import { installed } from '../../runtime/files/installation.ts';
import { fileOfMachine } from '../../simulation/test-generator/machine-file.ts';
import { type Field, fieldsOf, typeOf } from './schema-text.ts';

/** Package root, whether this file runs from source or from `dist/`. */
const ROOT = installed('./');

/**
 * Topics in the order in which the reference pages list them. A machine's topic is its directory in
 * `machines/`.
 */
const TOPICS = [
  'Node',
  'Membership',
  'Consensus',
  'Shared intersection',
  'Signal control',
  'Vehicle detection',
  'Orders',
  'Coordination',
];
/** Topics of the event prefixes that do not belong to a machine. */
const EFFECTS: Readonly<Record<string, string>> = {
  lamps: 'Signal control',
  sensors: 'Vehicle detection',
};

/** Returns the topic of a machine, or of an event type based on its prefix. */
const topicOf = (name: string): string => {
  const [owner = ''] = name.split('.');
  if (!Object.hasOwn(concerns, owner)) return EFFECTS[owner] ?? 'Node';
  const folder = fileOfMachine(owner).split('/').at(-2) ?? '';
  return `${folder[0]?.toUpperCase()}${folder.slice(1).replaceAll('-', ' ')}`;
};

/** Groups entries by topic. */
export const byTopic = <T extends readonly [string, unknown]>(
  entries: readonly T[],
): readonly (readonly [topic: string, entries: readonly T[]])[] => {
  const lost = entries.find(([name]) => !TOPICS.includes(topicOf(name)));
  if (lost)
    throw new Error(
      `cannot document ${lost[0]}: its topic "${topicOf(lost[0])}" is missing from TOPICS`,
    );
  return (
    TOPICS.map((topic) => [topic, entries.filter(([name]) => topicOf(name) === topic)] as const)
      // Omits empty topics, so that they get no heading.
      .filter(([, found]) => found.length > 0)
  );
};

/**
 * Returns a function that looks up the first paragraph of an entry's doc comment in the exported
 * object `name`.
 */
const meaningIn = (file: string, name: string): ((key: string) => string) => {
  const source = readFileSync(`${ROOT}${file}`, 'utf8');
  const text = source.slice(source.indexOf(`export const ${name} = {`));
  return (key) => {
    const place = text.search(new RegExp(`^  '?${key.replace('.', '\\.')}'?: `, 'm'));
    const comment = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\n$/.exec(text.slice(0, place))?.[1];
    if (place < 0 || !comment) throw new Error(`${key} in ${file} has no doc comment`);
    const [first = ''] = comment.replace(/^ *\* ?/gm, '').split(/\n\s*\n/);
    return first.replace(/\s+/g, ' ').trim();
  };
};

/** Formats a field's name, followed by its allowed values if it is an enumeration. */
const shortField = ({ name, isOptional, schema }: Field): string => {
  const values = schema.enum ? ` (${typeOf(schema)})` : '';
  return `\`${name}\`${isOptional ? '?' : ''}${values}`;
};

const COMMON = ['t', 'node', 'kind'];

export const journalKinds = (): string => {
  const meaningOf = meaningIn('protocol/journal/journal.ts', 'journalTable');
  return [
    '| Kind | Additional fields | Description |\n|---|---|---|',
    ...Object.entries(journalTable).map(([kind, schema]) => {
      const fields = fieldsOf(schema).filter(({ name }) => !COMMON.includes(name));
      return `| \`${kind}\` | ${fields.map(shortField).join(', ')} | ${meaningOf(kind)} |`;
    }),
  ].join('\n');
};

/** Generates the table of the journal fields that have a description in their schema. */
export const journalFields = (): string => {
  const kindsOf = new Map<string, string[]>();
  for (const [kind, schema] of Object.entries(journalTable)) {
    for (const { name, schema: field } of fieldsOf(schema)) {
      if (!field.description) continue;
      const row = `\`${name}\` | ${field.description}`;
      kindsOf.set(row, [...(kindsOf.get(row) ?? []), `\`${kind}\``]);
    }
  }
  const count = Object.keys(journalTable).length;
  return [
    '| Field | Description | Line kinds |\n|---|---|---|',
    ...[...kindsOf].map(
      ([row, kinds]) => `| ${row} | ${kinds.length === count ? 'all' : kinds.join(', ')} |`,
    ),
  ].join('\n');
};

export const factTables = (): string => {
  const meaningOf = meaningIn('protocol/cluster/event.ts', 'facts');
  const told = Object.entries(facts).filter(([type]) => !UNTOLD.has(type));
  return byTopic(told)
    .map(([topic, entries]) =>
      [
        `### ${topic}\n`,
        '| Type | Fields | Description |\n|---|---|---|',
        ...entries.map(
          ([type, schema]) =>
            `| \`${type}\` | ${fieldsOf(schema).map(shortField).join(', ')} | ${meaningOf(type)} |`,
        ),
      ].join('\n'),
    )
    .join('\n\n');
};

/** Generates the table of replicated log commands, with field types if `includeTypes` is true. */
const logCommands = (isFull: boolean): string => {
  const meaningOf = meaningIn('protocol/cluster/log-commands.ts', 'commandTable');
  const fullField = ({ name, isOptional, schema }: Field): string =>
    `\`${name}\`${isOptional ? '?' : ''}: ${typeOf(schema, name)}`;
  return [
    '| Kind | Fields | Description |\n|---|---|---|',
    ...Object.entries(commandTable).map(([kind, schema]) => {
      const fields = fieldsOf(schema).map(isFull ? fullField : shortField);
      return `| \`${kind}\` | ${fields.join(isFull ? '; ' : ', ')} | ${meaningOf(kind)} |`;
    }),
  ].join('\n');
};
export const commandTables = (): string => logCommands(true);
export const journalCommands = (): string => logCommands(false);
