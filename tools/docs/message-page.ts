/** Generates the reference of all messages in docs/reference/protocol.md from their schemas. */
import type { MessageDefinition } from '../../protocol/cluster/message-definition.ts';
import { messages } from '../../protocol/district/events/messages.ts';
import { groupByTopic } from './journal-pages.ts';
import { fieldsOf, formatShortType } from './schema-text.ts';

const TRANSPORT_LABELS = { all: 'multicast', one: 'TCP', both: 'multicast or TCP' };

/** A field is common if this many messages have it with the same type and description. */
const COMMON_USES_MIN = 3;

const listFields = ({ payload }: MessageDefinition) =>
  fieldsOf(payload).map(({ name, isOptional, schema }) => {
    const label = `\`${name}\`${isOptional ? '?' : ''}`;
    return {
      label,
      row: `| ${label} | ${formatShortType(schema, name)} | ${schema.description} |`,
    };
  });

/** Returns the rows of the common fields by label. Of a field's meanings, the most used one counts. */
const findCommonFields = (): ReadonlyMap<string, string> => {
  const fields = Object.values<MessageDefinition>(messages).flatMap(listFields);
  return new Map(
    fields
      .map((field) => ({ ...field, uses: fields.filter(({ row }) => row === field.row).length }))
      .filter(({ uses }) => uses >= COMMON_USES_MIN)
      .sort((one, other) => one.label.localeCompare(other.label, 'en') || one.uses - other.uses)
      .map(({ label, row }) => [label, row]),
  );
};

const commonFields = findCommonFields();

const formatFieldTable = (rows: readonly string[]): string =>
  ['| Field | Type | Description |\n|---|---|---|', ...rows].join('\n');

const formatMessage = ([type, definition]: [string, MessageDefinition]): string => {
  const { scope, from, to, via, when } = definition;
  const fields = listFields(definition);
  const common = fields.filter(({ label, row }) => commonFields.get(label) === row);
  const own = fields.filter((field) => !common.includes(field));
  return [
    `#### ${type}`,
    `*From:* ${from}. *To:* ${to}. *Transport:* ${TRANSPORT_LABELS[via]}. *Cluster:* ${scope === 'open' ? 'any' : 'own'}.`,
    when,
    ...(common.length > 0
      ? [`[Common fields](#common-fields): ${common.map(({ label }) => label).join(', ')}.`]
      : []),
    ...(own.length > 0 ? [formatFieldTable(own.map(({ row }) => row))] : []),
    ...(fields.length === 0 ? ['No fields.'] : []),
  ].join('\n\n');
};

export const messageTables = (): string =>
  [
    '### Common fields',
    'The section of each message names the common fields that its payload has, and describes its other fields.',
    formatFieldTable([...commonFields.values()]),
    ...groupByTopic(Object.entries(messages)).flatMap(([topic, entries]) => [
      `### ${topic}`,
      ...entries.map(formatMessage),
    ]),
  ].join('\n\n');
