/** The message types that the sequence diagram displays, including those that have yet to occur. */
import type { MessageType } from '../../../protocol/district/events/messages.ts';

export interface TypeSelection {
  readonly isShownByDefault: boolean;
  readonly exceptions: readonly string[];
}

export const selectAllExcept = (exceptions: readonly string[]): TypeSelection => ({
  isShownByDefault: true,
  exceptions,
});

export const selectOnly = (exceptions: readonly string[]): TypeSelection => ({
  isShownByDefault: false,
  exceptions,
});

/** Formats a selection for the address, such as `only election.vote` or `except detector.beat`. */
export const formatTypeSelection = (selection: TypeSelection | undefined): string | undefined =>
  selection && [selection.isShownByDefault ? 'except' : 'only', ...selection.exceptions].join(' ');

export const parseTypeSelection = (text = ''): TypeSelection | undefined => {
  const [rule, ...exceptions] = text.split(' ');
  if (rule === 'only') return selectOnly(exceptions);
  return rule === 'except' ? selectAllExcept(exceptions) : undefined;
};

export const isTypeShown = (
  { isShownByDefault, exceptions }: TypeSelection,
  type: string,
): boolean => isShownByDefault !== exceptions.includes(type);

/** Hides the types if all of them are shown, and otherwise shows them. */
export const toggleTypes = (selection: TypeSelection, types: readonly string[]): TypeSelection => {
  const { isShownByDefault, exceptions } = selection;
  const areShown = types.every((type) => isTypeShown(selection, type));
  const others = exceptions.filter((type) => !types.includes(type));
  return {
    isShownByDefault,
    exceptions: areShown === isShownByDefault ? [...others, ...types] : others,
  };
};

/** The groups of types that have a filter of their own. */
export const MESSAGE_KINDS = {
  Elections: [
    'election.poll',
    'election.lean',
    'election.claim',
    'election.vote',
    'election.handover',
  ],
  'Log replication': ['replica.prepare', 'replica.ack', 'replica.nack', 'replica.chunk'],
  Heartbeats: ['detector.beat'],
} satisfies Record<string, readonly MessageType[]>;

export const RAFT_SELECTION = selectOnly([
  ...MESSAGE_KINDS.Elections,
  ...MESSAGE_KINDS['Log replication'],
]);

/** For a cluster that has neither elected nor committed lately. */
export const IDLE_SELECTION = toggleTypes(RAFT_SELECTION, MESSAGE_KINDS.Heartbeats);
