/**
 * Converts any value to plain data that can be compared and printed. A value that JSON cannot
 * express, such as a Set or an actor, becomes an object whose `type` field names its kind.
 */
import type { AnyActorRef } from 'xstate';

export const isPlainObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' &&
  value !== null &&
  [Object.prototype, null].includes(Object.getPrototypeOf(value));

/** Uses duck typing, because the user's module may load its own copy of XState. */
export const isActor = (value: object): value is AnyActorRef =>
  'sessionId' in value && 'send' in value && 'getSnapshot' in value;

/** XState's default ids come from a process-wide counter, so they differ between runs. */
const DEFAULT_ID_PATTERN = /^x:\d+$/;

export const idOfActor = ({ id }: AnyActorRef): string =>
  DEFAULT_ID_PATTERN.test(id) ? 'anonymous' : id;

/** Classes of the web platform whose content is only available by iteration. */
const ENTRY_LIST_TAGS: readonly unknown[] = ['URLSearchParams', 'Headers', 'FormData'];

const readGetters = (value: object): Record<string, unknown> => {
  const fields: Record<string, unknown> = {};
  for (let owner = value; owner !== null; owner = Object.getPrototypeOf(owner)) {
    for (const [key, { get }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      try {
        if (get && key !== '__proto__') fields[key] = Reflect.get(value, key);
      } catch {
        fields[key] = 'throws';
      }
    }
  }
  return fields;
};

/** Reads the content of a class instance that has no public fields. */
const readHiddenFields = (value: object): object => {
  if ('toJSON' in value) return {};
  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  if (ENTRY_LIST_TAGS.includes(tag)) return { entries: [...(value as Iterable<unknown>)] };
  // The getters of other platform classes, such as `File.lastModified`, differ between runs.
  const isOpaque = tag === undefined && !(value instanceof Error || value instanceof RegExp);
  return isOpaque && Object.keys(value).length === 0 ? readGetters(value) : {};
};

interface ConvertOptions {
  /** If true, instances without public fields are described by their getters or entries. */
  readonly readsHiddenFields?: boolean;
  readonly namesFunctions?: boolean;
  /** Returns a replacement for a value that is too large to convert. */
  readonly summarise?: (value: unknown) => object | undefined;
}

/** `visited` holds the ancestors of the value, and every class instance converted so far. */
const convert = (value: unknown, visited: Set<object>, options: ConvertOptions): unknown => {
  if (typeof value === 'function')
    return { type: 'function', ...(options.namesFunctions && { name: value.name }) };
  const summary = options.summarise?.(value);
  if (summary) return summary;
  if (typeof value !== 'object' || value === null) return value;
  if (isActor(value)) return { type: 'actor', id: idOfActor(value) };
  if (visited.has(value)) return { type: 'reference' };
  visited.add(value);
  const convertChild = (child: unknown) => convert(child, visited, options);
  const converted = convertCollection(value, convertChild);
  if (converted === undefined) {
    const hidden = options.readsHiddenFields ? readHiddenFields(value) : {};
    // Getters are read one level deep, because each may return a new instance.
    const fields = convertFields(hidden, (child) =>
      convert(child, new Set(visited), { ...options, readsHiddenFields: false }),
    );
    return { ...convertInstance(value, convertChild), ...fields };
  }
  visited.delete(value);
  return converted;
};

type Convert = (child: unknown) => unknown;

const convertFields = (value: object, convertChild: Convert): Record<string, unknown> =>
  Object.fromEntries(Object.entries(value).map(([key, child]) => [key, convertChild(child)]));

const convertCollection = (value: object, convertChild: Convert): unknown => {
  if (Array.isArray(value)) return value.map(convertChild);
  if (isPlainObject(value)) return convertFields(value, convertChild);
  if (value instanceof Set) return { type: 'Set', values: [...value].map(convertChild) };
  if (value instanceof Map) return { type: 'Map', entries: [...value].map(convertChild) };
  if (value instanceof Date) return { type: 'Date', value: value.toJSON() };
  return undefined;
};

const convertInstance = (value: object, convertChild: Convert): object => {
  const type = value.constructor?.name || 'object';
  if (value instanceof RegExp) return { type, value: String(value) };
  if ('toJSON' in value && typeof value.toJSON === 'function')
    return { type, value: convertChild(value.toJSON()) };
  const message = value instanceof Error ? value.message : undefined;
  return { type, message, ...convertFields(value, convertChild) };
};

export const toPlainValue = (value: unknown, options: ConvertOptions = {}): unknown =>
  convert(value, new Set(), options);

/** Stands for a field or an element that does not exist, as opposed to one that is undefined. */
export const ABSENT = Symbol('absent');

export const readField = (owner: object, key: string | number): unknown =>
  Object.hasOwn(owner, key) ? Reflect.get(owner, key) : ABSENT;

/** Writes a value that is no object and no string, so that different values get different texts. */
export const formatScalar = (value: unknown): string => {
  if (value === ABSENT) return '(absent)';
  if (typeof value === 'bigint') return `${value}n`;
  return Object.is(value, -0) ? '-0' : String(value);
};

/** Like `canonicalText`, but also tells apart -0 and 0, 1n and 1, and undefined and absent. */
export const exactText = (value: unknown): string => {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return formatScalar(value);
  if (Array.isArray(value))
    return `[${Array.from(value, (_, k) => exactText(readField(value, k))).join()}]`;
  const keys = Object.keys(value).sort();
  return `{${keys.map((key) => `${key}:${exactText(readField(value, key))},`).join('')}}`;
};

/** Replaces the values of the named fields in plain data. An unset field stays recognisable. */
export const maskFields = (value: unknown, names: readonly string[]): unknown => {
  if (names.length === 0) return value;
  if (Array.isArray(value)) return value.map((child) => maskFields(child, names));
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, child]) => {
      const isMasked = names.includes(key) && child !== null && child !== undefined;
      return [key, isMasked ? '*' : maskFields(child, names)];
    }),
  );
};
