/**
 * Stores the two kinds of value that a replicated actor may hold besides JSON: a reference to an actor
 * of its system, as `{ "$actor": [key, id] }`, and an `Error`, as `{ "$error": { name, message } }`.
 * An application's own property of such a name gets one more `$`, so no data can pose as either.
 */
import { isRecord } from '../../protocol/json.ts';
import { type Extension, isPlain } from '../cluster-member/json-value.ts';
import type { ActorKeys } from './actor-keys.ts';

/** A reference that has been read from a text, and is not linked to an actor yet. */
export class StoredRef {
  readonly key: number;
  readonly id: string;

  constructor(key: number, id: string) {
    this.key = key;
    this.id = id;
  }
}

const MARKER = /^\$+(actor|error)$/;
const MARKER_IN_TEXT = /"\$+(actor|error)":/;

const isScalar = (value: unknown): boolean =>
  typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);

/** Returns an error's name and message, and its own scalar properties, such as `code`. */
export const describeError = (error: Error): object => ({
  ...Object.fromEntries(Object.entries(error).filter(([, value]) => isScalar(value))),
  name: String(error.name),
  message: String(error.message),
});

export const createExtension = (keys: ActorKeys): Extension => ({
  cache: new WeakMap(),
  escapeKey: (key) => (key[0] === '$' && MARKER.test(key) ? `$${key}` : key),
  replace: (value) => {
    if (value instanceof Error || Error.isError(value)) return { $error: describeError(value) };
    const key = keys.get(value);
    return key !== undefined && 'id' in value ? { $actor: [key, value.id] } : undefined;
  },
});

const revive = (_: string, value: unknown): unknown => {
  if (!isRecord(value)) return value;
  const { $actor, $error } = value;
  if (Array.isArray($actor)) return new StoredRef($actor[0], $actor[1]);
  // The properties are enumerable, so that `JSON.stringify` shows them.
  if (isRecord($error)) return Object.assign(new Error(), $error);
  if (!Object.keys(value).some((key) => MARKER.test(key))) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [MARKER.test(key) ? key.slice(1) : key, item]),
  );
};

/** Parses a text that was written with the extension. Its references become `StoredRef`s. */
export const parseStored = (text: string): ReturnType<typeof JSON.parse> =>
  text.includes('$') && MARKER_IN_TEXT.test(text) ? JSON.parse(text, revive) : JSON.parse(text);

const isContainer = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && isPlain(value);

/** Returns `value` itself if `map` changes none of its items. */
const mapItems = (value: Record<string, unknown>, map: (item: unknown, key: string) => unknown) => {
  let result = value;
  for (const key of Object.keys(value)) {
    const item = map(value[key], key);
    if (item === value[key]) continue;
    if (result === value) result = Array.isArray(value) ? Object.assign([], value) : { ...value };
    result[key] = item;
  }
  return result;
};

/**
 * Replaces each `StoredRef` in a value, and freezes it. The parts that equal those of `previous` are
 * taken from there, so that a selector of an unchanged part does not fire.
 */
export const link = <T>(value: T, resolve: (ref: StoredRef) => unknown, previous?: unknown): T => {
  // Only the references change, and the types of contexts and events already name them as actors.
  if (value instanceof StoredRef) return resolve(value) as T;
  if (!isContainer(value)) return value;
  const old = isContainer(previous) ? previous : undefined;
  const linked = mapItems(value, (item, key) => link(item, resolve, old?.[key]));
  return (old && hasSameItems(old, linked) ? old : Object.freeze(linked)) as T;
};

const hasSameItems = (a: Record<string, unknown>, b: Record<string, unknown>): boolean => {
  const [keys, others] = [Object.keys(a), Object.keys(b)];
  return (
    Array.isArray(a) === Array.isArray(b) &&
    keys.length === others.length &&
    keys.every((key, k) => key === others[k] && a[key] === b[key])
  );
};
