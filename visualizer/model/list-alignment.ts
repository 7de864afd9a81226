/**
 * Pairs the items of two versions of a list, so that removing the first item does not look like a
 * change of all the others.
 */
import { diffArrays } from 'diff';

/** The time grows with the number of insertions and removals. Beyond this, items pair by position. */
const EDITS_MAX = 1_000;

/** An item without an identity equals no other. */
type Identities = readonly (string | undefined)[];

/** The positions of an item in both versions. One is undefined if it was added or removed. */
export type Pair = readonly [before: number | undefined, after: number | undefined];

/** Returns a pair for every item, in order. Between two equal items, the others pair by position. */
export const alignLists = (before: Identities, after: Identities): Pair[] => {
  const toTokens = (list: Identities) => list.map((identity) => identity ?? Symbol());
  const changes = diffArrays(toTokens(before), toTokens(after), { maxEditLength: EDITS_MAX }) ?? [];
  const pairs: Pair[] = [];
  let [x, y] = [0, 0];
  const pairUpTo = (endX: number, endY: number) => {
    while (x < endX || y < endY)
      pairs.push([x < endX ? x++ : undefined, y < endY ? y++ : undefined]);
  };
  let [removedCount, addedCount] = [0, 0];
  for (const { added, removed, count } of changes) {
    if (added) addedCount += count;
    else if (removed) removedCount += count;
    else {
      pairUpTo(x + removedCount, y + addedCount);
      pairUpTo(x + count, y + count);
      [removedCount, addedCount] = [0, 0];
    }
  }
  pairUpTo(before.length, after.length);
  return pairs;
};
