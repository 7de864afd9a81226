/**
 * Optimistic concurrency control for commands that replace a value by a modified copy of it. Such a
 * command names the value that it was derived from, as a comparison in an etcd transaction does.
 *
 * Only the leader compares, before it appends. Applying and merging ignore `basedOn`, so members of
 * earlier releases reach the same state.
 */
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import { digestOf } from '../../protocol/digest.ts';

/** Returns the field with which a command says that it was derived from `value`. */
export const deriveFrom = (value: State['plan' | 'timetable']): { basedOn: string } => ({
  basedOn: digestOf(value ?? null),
});

/** Returns the reason to refuse a command that would undo a change that its author has not seen. */
export const findOutdatedBase = (state: State, command: Command): string[] => {
  if (command.kind !== 'plan.adopt' && command.kind !== 'timetable.set') return [];
  if (command.basedOn === undefined) return [];
  const isPlan = command.kind === 'plan.adopt';
  const { basedOn: current } = deriveFrom(isPlan ? state.plan : state.timetable);
  const { basedOn: next } = deriveFrom(isPlan ? command.plan : command.timetable);
  // If another operator has made the same change, nothing is undone.
  if (current === command.basedOn || current === next) return [];
  return [`the ${isPlan ? 'plan' : 'timetable'} was changed meanwhile; run the command again`];
};
