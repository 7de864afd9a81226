/**
 * Undoes in-place changes to a context, such as `context.seen.add(id)`. The search applies many
 * events to one snapshot, so a step must leave that snapshot as it was.
 * Rejected alternative: copying the context before every step, which changes the behaviour of
 * machines that compare objects by identity.
 */
import { isPlainObject } from './plain-value.ts';

type Entry = readonly [key: unknown, value: unknown];
type Container = unknown[] | Set<unknown> | Map<unknown, unknown> | Date | Record<string, unknown>;

const isContainer = (value: unknown): value is Container =>
  isPlainObject(value) || [Array, Set, Map, Date].some((kind) => value instanceof kind);

const readEntries = (container: Container): Entry[] => {
  if (container instanceof Date) return [['time', container.getTime()]];
  return isPlainObject(container) ? Object.entries(container) : [...container.entries()];
};

const writeEntries = (container: Container, entries: readonly Entry[]): void => {
  if (container instanceof Date) container.setTime(Number(entries[0]?.[1]));
  else if (container instanceof Set) {
    container.clear();
    for (const [, value] of entries) container.add(value);
  } else if (container instanceof Map) {
    container.clear();
    for (const [key, value] of entries) container.set(key, value);
  } else {
    if (Array.isArray(container)) container.length = 0;
    else for (const key of Object.keys(container)) delete container[key];
    Object.assign(container, Object.fromEntries(entries));
  }
};

const createEmpty = (container: Container): Container => {
  if (container instanceof Date) return structuredClone(container);
  if (container instanceof Set) return new Set();
  if (container instanceof Map) return new Map();
  return Array.isArray(container) ? [] : {};
};

/** Returns true for a value that is neither saved nor copied. */
type IsShared = (value: unknown) => boolean;

/** Copies arrays, plain objects, Sets, Maps and Dates deeply. Other objects are shared. */
export const copyDeeply = (
  value: unknown,
  isShared: IsShared,
  copies = new Map<unknown, unknown>(),
): unknown => {
  if (!isContainer(value) || isShared(value)) return value;
  if (copies.has(value)) return copies.get(value);
  const copy = createEmpty(value);
  copies.set(value, copy);
  const copyEntry = ([key, child]: Entry): Entry => [
    copyDeeply(key, isShared, copies),
    copyDeeply(child, isShared, copies),
  ];
  writeEntries(copy, readEntries(value).map(copyEntry));
  return copy;
};

const areSame = (a: readonly Entry[], b: readonly Entry[]): boolean =>
  a.length === b.length &&
  a.every(([key, value], k) => Object.is(key, b[k]?.[0]) && Object.is(value, b[k]?.[1]));

/** The saved contents of every container that is reachable from a value. */
export class Checkpoint {
  readonly #saved = new Map<Container, readonly Entry[]>();
  readonly #isShared: IsShared;

  constructor(root: unknown, isShared: IsShared) {
    this.#isShared = isShared;
    this.#save(root);
  }

  get isModified(): boolean {
    return this.#listModified().length > 0;
  }

  restore(): void {
    for (const [container, entries] of this.#listModified()) writeEntries(container, entries);
  }

  #listModified() {
    return [...this.#saved].filter(([container, saved]) => !areSame(saved, readEntries(container)));
  }

  #save(value: unknown): void {
    if (typeof value !== 'object' || !isContainer(value) || this.#saved.has(value)) return;
    if (this.#isShared(value)) return;
    const entries = readEntries(value);
    this.#saved.set(value, entries);
    for (const [, child] of entries) this.#save(child);
  }
}
