/**
 * The Raft log as immutable plain data: the entries that have not been compacted. Indices start at
 * 1 (Raft section 5.3). Index 0 with term 0 represents the cluster bootstrap.
 */

import type { Command, Entry } from '../../../protocol/cluster/log-commands.ts';
import type { Log } from '../../../protocol/cluster/stored-log.ts';

/** Identifies an entry: logs that share it are equal up to it (Raft's Log Matching property). */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

export const lastIndexOf = (log: Log): number => log.offset + log.entries.length;

export const lastTermOf = (log: Log): number => log.entries.at(-1)?.term ?? log.offsetTerm;

/**
 * Returns the term of the entry at `index`, or undefined if the log does not contain that index.
 */
export const termAt = (log: Log, index: number): number | undefined =>
  index === log.offset ? log.offsetTerm : log.entries[index - log.offset - 1]?.term;

/** Returns at most `max` entries after `index`. */
export const entriesAfter = <C extends Command>(
  log: Log<C>,
  index: number,
  max: number,
): readonly Entry<C>[] => log.entries.slice(index - log.offset, index - log.offset + max);

/** Returns a copy of the log in which everything after `index` is replaced by `entries`. */
export const replaceAfter = (log: Log, index: number, entries: readonly Entry[]): Log => {
  const isAppended = index === lastIndexOf(log);
  const retained = isAppended ? log.entries : log.entries.slice(0, index - log.offset);
  const replaced = { ...log, entries: retained.concat(entries) };
  const cached = voterChangeCache.get(log);
  // Most updates are appends, so search only the new entries for a voter change.
  if (isAppended && cached !== undefined) {
    const last = findLastVoterChange(entries);
    voterChangeCache.set(replaced, last < 0 ? cached : retained.length + last);
  }
  return replaced;
};

/**
 * Caches the position of the last voter change in each log. Logs are immutable, so the cache needs
 * no invalidation.
 */
const voterChangeCache = new WeakMap<Log, number>();

const findLastVoterChange = (entries: readonly Entry[]): number => {
  for (let k = entries.length - 1; k >= 0; k -= 1) {
    if (entries[k]?.command.kind === 'voters.change') return k;
  }
  return -1;
};

/** Returns the position of the last voter change in `log.entries`, or -1 if there is none. */
export const lastVoterChangeOf = (log: Log): number => {
  const cached = voterChangeCache.get(log);
  if (cached !== undefined) return cached;
  const last = findLastVoterChange(log.entries);
  voterChangeCache.set(log, last);
  return last;
};

/**
 * Returns a copy of the log without the entries up to and including `index`, which a snapshot
 * covers.
 */
export const dropThrough = (log: Log, index: number): Log => ({
  offset: index,
  offsetTerm: termAt(log, index) ?? log.offsetTerm,
  entries: log.entries.slice(index - log.offset),
});

const charsCache = new WeakMap<object, number>();

/** Returns the length of an entry or a snapshot as JSON. */
export const countChars = (value: object): number => {
  const cached = charsCache.get(value);
  if (cached !== undefined) return cached;
  const { length } = JSON.stringify(value);
  charsCache.set(value, length);
  return length;
};

/** Returns the storage key of the entry at `index`. Keys sort in log order. */
export const logKey = (index: number): string => `log/${String(index).padStart(12, '0')}`;
/** Upper bound for key ranges: sorts after every log key. */
export const LOG_END = 'log/~';
