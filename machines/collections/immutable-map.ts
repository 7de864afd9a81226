/**
 * Maps as plain objects, because a machine's context is plain JSON. Keys are names from other
 * nodes, so a lookup ignores inherited properties (`constructor` is a legal node id).
 */

/** The value of `key`; undefined if there is none. */
export const lookUp = <V>(map: Readonly<Record<string, V>>, key: string): V | undefined =>
  Object.hasOwn(map, key) ? map[key] : undefined;

/** A copy with this value. Replacing one takes a fraction of the time of a computed key. */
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

/** A copy without `key`. */
export const withoutKey = <V>(map: Readonly<Record<string, V>>, key: string): Record<string, V> =>
  Object.fromEntries(Object.entries(map).filter(([name]) => name !== key));

/** The keys in sorted order, the only one in which a machine may go through a map. */
export const sortedKeys = (map: Readonly<Record<string, unknown>>): string[] =>
  Object.keys(map).sort();

/**
 * A large map, as pairs sorted by key. Copying an object with hundreds of keys builds a new hash
 * table key by key, which takes a hundred times as long as copying an array.
 */
export type Pairs<V> = readonly (readonly [key: string, value: V])[];

/** The position of the pair with `key`, or the one where it would be inserted. */
const placeOf = (pairs: Pairs<unknown>, key: string): number => {
  let low = 0;
  let high = pairs.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((pairs[middle]?.[0] ?? '') < key) low = middle + 1;
    else high = middle;
  }
  return low;
};

/** The value of `key`; undefined if there is none. */
export const valueAt = <V>(pairs: Pairs<V>, key: string): V | undefined => {
  const pair = pairs[placeOf(pairs, key)];
  return pair?.[0] === key ? pair[1] : undefined;
};

/** A copy with this pair, which replaces one of the same key. */
export const withPair = <V>(pairs: Pairs<V>, key: string, value: V): Pairs<V> => {
  const place = placeOf(pairs, key);
  return pairs.toSpliced(place, pairs[place]?.[0] === key ? 1 : 0, [key, value]);
};

/** A copy without the pair of `key`; the same array if there is none. */
export const withoutPair = <V>(pairs: Pairs<V>, key: string): Pairs<V> => {
  const place = placeOf(pairs, key);
  return pairs[place]?.[0] === key ? pairs.toSpliced(place, 1) : pairs;
};
