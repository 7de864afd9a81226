/** The stored forms of a district's replicated state. */
import type * as cluster from '../../cluster/stored-log.ts';
import type { Command, State } from './log-commands.ts';

export type Snapshot = cluster.Snapshot<State>;
export type StoredLog = cluster.StoredLog<State, Command>;
