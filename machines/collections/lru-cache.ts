/**
 * A least recently used (LRU) cache. Callers with the same key share one object, so results that
 * are memoised by object identity are computed only once for all of them.
 */

/**
 * Creates an LRU cache of at most `max` entries. The returned function looks up `key` and calls
 * `create` on a cache miss.
 */
export const createLruCache = <V>(max: number) => {
  const cache = new Map<string, V>();
  return (key: string, create: () => V): V => {
    const value = cache.get(key) ?? create();
    cache.delete(key);
    cache.set(key, value);
    for (const oldest of cache.keys()) {
      if (cache.size <= max) break;
      cache.delete(oldest);
    }
    return value;
  };
};
