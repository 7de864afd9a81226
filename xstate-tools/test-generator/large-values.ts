/**
 * Summarises the large values in a context, such as a buffer, a catalogue or a library's object.
 * Each is read once and then recognised by its identity, so that it adds nothing to the cost of a
 * step that leaves it in place. A step does not see a change inside such a value; `explore` checks
 * for that afterwards.
 */

import { canonicalText } from '../../protocol/canonical-text.ts';
import { digestOf } from '../../protocol/digest.ts';
import { exactText, isActor, isPlainObject, toPlainValue } from './plain-value.ts';

/** A value is large if it has more fields and elements than this, apart from its large parts. */
const PARTS_MAX = 1000;
const STRING_CHARS_MAX = 20_000;
/** Strings have no identity, so their summaries must be evicted. */
const STRINGS_MAX = 100;

interface Summary {
  readonly type: string;
  readonly digest?: string;
}

const summaries = new WeakMap<object, Summary>();
/** The length of the text behind each digest. */
const sizes = new WeakMap<object, number>();
const stringSummaries = new Map<string, Summary>();

const isData = (value: object): boolean =>
  isPlainObject(value) || [Array, Set, Map].some((kind) => value instanceof kind);

const listChildren = (value: object): unknown[] => {
  if (value instanceof Map) return [...value].flat();
  return value instanceof Set ? [...value] : Object.values(value);
};

const hasParts = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !isActor(value);

/** Counts everything that a class instance reaches, but stops beyond the limit. */
const countReachable = (instance: object): number => {
  const seen = new Set([instance]);
  let count = 0;
  for (const value of seen) {
    const isLongArray = ArrayBuffer.isView(value) && Number(Object(value).length) > PARTS_MAX;
    if (isLongArray) return Number.POSITIVE_INFINITY;
    const children = listChildren(value);
    count += children.length;
    if (count > PARTS_MAX) break;
    for (const child of children) if (hasParts(child)) seen.add(child);
  }
  return count;
};

/** Summarises the large parts of a value, innermost first. Returns the number of remaining parts. */
const reduce = (value: unknown, ancestors: Set<object>): number => {
  if (!hasParts(value) || summaries.has(value) || ancestors.has(value)) return 0;
  const type = `large ${value.constructor?.name || 'Object'}`;
  ancestors.add(value);
  const count = isData(value)
    ? listChildren(value).reduce<number>((sum, child) => sum + 1 + reduce(child, ancestors), 0)
    : countReachable(value);
  ancestors.delete(value);
  if (count <= PARTS_MAX) return count;
  // The inside of a library's object often differs between runs, so only data gets a digest.
  const text = isData(value) && exactText(toPlainValue(value, { summarise: findSummary }));
  const summary = text ? { type, digest: digestOf(text) } : { type };
  summaries.set(value, summary);
  if (text) sizes.set(summary, text.length);
  return 0;
};

const summariseString = (text: string): Summary => {
  const summary = stringSummaries.get(text) ?? { type: 'large String', digest: digestOf(text) };
  if (stringSummaries.size >= STRINGS_MAX) stringSummaries.clear();
  stringSummaries.set(text, summary);
  return summary;
};

/** Returns the summary of a value that `findLargeValues` has found, or of a long string. */
export const findSummary = (value: unknown): Summary | undefined => {
  if (typeof value === 'string' && value.length > STRING_CHARS_MAX) return summariseString(value);
  return typeof value === 'object' && value !== null ? summaries.get(value) : undefined;
};

/** Counts the characters behind the digests in plain data that `before` does not have in their place. */
export const countNewlySummarised = (before: unknown, after: unknown): number => {
  if (after === before || typeof after !== 'object' || after === null) return 0;
  const countField = (sum: number, [key, child]: [string, unknown]) =>
    sum + countNewlySummarised(Object(before)[key], child);
  return sizes.get(after) ?? Object.entries(after).reduce(countField, 0);
};

/** Finds the large values in the fields of `owner`, which is itself never summarised. */
export const findLargeValues = (owner: unknown): void => {
  if (!hasParts(owner)) return;
  for (const value of isData(owner) ? listChildren(owner) : [owner]) reduce(value, new Set());
};

/** Serialises any value as a comparison key. */
export const serialiseValue = (value: unknown): string => {
  findLargeValues(value);
  return canonicalText(toPlainValue(value, { readsHiddenFields: true, summarise: findSummary }));
};
