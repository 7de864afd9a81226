/**
 * Exports a machine for Stately's editor, which imports the source text of a `createMachine` call
 * (https://stately.ai/docs/import-from-code). The definition is plain data: guards, actions, delays
 * and actors appear by name, and a computed context or input is left out.
 */
import type { AnyStateMachine } from 'xstate';
import { formatAction } from './implementation-names.ts';

const ACTION_KEYS = ['actions', 'entry', 'exit'];

/** A JSON replacer that gives each inline action a name, such as `assign timing`. */
const nameInlineActions = (key: string, value: unknown): unknown => {
  if (!ACTION_KEYS.includes(key)) return value;
  const name = (action: unknown) => (typeof action === 'function' ? formatAction(action) : action);
  return Array.isArray(value) ? value.map(name) : name(value);
};

export const toDefinition = ({ config }: AnyStateMachine): object =>
  JSON.parse(JSON.stringify(config, nameInlineActions));

/** Formats a definition as a JavaScript module, with quotes only on the keys that need them. */
export const formatDefinition = (definition: object): string => {
  const literal = JSON.stringify(definition, null, 2).replace(/^( +)"(\w+)":/gm, '$1$2:');
  return `import { createMachine } from "xstate";\n\nexport const machine = createMachine(${literal});`;
};
