/** Checks that a value is the same after a round trip through JSON, and that it is small enough. */
import { VALUE_BYTES_MAX } from '../../protocol/cluster/replicated-actor.ts';

const DEPTH_MAX = 100;

interface Size {
  readonly bytes: number;
  readonly depth: number;
}
type Path = (string | number)[];

/** Frozen objects cannot change, so a state costs only as much as it differs from the last one. */
const frozenSizes = new WeakMap<object, Size>();

const formatPath = (path: Path): string =>
  path.map((key, k) => (typeof key === 'number' ? `[${key}]` : k > 0 ? `.${key}` : key)).join('');

const isPlain = (value: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
};

const describe = (value: unknown): string => {
  if (typeof value === 'number' || value === undefined) return String(value);
  if (typeof value !== 'object' || value === null) return `a ${typeof value}`;
  return 'sessionId' in value && 'send' in value
    ? 'an actor reference'
    : `an instance of ${value.constructor?.name}`;
};

/** Matches a character that JSON does not write as one byte. */
const LONG_CHARACTER = /[^ !#-[\]-~]/;

/** Most text needs no escaping, and is measured several times faster without a copy. */
const measureScalar = (value: unknown): number =>
  typeof value === 'string' && !LONG_CHARACTER.test(value)
    ? value.length + 2
    : Buffer.byteLength(JSON.stringify(value));

const measure = (value: unknown, path: Path, freezes: boolean): Size => {
  const isScalar = typeof value === 'string' || typeof value === 'boolean' || value === null;
  if (isScalar || Number.isFinite(value)) return { bytes: measureScalar(value), depth: 0 };
  if (typeof value !== 'object' || !isPlain(value))
    throw new Error(`${formatPath(path)} is ${describe(value)}, which JSON cannot store`);
  const known = frozenSizes.get(value);
  if (path.length + (known?.depth ?? 0) > DEPTH_MAX)
    throw new Error(`${formatPath(path.slice(0, 4))} is circular, or has over ${DEPTH_MAX} levels`);
  if (known) return known;
  let [bytes, depth] = [1, 0];
  for (const [key, item] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    // An omitted property reads as undefined too.
    if (item === undefined && typeof key === 'string') continue;
    path.push(key);
    const size = measure(item, path, freezes);
    path.pop();
    const keyBytes = typeof key === 'string' ? measureScalar(key) + 1 : 0;
    bytes += keyBytes + size.bytes + 1;
    depth = Math.max(depth, size.depth);
  }
  const size = { bytes: Math.max(bytes, 2), depth: depth + 1 };
  if (freezes) Object.freeze(value);
  // The outer two levels are new after almost every event, and a weak entry is expensive.
  if (freezes && path.length > 1) frozenSizes.set(value, size);
  return size;
};

const assertSize = (name: string, { bytes }: Size): number => {
  if (bytes <= VALUE_BYTES_MAX) return bytes;
  throw new Error(`the ${name} has ${bytes} bytes as JSON, but the limit is ${VALUE_BYTES_MAX}`);
};

/** Returns the size of an event in bytes. Throws an error with the path or the limit. */
export const checkEvent = (event: object): number =>
  assertSize('event', measure(event, ['event'], false));

/** Like `checkEvent`. It also freezes the state, so that nothing changes it without a commit. */
export const checkState = (state: object): void =>
  void assertSize('state', measure(state, [], true));
