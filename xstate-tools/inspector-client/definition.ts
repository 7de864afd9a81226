/**
 * Serialises a machine's config in the format of `@statelyai/inspect`, in which a function is
 * `{ type: NAME }`. States and transitions are complete at any depth. Only the application's data in
 * the config, such as `meta` and `params`, is bounded.
 */
import { boundValue } from './bounded-value.ts';

const DATA_CHARS_MAX = 2_000;
/** These hold states, transitions, invocations or implementations: one, or a list. */
const PART_KEYS = new Set([
  'actions',
  'always',
  'entry',
  'exit',
  'guard',
  'initial',
  'invoke',
  'onDone',
  'onError',
  'onSnapshot',
  'route',
  'target',
]);
/** These hold such parts by names that the application has chosen. */
const RECORD_KEYS = new Set(['states', 'on', 'after']);
/** The context is a part of every snapshot, and the others describe no behaviour. */
const SKIPPED_KEYS = new Set(['context', 'types', 'schemas']);

const mapFields = (fields: object, convert: (value: unknown, key: string) => unknown): object =>
  Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, convert(value, key)]));

const convertPart = (part: unknown): unknown => {
  if (typeof part === 'function') return { type: part.name };
  if (Array.isArray(part)) return part.map(convertPart);
  return typeof part === 'object' && part !== null ? mapFields(part, convertField) : part;
};

const convertField = (value: unknown, key: string): unknown => {
  if (SKIPPED_KEYS.has(key)) return undefined;
  if (PART_KEYS.has(key) || typeof value !== 'object' || value === null)
    return typeof value === 'bigint' ? boundValue(value) : convertPart(value);
  // `EVENT: undefined` is a transition, but JSON would drop it.
  if (RECORD_KEYS.has(key)) return mapFields(value, (part) => convertPart(part ?? {}));
  // An invoked machine sends its own definition.
  if (key === 'src') return 'id' in value ? { id: value.id } : {};
  return boundValue(value, DATA_CHARS_MAX);
};

export interface Definition {
  /** The config as JSON. */
  readonly definition: string;
  /** Identifies the config object. A hot reload creates a new one, even if its JSON is the same. */
  readonly revision: number;
}

const definitions = new WeakMap<object, Definition>();
let revisionCount = 0;

export const readDefinition = (config: object): Definition => {
  return definitions.getOrInsertComputed(config, () => ({
    definition: JSON.stringify(convertPart(config)),
    revision: revisionCount++,
  }));
};
