/**
 * Generates the tables of docs/reference/journal.md and of the replicated log commands, and defines
 * the topic order of all reference pages. Fields come from the schemas and descriptions from their
 * doc comments, so that each description is written only once.
 */

import { readFileSync } from 'node:fs';
import { nodeMachines } from '../../machines/node.ts';
import { type CommandSchemas, clusterCommands } from '../../protocol/cluster/log-commands.ts';
import { memberCommands } from '../../protocol/cluster/member-commands.ts';
import { facts, UNJOURNALED_FACTS } from '../../protocol/district/events/local-events.ts';
import { journalTable } from '../../protocol/district/journal/journal.ts';
import { commandTable } from '../../protocol/district/log/log-commands.ts';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { findChartFile } from '../../xstate-tools/test-generator/command/machine-file.ts';
import { type Field, fieldsOf, formatShortType, formatType } from './schema-text.ts';

const ROOT = resolvePackagePath('./');

/**
 * A machine's topic is its directory in `machines/`. The reference pages begin with these topics,
 * by which a node joins a cluster. The others follow in the order of their first entry.
 */
const FIRST_TOPICS = ['Node', 'Membership', 'Keys', 'Merge', 'Description', 'Consensus'];
/**
 * Maps event type prefixes to documentation topics, for the prefixes that are not machine names.
 */
const EFFECT_TOPICS: Readonly<Record<string, string>> = {
  lamps: 'Signal control',
  sensors: 'Vehicle detection',
};

/**
 * Returns the documentation topic of a machine or an event type. An event type's topic is
 * determined by its prefix.
 */
const topicOf = (name: string): string => {
  const [owner = ''] = name.split('.');
  if (!Object.hasOwn(nodeMachines, owner) && owner !== 'peer')
    return EFFECT_TOPICS[owner] ?? 'Node';
  const folder = findChartFile(owner).split('/').at(-2) ?? '';
  return `${folder[0]?.toUpperCase()}${folder.slice(1).replaceAll('-', ' ')}`;
};

/** Groups machines or event types by documentation topic. */
export const groupByTopic = <T extends readonly [string, unknown]>(
  entries: readonly T[],
): readonly (readonly [topic: string, entries: readonly T[]])[] => {
  const byTopic = new Map<string, T[]>(FIRST_TOPICS.map((topic) => [topic, []]));
  for (const entry of entries) byTopic.getOrInsert(topicOf(entry[0]), []).push(entry);
  return [...byTopic].filter(([, found]) => found.length > 0);
};

/**
 * Returns a function that looks up the doc comment of a property of the exported object `name`. The
 * function returns the comment's first paragraph.
 */
const createDescriptionLookup = (
  files: readonly string[],
  name: string,
): ((key: string) => string) => {
  const text = files
    .map((file) => readFileSync(`${ROOT}${file}`, 'utf8'))
    .map((source) => source.slice(source.indexOf(`export const ${name} = {`)))
    .join('');
  return (key) => {
    const offset = text.search(new RegExp(`^  '?${key.replace('.', '\\.')}'?: `, 'm'));
    const comment = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\n$/.exec(text.slice(0, offset))?.[1];
    if (offset < 0 || !comment)
      throw new OperatorError(`${key} in ${name} has no doc comment; add one for the manual`);
    const [first = ''] = comment.replace(/^ *\* ?/gm, '').split(/\n\s*\n/);
    return first.replace(/\s+/g, ' ').trim();
  };
};

/** Formats a field's name, followed by its allowed values if it is an enumeration. */
const formatShortField = ({ name, isOptional, schema }: Field): string => {
  const values = schema.enum ? ` (${formatType(schema)})` : '';
  return `\`${name}\`${isOptional ? '?' : ''}${values}`;
};

const COMMON_FIELDS = ['t', 'node', 'kind'];

export const journalKinds = (): string => {
  const descriptionOf = createDescriptionLookup(
    ['protocol/district/journal/journal.ts'],
    'journalTable',
  );
  return [
    '| Kind | Additional fields | Description |\n|---|---|---|',
    ...Object.entries(journalTable).map(([kind, schema]) => {
      const fields = fieldsOf(schema).filter(({ name }) => !COMMON_FIELDS.includes(name));
      return `| \`${kind}\` | ${fields.map(formatShortField).join(', ')} | ${descriptionOf(kind)} |`;
    }),
  ].join('\n');
};

/** Generates the table of the journal fields that have a description in their schema. */
export const journalFields = (): string => {
  const kindsByRow = new Map<string, string[]>();
  for (const [kind, schema] of Object.entries(journalTable)) {
    for (const { name, schema: field } of fieldsOf(schema)) {
      if (!field.description) continue;
      const row = `\`${name}\` | ${field.description}`;
      kindsByRow.getOrInsert(row, []).push(`\`${kind}\``);
    }
  }
  const count = Object.keys(journalTable).length;
  return [
    '| Field | Description | Line kinds |\n|---|---|---|',
    ...[...kindsByRow].map(
      ([row, kinds]) => `| ${row} | ${kinds.length === count ? 'all' : kinds.join(', ')} |`,
    ),
  ].join('\n');
};

export const factTables = (): string => {
  const descriptionOf = createDescriptionLookup(
    ['protocol/cluster/local-events.ts', 'protocol/district/events/local-events.ts'],
    'facts',
  );
  const journaled = Object.entries(facts).filter(([type]) => !UNJOURNALED_FACTS.has(type));
  return groupByTopic(journaled)
    .map(([topic, entries]) =>
      [
        `### ${topic}\n`,
        '| Type | Fields | Description |\n|---|---|---|',
        ...entries.map(
          ([type, schema]) =>
            `| \`${type}\` | ${fieldsOf(schema).map(formatShortField).join(', ')} | ${descriptionOf(type)} |`,
        ),
      ].join('\n'),
    )
    .join('\n\n');
};

/** Generates the table of replicated log commands, with the types of their fields. */
export const commandTables = (): string => {
  const descriptionOf = (kind: string, schema: object): string => {
    const isShared = (schemas: CommandSchemas) => schemas[kind] === schema;
    if (isShared(clusterCommands))
      return createDescriptionLookup(['protocol/cluster/log-commands.ts'], 'clusterCommands')(kind);
    if (isShared(memberCommands))
      return createDescriptionLookup(
        ['protocol/cluster/member-commands.ts'],
        'memberCommands',
      )(kind);
    return createDescriptionLookup(['protocol/district/log/log-commands.ts'], 'commandTable')(kind);
  };
  const formatTypedField = ({ name, isOptional, schema }: Field): string =>
    `\`${name}\`${isOptional ? '?' : ''}: ${formatShortType(schema, name)}`;
  return [
    '| Kind | Fields | Description |\n|---|---|---|',
    ...Object.entries(commandTable).map(
      ([kind, { schema }]) =>
        `| \`${kind}\` | ${fieldsOf(schema).map(formatTypedField).join('; ')} | ${descriptionOf(kind, schema)} |`,
    ),
  ].join('\n');
};
