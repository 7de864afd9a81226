/**
 * Says what is wrong with a line of a journal file. Only the presence and the JSON type of fields are
 * checked. The full schema would reject the journal of another release for one unknown value, and a
 * browser would take minutes to check a large file against it.
 */
import { facts } from '../../protocol/district/events/local-events.ts';
import { type JournalLine, journalTable } from '../../protocol/district/journal/journal.ts';

interface ObjectSchema {
  readonly properties: Readonly<Record<string, object>>;
  readonly required?: readonly string[] | undefined;
}

const lineSchemas = new Map<unknown, ObjectSchema>(Object.entries(journalTable));
const eventSchemas = new Map<unknown, ObjectSchema>(Object.entries(facts));
const commonSchema: ObjectSchema = {
  properties: { t: { type: 'number' }, node: { type: 'string' }, kind: { type: 'string' } },
  required: ['t', 'node', 'kind'],
};

const jsonTypeOf = (value: unknown): string =>
  value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;

const findFieldProblem = (value: object, schema: ObjectSchema | undefined): string | undefined => {
  const missing = schema?.required?.find((name) => !Object.hasOwn(value, name));
  if (missing !== undefined) return `${missing} is missing`;
  for (const [name, field] of Object.entries(value)) {
    const property = schema?.properties[name];
    if (typeof property !== 'object' || !('type' in property)) continue;
    const expected = property.type === 'integer' ? 'number' : property.type;
    if (typeof expected === 'string' && jsonTypeOf(field) !== expected)
      return `${name} must be of type ${expected}`;
  }
  return undefined;
};

/** Returns undefined if the line has the fields of its kind, or is of an unknown kind. */
export const findLineProblem = (value: unknown): string | undefined => {
  if (typeof value !== 'object' || value === null) return 'it must be an object';
  const schema = 'kind' in value ? lineSchemas.get(value.kind) : undefined;
  const problem = findFieldProblem(value, schema ?? commonSchema);
  if (problem !== undefined || schema !== journalTable.fact || !('event' in value)) return problem;
  return typeof Object(value.event).type === 'string' ? undefined : 'event.type is missing';
};

/** Names the cause for a line that has the fields of its kind, but could not be applied. */
export const explainUnusableLine = (line: JournalLine): string => {
  if (line.kind !== 'fact') return `the contents of this ${line.kind} line are malformed`;
  const problem = findFieldProblem(line.event, eventSchemas.get(line.event.type));
  return problem === undefined ? `its ${line.event.type} event is malformed` : `event.${problem}`;
};
