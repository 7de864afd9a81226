/**
 * The tables of docs/journal.md and of the log's commands, and the order by topic that all reference
 * pages share. Fields come from the schemas, meanings from the doc comments above them, so that a
 * meaning is written once.
 */

import { readFileSync } from 'node:fs';
import { concerns } from '../../machines/node.ts';
import { facts } from '../../protocol/cluster/event.ts';
import { commandTable } from '../../protocol/cluster/log-commands.ts';
import { journalTable, UNTOLD } from '../../protocol/journal/journal.ts';
import { installed } from '../../runtime/files/installation.ts';
import { fileOfMachine } from '../../simulation/test-generator/machine-file.ts';
import { type Field, fieldsOf, typeOf } from './schema-text.ts';

/** From `bench/` and from `dist/tools/bench/` alike. */
const ROOT = installed('./');

/** Topics in the order of the pages. A machine's topic is its folder in `machines/`. */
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
/** Owners of events that are no machines. */
const EFFECTS: Readonly<Record<string, string>> = {
  lamps: 'Signal control',
  sensors: 'Vehicle detection',
};

/** The topic of a machine, or of an event by its owner. */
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
  if (lost) throw new Error(`no page would name ${lost[0]}: ${topicOf(lost[0])} is no topic`);
  return (
    TOPICS.map((topic) => [topic, entries.filter(([name]) => topicOf(name) === topic)] as const)
      // A topic that has nothing gets no heading.
      .filter(([, found]) => found.length > 0)
  );
};

/** The first paragraph of the doc comment above an entry of the table `name`. */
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

/** A field in a list: its name, and its values where these are few words. */
const shortField = ({ name, isOptional, schema }: Field): string => {
  const values = schema.enum ? ` (${typeOf(schema)})` : '';
  return `\`${name}\`${isOptional ? '?' : ''}${values}`;
};

const COMMON = ['t', 'node', 'kind'];

export const journalKinds = (): string => {
  const meaningOf = meaningIn('protocol/journal/journal.ts', 'journalTable');
  return [
    '| kind | further fields | meaning |\n|---|---|---|',
    ...Object.entries(journalTable).map(([kind, schema]) => {
      const fields = fieldsOf(schema).filter(({ name }) => !COMMON.includes(name));
      return `| \`${kind}\` | ${fields.map(shortField).join(', ')} | ${meaningOf(kind)} |`;
    }),
  ].join('\n');
};

/** The fields of journal lines whose schema describes them. */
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
    '| field | meaning | in |\n|---|---|---|',
    ...[...kindsOf].map(
      ([row, kinds]) => `| ${row} | ${kinds.length === count ? 'every line' : kinds.join(', ')} |`,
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
        '| type | fields | meaning |\n|---|---|---|',
        ...entries.map(
          ([type, schema]) =>
            `| \`${type}\` | ${fieldsOf(schema).map(shortField).join(', ')} | ${meaningOf(type)} |`,
        ),
      ].join('\n'),
    )
    .join('\n\n');
};

/** `isFull`: with the type of each field. */
const logCommands = (isFull: boolean): string => {
  const meaningOf = meaningIn('protocol/cluster/log-commands.ts', 'commandTable');
  const fullField = ({ name, isOptional, schema }: Field): string =>
    `\`${name}\`${isOptional ? '?' : ''}: ${typeOf(schema, name)}`;
  return [
    '| kind | fields | meaning |\n|---|---|---|',
    ...Object.entries(commandTable).map(([kind, schema]) => {
      const fields = fieldsOf(schema).map(isFull ? fullField : shortField);
      return `| \`${kind}\` | ${fields.join(isFull ? '; ' : ', ')} | ${meaningOf(kind)} |`;
    }),
  ].join('\n');
};
export const commandTables = (): string => logCommands(true);
export const journalCommands = (): string => logCommands(false);
