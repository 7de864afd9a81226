/**
 * A least recently used (LRU) cache. Callers with the same key share one object, so results that
 * are memoised by object identity are computed only once for all of them.
 */

/**
 * Creates an LRU cache of at most `max` entries. The returned function looks up `key` and calls
 * `create` on a cache miss.
 */
export const lruCache = <V>(max: number) => {
  const made = new Map<string, V>();
  return (key: string, make: () => V): V => {
    const value = made.get(key) ?? make();
    made.delete(key);
    made.set(key, value);
    for (const oldest of made.keys()) {
      if (made.size <= max) break;
      made.delete(oldest);
    }
    return value;
  };
};
