/**
 * Joins the histories of two clusters. An entry of the other cluster gets a new number, so the
 * numbers of this one stay valid. A large entry travels in pieces, each with some of its changes.
 */

import { readAudit } from '../../../protocol/cluster/audit.ts';
import { omit } from '../../../protocol/collections.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import { type HistoryEntry, listHistory } from '../../../protocol/district/log/history.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { hasDetailedHistory, measureChars, withHistory } from './retention.ts';
import { CHANGE_CHARS_MAX } from './state-changes.ts';

const identify = memoise(({ kind, text, by }: HistoryEntry) => canonicalJson([kind, text, by]));

export const splitEntry = (entry: HistoryEntry): HistoryEntry[] => {
  const { changes = [] } = entry;
  if (changes.length < 2 || measureChars(changes) <= CHANGE_CHARS_MAX) return [entry];
  const half = Math.ceil(changes.length / 2);
  return [changes.slice(0, half), changes.slice(half)].flatMap((some) =>
    splitEntry({ ...entry, changes: some }),
  );
};

const listNewChanges = (own: HistoryEntry, { changes = [] }: HistoryEntry) => {
  const known = new Set(own.changes?.map(canonicalJson));
  return changes.filter((change) => !known.has(canonicalJson(change)));
};

/** Returns the entries and pieces of `theirs` that the history lacks. */
export const listNewHistory = (state: State, theirs: readonly HistoryEntry[] = []) => {
  const known = new Map(listHistory(state).map((entry) => [identify(entry), entry]));
  return theirs.filter((entry) => {
    const own = known.get(identify(entry));
    return !own || listNewChanges(own, entry).length > 0;
  });
};

const joinEntries = (own: readonly HistoryEntry[], added: readonly HistoryEntry[]) => {
  const entries = [...own];
  const positions = new Map(entries.map((entry, k) => [identify(entry), k]));
  for (const piece of added) {
    const position = positions.get(identify(piece)) ?? entries.length;
    const known = entries[position];
    positions.set(identify(piece), position);
    entries[position] = known
      ? { ...known, changes: [...(known.changes ?? []), ...listNewChanges(known, piece)] }
      : omit(piece, ['number']);
  }
  return entries;
};

const timeOf = ({ by }: HistoryEntry) => readAudit(by).atMs ?? Number.MAX_SAFE_INTEGER;

/** Adds another cluster's entries in the order of their times, and then the merge's own `reports`. */
export const mergeHistory = (
  state: State,
  theirs: readonly HistoryEntry[] | undefined,
  reports: readonly HistoryEntry[],
): State => {
  const added = listNewHistory(state, theirs);
  if (added.length + reports.length === 0) return state;
  const own = listHistory(state);
  const both = hasDetailedHistory(state) ? joinEntries(own, added) : [...own, ...added];
  const ordered = added.length > 0 ? both.sort((a, b) => timeOf(a) - timeOf(b)) : both;
  return withHistory(state, [...ordered, ...reports]);
};
