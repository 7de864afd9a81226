/** The forms of the log and of the replicated state, in memory and in a store. */
import type { Command, Entry, State } from './log-commands.ts';

/** The replicated state at `index`. It replaces all entries up to that index. */
export interface Snapshot<S extends State = State> {
  readonly index: number;
  readonly term: number;
  readonly state: S;
}

/** The snapshot and log entries loaded from the store after a restart. */
export interface StoredLog<S extends State = State, C extends Command = Command> {
  readonly base: Snapshot<S> | null;
  /** Log index of the first element of `entries`, which are consecutive. */
  readonly first: number;
  readonly entries: readonly Entry<C>[];
}

export interface Log<C extends Command = Command> {
  /** Index and term of the entry that precedes the first retained entry. */
  readonly offset: number;
  readonly offsetTerm: number;
  readonly entries: readonly Entry<C>[];
}
