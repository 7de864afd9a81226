/**
 * Caches the results of pure functions by the identity of an immutable argument. The cache holds
 * that argument weakly, so it needs no size limit and no invalidation.
 */

/** Returns a function that computes its result only once for each argument. */
export const memoise = <Key extends object, Result>(
  compute: (key: Key) => Result,
): ((key: Key) => Result) => {
  const results = new WeakMap<Key, Result>();
  return (key) => {
    const cached = results.get(key);
    if (cached !== undefined) return cached;
    const result = compute(key);
    results.set(key, result);
    return result;
  };
};

/** Like `memoise`, but computes the result again whenever the second argument has changed. */
export const memoiseLatest = <Key extends object, Input, Result>(
  compute: (key: Key, input: Input) => Result,
): ((key: Key, input: Input) => Result) => {
  const results = new WeakMap<Key, { readonly input: Input; readonly result: Result }>();
  return (key, input) => {
    const cached = results.get(key);
    if (cached && cached.input === input) return cached.result;
    const result = compute(key, input);
    results.set(key, { input, result });
    return result;
  };
};

/**
 * Returns a cache that keeps, for each key, the results of its `size` most recently used lists of
 * inputs. Inputs are compared by identity, and must include everything that `compute` depends on.
 */
export const createRecentCache = <Key extends object, Result>(size: number) => {
  const entriesOf = memoise((_: Key): { inputs: readonly unknown[]; result: Result }[] => []);
  return (key: Key, inputs: readonly unknown[], compute: () => Result): Result => {
    const entries = entriesOf(key);
    const index = entries.findIndex((one) => areIdentical(one.inputs, inputs));
    const entry = entries[index] ?? { inputs, result: compute() };
    for (let k = index < 0 ? Math.min(entries.length, size - 1) : index; k > 0; k -= 1)
      entries[k] = entries[k - 1] ?? entry;
    entries[0] = entry;
    return entry.result;
  };
};

const areIdentical = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((value, k) => value === b[k]);
