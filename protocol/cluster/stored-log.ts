/** The stored forms of the replicated state. */
import type { Entry, State } from './log-commands.ts';

/** The replicated state at `index`. It replaces all entries up to that index. */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly state: State;
}

/** The snapshot and log entries loaded from the store after a restart. */
export interface StoredLog {
  readonly base: Snapshot | null;
  /** Log index of the first element of `entries`, which are consecutive. */
  readonly first: number;
  readonly entries: readonly Entry[];
}
