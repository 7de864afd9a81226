/** Raises `mergeConflict` while a merge has left values that an operator must decide on. */

import {
  ACCEPT_MERGE_COMMAND,
  HISTORY_COMMAND,
} from '../../../protocol/district/alarms/alarm-advice.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { MERGE_SUBJECT } from '../../../protocol/district/log/merge-record.ts';
import { formatStoredText } from '../../../protocol/district/log/order-text.ts';
import { suggestCommand } from '../../../protocol/suggested-command.ts';
import { end } from '../../cluster/alarms/watcher.ts';
import { type NodeView, raise, type Watcher } from './watcher.ts';

const CONFLICT_REMEDY = `see ${suggestCommand(HISTORY_COMMAND)}, then give the command that should apply, or run ${suggestCommand(ACCEPT_MERGE_COMMAND)}`;

interface Merges {
  /** The conflicts that the alarm names. */
  readonly conflicts: string;
}

const compareConflicts = ({ state }: { readonly state?: State }, _: NodeView, known: Merges) => {
  if (!state?.merges) return undefined;
  const ofRegisters = (state.registers?.conflicts ?? []).map(({ text }) => text);
  const conflicts = [...state.merges.conflicts, ...ofRegisters].join('; ');
  if (conflicts === known.conflicts) return undefined;
  const change =
    conflicts === ''
      ? end('mergeConflict', MERGE_SUBJECT)
      : raise('mergeConflict', {
          about: MERGE_SUBJECT,
          cause: 'conflictingValues',
          reason: `${CONFLICT_REMEDY}. Conflicts: ${formatStoredText(conflicts)}`,
        });
  return { state: { conflicts }, changes: [change] };
};

export const mergesWatcher: Watcher<'merges', Merges> = {
  initial: { conflicts: '' },
  on: {
    'replica.committed': compareConflicts,
    'replica.restored': compareConflicts,
  },
};
