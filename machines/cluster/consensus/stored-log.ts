/** Evaluates the log in a store, of which a single node cannot know how much is committed. */

import type { Command, Entry, State, Voter } from '../../../protocol/cluster/log-commands.ts';
import type { Write } from '../../../protocol/cluster/requests.ts';
import type { Snapshot, StoredLog } from '../../../protocol/cluster/stored-log.ts';
import { createInitialState } from '../commands/cluster-commands.ts';
import { applyEntry, type StateMachine } from '../state-machine.ts';
import type { LogPosition } from './log.ts';
import { LOG_END, logKey } from './log.ts';

/** Applies all log entries, committed or not, and returns the resulting snapshot. */
export const replayStoredLog = <S extends State, C extends Command>(
  stateMachine: Pick<StateMachine<S, C>, 'apply'>,
  { base, first, entries }: StoredLog<S, C>,
  initialVoters: readonly Voter[] = [],
): Snapshot<S> => {
  const start = base ?? { index: 0, term: 0, state: createInitialState<S>(initialVoters) };
  const rest = entries.slice(Math.max(0, start.index + 1 - first));
  return {
    index: start.index + rest.length,
    term: rest.at(-1)?.term ?? start.term,
    state: rest.reduce(
      (state, { command }) => applyEntry(stateMachine, state, command),
      start.state,
    ),
  };
};

export const findStoredEnd = ({ base, first, entries }: StoredLog): LogPosition => ({
  index: Math.max(base?.index ?? 0, first + entries.length - 1),
  term: entries.at(-1)?.term ?? base?.term ?? 0,
});

/** An entry of a later term is never superseded: it has replaced the end of the stored log. */
export const isSuperseded = ({ index, term }: LogPosition, storedEnd: LogPosition): boolean =>
  index < storedEnd.index && term <= storedEnd.term;

/** Returns the index of the last entry that the stored snapshot does not cover, or 0 if none. */
export const findLastUnappliedIndex = ({ base, first, entries }: StoredLog): number => {
  const last = first + entries.length - 1;
  return last > (base?.index ?? 0) ? last : 0;
};

const parseIndex = (key: string): number =>
  key === LOG_END ? Number.POSITIVE_INFINITY : Number(key.slice(logKey(0).indexOf('/') + 1));

/**
 * Returns the stored log after a write of the replica, which either replaces the last entries, or
 * stores a snapshot and removes the first ones.
 */
export const applyLogWrite = <S extends State, C extends Command>(
  log: StoredLog<S, C>,
  { puts, removes: [removed] }: Pick<Write, 'puts' | 'removes'>,
): StoredLog<S, C> => {
  const snapshot = puts.find(({ key }) => key === 'base');
  // Each key holds the type that `StoredLog` declares for it.
  if (snapshot) {
    const count = Math.max(0, (removed ? parseIndex(removed.until) : 0) - log.first);
    const [base, entries] = [snapshot.value as Snapshot<S>, log.entries.slice(count)];
    return { base, first: entries.length > 0 ? log.first + count : base.index + 1, entries };
  }
  if (!removed) return log;
  const from = parseIndex(removed.from);
  const kept = log.entries.slice(0, Math.max(0, from - log.first));
  const entries = kept.concat(puts.map(({ value }) => value as Entry<C>));
  return { base: log.base, first: from - kept.length, entries };
};
