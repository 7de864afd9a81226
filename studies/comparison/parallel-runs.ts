/** Runs the simulations of a study concurrently, with a limit on the number that run at once. */

/**
 * Calls `run` for every item, at most `jobs` at a time, and returns the results in the order of the
 * items. After a failure, it starts no further run, waits for the running ones, and then rejects.
 */
export const runInParallel = async <Item, Result>(
  items: readonly Item[],
  jobs: number,
  run: (item: Item) => Promise<Result>,
): Promise<Result[]> => {
  const queue = items.entries();
  const results: Result[] = [];
  const errors: unknown[] = [];
  const work = async () => {
    for (const [index, item] of queue) {
      if (errors.length > 0) return;
      try {
        results[index] = await run(item);
      } catch (error) {
        errors.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, items.length) }, work));
  if (errors.length > 0) throw errors[0];
  return results;
};
