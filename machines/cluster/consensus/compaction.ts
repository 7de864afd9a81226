/**
 * Decides when a snapshot replaces the committed entries, and which of them remain in the log.
 *
 * The log is limited by its number of entries and by their size. As in Raft's dissertation, section
 * 5.1.2, the size limit grows with the previous snapshot, so that snapshots are only a small part of
 * what a node writes, however large the state is. Entries up to half of either limit remain, so that
 * a slightly lagging follower needs no snapshot.
 */

import type { Log } from '../../../protocol/cluster/stored-log.ts';
import { countChars, entriesAfter } from './log.ts';

const ENTRIES_MAX = 256;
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
  const chars = entriesAfter(log, base.index, count).reduce((sum, one) => sum + countChars(one), 0);
  const charsMax = Math.max(SIZE_LIMIT_CHARS_MIN, EXPANSION_FACTOR * countChars(base));
  if (count < ENTRIES_MAX && chars < charsMax) return undefined;
  let offset = commit;
  let retainedChars = 0;
  for (const entry of entriesAfter(log, base.index, count).toReversed()) {
    retainedChars += countChars(entry);
    if (commit - offset >= ENTRIES_MAX / 2 || retainedChars > charsMax / 2) break;
    offset -= 1;
  }
  return offset;
};
