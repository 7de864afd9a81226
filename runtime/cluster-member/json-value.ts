/** Checks that a value is the same after a round trip through JSON, and that it is small enough. */
import { VALUE_BYTES_MAX } from '../../protocol/cluster/replicated-actor.ts';

const DEPTH_MAX = 100;

/** Lets a value hold more than JSON. */
export interface Extension {
  /** Returns the JSON that stands for an instance, or undefined to refuse it. */
  readonly replace: (value: object) => object | undefined;
  readonly escapeKey: (key: string) => string;
  /** Frozen objects cannot change, so a state costs only as much as it differs from the last one. */
  readonly cache: WeakMap<object, Encoded>;
}

export interface Encoded {
  /** The value itself, unless the extension has replaced a part of it. */
  readonly json: unknown;
  readonly bytes: number;
  readonly depth: number;
}
type Path = (string | number)[];

const formatPath = (path: Path): string =>
  path.map((key, k) => (typeof key === 'number' ? `[${key}]` : k > 0 ? `.${key}` : key)).join('');

export const isPlain = (value: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
};

const describe = (value: unknown): string => {
  if (typeof value === 'number' || value === undefined) return String(value);
  if (typeof value !== 'object' || value === null) return `a ${typeof value}`;
  return 'sessionId' in value && 'send' in value
    ? 'a reference to an actor of another system'
    : `an instance of ${value.constructor?.name}`;
};

/** Matches a character that JSON does not write as one byte. */
const LONG_CHARACTER = /[^ !#-[\]-~]/;

/** Most text needs no escaping, and is measured several times faster without a copy. */
const measureScalar = (value: unknown): number =>
  typeof value === 'string' && !LONG_CHARACTER.test(value)
    ? value.length + 2
    : Buffer.byteLength(JSON.stringify(value));

interface Mode {
  readonly freezes: boolean;
  readonly extension?: Extension | undefined;
}

const encodeItems = (value: object, path: Path, mode: Mode): Encoded => {
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  let [bytes, depth, isReplaced] = [1, 0, false];
  for (const entry of entries) {
    const [key, item] = entry;
    // An omitted property reads as undefined too.
    if (item === undefined && typeof key === 'string') continue;
    path.push(key);
    const encoded = encode(item, path, mode);
    path.pop();
    if (typeof key === 'string') {
      entry[0] = mode.extension?.escapeKey(key) ?? key;
      bytes += measureScalar(entry[0]) + 1;
    }
    entry[1] = encoded.json;
    isReplaced ||= entry[0] !== key || entry[1] !== item;
    bytes += encoded.bytes + 1;
    depth = Math.max(depth, encoded.depth);
  }
  const copy = () =>
    Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries);
  return { json: isReplaced ? copy() : value, bytes: Math.max(bytes, 2), depth: depth + 1 };
};

const encode = (value: unknown, path: Path, mode: Mode): Encoded => {
  const isScalar = typeof value === 'string' || typeof value === 'boolean' || value === null;
  if (isScalar || Number.isFinite(value))
    return { json: value, bytes: measureScalar(value), depth: 0 };
  if (typeof value !== 'object' || !isPlain(value)) {
    const json = typeof value === 'object' && mode.extension?.replace(value);
    if (json) return { json, bytes: measureScalar(json), depth: 0 };
    throw new Error(`${formatPath(path)} is ${describe(value)}, which JSON cannot store`);
  }
  const known = mode.extension?.cache.get(value);
  if (path.length + (known?.depth ?? 0) > DEPTH_MAX)
    throw new Error(`${formatPath(path.slice(0, 4))} is circular, or has over ${DEPTH_MAX} levels`);
  if (known) return known;
  const encoded = encodeItems(value, path, mode);
  if (mode.freezes) Object.freeze(value);
  // The outer two levels are new after almost every event, and a weak entry is expensive.
  if (mode.freezes && path.length > 1) mode.extension?.cache.set(value, encoded);
  return encoded;
};

const assertSize = (name: string, encoded: Encoded, uncountedBytes = 0): Encoded => {
  const bytes = encoded.bytes - uncountedBytes;
  if (bytes <= VALUE_BYTES_MAX) return encoded;
  throw new Error(`the ${name} has ${bytes} bytes as JSON, but the limit is ${VALUE_BYTES_MAX}`);
};

/** Returns an event as JSON, with its size. Throws an error with the path or the limit. */
export const encodeEvent = (event: object, extension?: Extension): Encoded =>
  assertSize('event', encode(event, ['event'], { freezes: false, extension }));

/** Like `encodeEvent`. It also freezes the state, so that nothing changes it without a commit. */
export const encodeState = (state: object, extension: Extension, uncountedBytes = 0): Encoded =>
  assertSize('state', encode(state, [], { freezes: true, extension }), uncountedBytes);

/** True if a value can be stored, and leaves most of the limit to the rest of a state. */
export const isStorable = (value: unknown, extension: Extension): boolean => {
  try {
    return encode(value ?? null, [''], { freezes: false, extension }).bytes <= VALUE_BYTES_MAX / 2;
  } catch {
    return false;
  }
};
