/**
 * What the cluster asks of the replicated state machine that it runs, as Raft uses the term. A district
 * is one such machine, and an application's member another. `README.md` has a counter as an example.
 *
 * All functions are pure, and states and commands are immutable JSON.
 */
import type { Command, CommandSchemas, Entry, State } from '../../protocol/cluster/log-commands.ts';
import type { Log } from '../../protocol/cluster/stored-log.ts';
import type { TSchema } from '../../protocol/schema.ts';

export interface StateMachine<S extends State = State, C extends Command = Command> {
  /** The commands that may be proposed. They include `clusterCommands`, possibly with more fields. */
  readonly commands: CommandSchemas;
  /**
   * Returns the next state, and leaves the cluster's commands to `applyClusterCommand`. The leader
   * appends no command that this refuses, and a refused entry has no effect on any node.
   */
  apply(state: S, command: C): S | Refusal;

  /** Checks a proposal on the leader only, so stored entries keep their effect if a rule changes. */
  refuse?(command: C, state: S, leader: Leader<C>): Refusal | undefined;
  /** Returns what the leader appends for an accepted command or `term.open`. Defaults to just that. */
  expand?(command: C, state: S, leader: Leader<C>): readonly C[];

  /** A follower reads a snapshot as JSON, and installs it only if it matches this schema. */
  readonly stateSchema: TSchema;
  /** Returns the JSON of a snapshot for a follower. Defaults to the whole state. */
  writeSnapshot?(state: S, request: { readonly omitsHistory?: boolean }): string;
  /** False if a leader's snapshot lacks something of the state that this follower has committed. */
  continues?(snapshot: S, committed: S): boolean;

  /** True if `replica.committed` is to say when the entry was appended. */
  isTimed?(command: C): boolean;
  /** True if the command can change so much that `replica.restored` is to follow its commit. */
  isRestoring?(command: C, before: S, after: S): boolean;
  /** Returns the digests that `peer` emits in `replica.behind`, ahead of entries that it has missed. */
  describeBacklog?(state: S, peer: string, missed: readonly Entry<C>[]): string[] | undefined;
}

export interface Refusal {
  readonly problems: readonly string[];
  /** Lets a program act on the refusal. */
  readonly code?: string;
}

/** The replica that appends a command. The `state` beside it includes its uncommitted entries. */
export interface Leader<C extends Command = Command> {
  readonly id: string;
  readonly store: string;
  readonly incarnation?: number;
  readonly term: number;
  readonly log: Log<C>;
}

export const isRefusal = (result: State | Refusal): result is Refusal => 'problems' in result;

/** Returns the state after an entry. */
export const applyEntry = <S extends State, C extends Command>(
  stateMachine: Pick<StateMachine<S, C>, 'apply'>,
  state: S,
  command: C,
): S => {
  const result = stateMachine.apply(state, command);
  return isRefusal(result) ? state : result;
};

/**
 * Caches the results of `apply` by the identity of its arguments. A leader applies a command when it
 * validates it and again when it commits it, and simulated nodes all apply the same commands.
 *
 * Both keys are weak. A state may hold earlier commands, so an entry that held its state strongly
 * would keep every earlier state alive.
 */
export const memoiseApply = <S extends State, C extends Command>(
  apply: (state: S, command: C) => S | Refusal,
): typeof apply => {
  const results = new WeakMap<S, WeakMap<C, S | Refusal>>();
  return (state, command) => {
    const byCommand = results.get(state) ?? new WeakMap<C, S | Refusal>();
    const result = byCommand.get(command) ?? apply(state, command);
    results.set(state, byCommand.set(command, result));
    return result;
  };
};
