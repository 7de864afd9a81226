/** What a module in this folder states about each of its commands. */
import type {
  Decoded,
  DecodedCommand,
  DecodedKind,
} from '../../../protocol/district/log/decoded-command.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Target } from '../../../protocol/district/log/registers.ts';
import { descriptionOf, intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { KnownTarget } from '../registers/register-values.ts';

/** The states before and after a valid command. */
export interface StateChange {
  readonly before: State;
  readonly after: State;
}

interface RegisterWrites<C> {
  /** Returns the registers that the command sets. */
  readonly listTargets: (command: C, change: StateChange) => KnownTarget[];
  /**
   * Returns what the command sets in a register, whoever gave it, or undefined for a cancellation. Concurrent
   * commands conflict if this differs.
   */
  readonly contentOf: (command: C, target: Target) => object | string | undefined;
}

export interface CommandHandler<C> {
  /** Returns the reasons why the command is invalid. It then has no effect on any node. */
  readonly validate: (state: State, command: C) => string[];
  /** Returns the state after a valid command. */
  readonly apply: (state: State, command: C) => State;
  /** Null if a merge does not carry the command into another cluster. */
  readonly writes: RegisterWrites<C> | null;
}

export type CommandHandlers<Kind extends DecodedKind> = {
  readonly [K in Kind]: CommandHandler<Decoded<K>>;
};

/** Checks that the intersection which a command names is on the roster. */
export const validateIntersection = (
  state: State,
  { intersection }: { readonly intersection: string },
): string[] => {
  if (descriptionOf(state, intersection)) return [];
  const ids = intersectionsOf(state).map(({ id }) => id);
  return [`no intersection ${intersection} in this district; it has ${ids.sort().join(', ')}`];
};

/** A valid command, with the states before and after it. */
export interface Transition extends StateChange {
  readonly command: Command;
  readonly decoded: DecodedCommand;
}
