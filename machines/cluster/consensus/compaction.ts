/**
 * Decides when a snapshot replaces the committed entries, and which of them remain in the log.
 *
 * The log is limited by its number of entries and by their size. As in Raft's dissertation, section
 * 5.1.2, both limits grow with the previous snapshot, so that snapshots are only a small part of
 * what a node writes, however large the state is. Entries up to half of either limit remain, so that
 * a slightly lagging follower needs no snapshot.
 */

import type { Log } from '../../../protocol/cluster/stored-log.ts';
import { countChars, entriesAfter } from './log.ts';

/** The limit on entries is the larger of this, and one for each such part of the previous snapshot. */
const COUNT_LIMIT_MIN = 256;
const SNAPSHOT_CHARS_PER_ENTRY = 2_500;
/** The size limit is the larger of this length and a multiple of the previous snapshot's. */
const SIZE_LIMIT_CHARS_MIN = 1_000_000;
const EXPANSION_FACTOR = 4;

/**
 * Returns the last index that a snapshot at `commit` removes from the log, or undefined if no snapshot
 * is due.
 *
 * @param base The previous snapshot.
 */
export const planCompaction = (
  log: Log,
  base: { readonly index: number },
  commit: number,
): number | undefined => {
  const count = commit - base.index;
  const countMax = Math.max(
    COUNT_LIMIT_MIN,
    Math.floor(countChars(base) / SNAPSHOT_CHARS_PER_ENTRY),
  );
  // A longer log is measured less often, so that the mean cost of a commit does not grow with it.
  if (count < countMax && count % Math.ceil(count / COUNT_LIMIT_MIN)) return undefined;
  const chars = entriesAfter(log, base.index, count).reduce((sum, one) => sum + countChars(one), 0);
  const charsMax = Math.max(SIZE_LIMIT_CHARS_MIN, EXPANSION_FACTOR * countChars(base));
  if (count < countMax && chars < charsMax) return undefined;
  let offset = commit;
  let retainedChars = 0;
  for (const entry of entriesAfter(log, base.index, count).toReversed()) {
    retainedChars += countChars(entry);
    if (commit - offset >= countMax / 2 || retainedChars > charsMax / 2) break;
    offset -= 1;
  }
  return offset;
};
