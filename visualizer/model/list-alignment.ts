/**
 * Pairs the items of two versions of a list, so that removing the first item does not look like a
 * change of all the others. It finds their longest common subsequence with the greedy algorithm of
 * Myers, "An O(ND) Difference Algorithm and Its Variations" (1986).
 */

/** The time grows with the number of insertions and removals. Beyond this, items pair by position. */
const EDITS_MAX = 1_000;

/** An item without an identity equals no other. */
type Identities = readonly (string | undefined)[];

/** The positions of an item in both versions. One is undefined if it was added or removed. */
export type Pair = readonly [before: number | undefined, after: number | undefined];

/** `length` items that are equal in both versions, and end before the positions `x` and `y`. */
interface Run {
  readonly x: number;
  readonly y: number;
  readonly length: number;
  readonly previous: Run | undefined;
}

/** Returns the last of the runs that make up the subsequence. */
const findLastRun = (before: Identities, after: Identities): Run | undefined => {
  /** The run that has come furthest on each diagonal `x - y`. */
  const furthest = new Map<number, Run>();
  for (let edits = 0; edits <= EDITS_MAX; edits += 1)
    for (let diagonal = -edits; diagonal <= edits; diagonal += 2) {
      const [left, above] = [furthest.get(diagonal - 1), furthest.get(diagonal + 1)];
      const isRemoval = left !== undefined && (above === undefined || left.x >= above.x);
      const start = isRemoval ? left.x + 1 : (above?.x ?? 0);
      let x = start;
      while (before[x] !== undefined && before[x] === after[x - diagonal]) x += 1;
      const run = { x, y: x - diagonal, length: x - start, previous: isRemoval ? left : above };
      if (run.x >= before.length && run.y >= after.length) return run;
      furthest.set(diagonal, run);
    }
  return undefined;
};

/** Returns a pair for every item, in order. Between two equal items, the others pair by position. */
export const alignLists = (before: Identities, after: Identities): Pair[] => {
  const runs: Run[] = [];
  for (let run = findLastRun(before, after); run; run = run.previous)
    if (run.length > 0) runs.push(run);
  const pairs: Pair[] = [];
  let [x, y] = [0, 0];
  const pairUpTo = (endX: number, endY: number) => {
    while (x < endX || y < endY)
      pairs.push([x < endX ? x++ : undefined, y < endY ? y++ : undefined]);
  };
  for (const run of runs.reverse()) {
    pairUpTo(run.x - run.length, run.y - run.length);
    pairUpTo(run.x, run.y);
  }
  pairUpTo(before.length, after.length);
  return pairs;
};
