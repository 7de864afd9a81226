/** Compares two JSON values field by field, such as two descriptions of an intersection. */

import { canonicalJson } from '../../../protocol/digest.ts';

export interface ValueChange {
  /** The path of a field. An item of a list has its id in it, as in `groups.NS.amberS`. */
  readonly name: string;
  readonly from?: unknown;
  readonly to?: unknown;
}

const hasId = (item: unknown): item is { id: string } =>
  typeof item === 'object' && item !== null && 'id' in item && typeof item.id === 'string';

/** Returns the parts of a value by name, or undefined if it is compared as a whole. */
const splitValue = (value: unknown): Map<string, unknown> | undefined => {
  if (value === undefined) return new Map();
  if (typeof value !== 'object' || value === null) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  return value.every(hasId) ? new Map(value.map((item) => [item.id, item])) : undefined;
};

const listIds = (value: unknown, among: ReadonlyMap<string, unknown>): string[] =>
  Array.isArray(value) ? value.flatMap(({ id }) => (among.has(id) ? id : [])) : [];

const compareWhole = (name: string, from: unknown, to: unknown): ValueChange[] =>
  canonicalJson(from) === canonicalJson(to)
    ? []
    : [{ name, ...(from !== undefined && { from }), ...(to !== undefined && { to }) }];

export const listValueChanges = (
  from: unknown,
  to: unknown,
  path: string[] = [],
): ValueChange[] => {
  if (from === to) return [];
  const [former, next] = [splitValue(from), splitValue(to)];
  if (!former || !next) return compareWhole(path.join('.'), from, to);
  // The order of an object's fields may differ between replicas.
  const names = [...new Set([...former.keys(), ...next.keys()])].sort();
  return [
    ...compareWhole(`${path.join('.')} (order)`, listIds(from, next), listIds(to, former)),
    ...names.flatMap((name) => listValueChanges(former.get(name), next.get(name), [...path, name])),
  ];
};
