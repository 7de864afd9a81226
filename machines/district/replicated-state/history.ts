/**
 * Keeps the most recent operator commands and their authors in the replicated state, where they
 * survive log compaction. No decision depends on the history.
 */
import { HISTORY_MAX, readAudit } from '../../../protocol/cluster/audit.ts';
import { formatStoredCommand } from '../../../protocol/district/log/command-traits.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';

/** Maximum length of the description of a command. */
const TEXT_CHARS_MAX = 300;

/**
 * Appends a command that has audit data. Transit priority is omitted, because buses would displace
 * all other commands within hours.
 */
export const recordInHistory = (state: State, command: Command): State => {
  if (!('by' in command) || command.kind === 'priority.call') return state;
  const text = formatStoredCommand(command).slice(0, TEXT_CHARS_MAX);
  // Stored states and the previous release record this kind, and not the decoded one.
  const kind = 'acknowledges' in command ? 'alarm.acknowledge' : command.kind;
  const earlier = (state.history ?? []).slice(1 - HISTORY_MAX);
  return { ...state, history: [...earlier, { kind, text, by: readAudit(command.by) }] };
};
