/**
 * Immutable maps built from plain objects and arrays, because a machine's context must be plain
 * JSON. Keys are names received from other nodes, so lookups ignore inherited properties
 * (`constructor` is a valid node id).
 */

/** Returns the map's own value for `key`, or undefined if the key is absent. */
export const lookUp = <V>(map: Readonly<Record<string, V>>, key: string): V | undefined =>
  Object.hasOwn(map, key) ? map[key] : undefined;

/**
 * Returns a copy of the map with `key` set to `value`. An existing key is overwritten by
 * assignment, which is several times faster than an object literal with a computed key.
 */
export const withKey = <V>(
  map: Readonly<Record<string, V>>,
  key: string,
  value: V,
): Record<string, V> => {
  if (!Object.hasOwn(map, key)) return { ...map, [key]: value };
  const copy = { ...map };
  copy[key] = value;
  return copy;
};

/** Returns a copy of the map without `key`. */
export const withoutKey = <V>(map: Readonly<Record<string, V>>, key: string): Record<string, V> =>
  Object.fromEntries(Object.entries(map).filter(([name]) => name !== key));

/**
 * Returns the keys in sorted order. Machines must iterate over maps in this order to be
 * deterministic.
 */
export const sortedKeys = (map: Readonly<Record<string, unknown>>): string[] =>
  Object.keys(map).sort();

/**
 * A large map, stored as an array of key-value pairs sorted by key. Copying an object with hundreds
 * of keys rebuilds its hash table key by key, which is about 100 times slower than copying an
 * array.
 */
export type Pairs<V> = readonly (readonly [key: string, value: V])[];

/**
 * Binary search: returns the index of the pair with `key`, or the index at which it would be
 * inserted.
 */
const lowerBound = (pairs: Pairs<unknown>, key: string): number => {
  let low = 0;
  let high = pairs.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((pairs[middle]?.[0] ?? '') < key) low = middle + 1;
    else high = middle;
  }
  return low;
};

/** Returns the value for `key`, or undefined if the key is absent. */
export const valueAt = <V>(pairs: Pairs<V>, key: string): V | undefined => {
  const pair = pairs[lowerBound(pairs, key)];
  return pair?.[0] === key ? pair[1] : undefined;
};

/** Returns a copy of the sorted pairs with `key` set to `value`. */
export const withPair = <V>(pairs: Pairs<V>, key: string, value: V): Pairs<V> => {
  const index = lowerBound(pairs, key);
  return pairs.toSpliced(index, pairs[index]?.[0] === key ? 1 : 0, [key, value]);
};

/** Returns a copy of the sorted pairs without `key`, or the same array if the key is absent. */
export const withoutPair = <V>(pairs: Pairs<V>, key: string): Pairs<V> => {
  const index = lowerBound(pairs, key);
  return pairs[index]?.[0] === key ? pairs.toSpliced(index, 1) : pairs;
};
