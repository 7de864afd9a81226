/** Describes the end of a node's log for the journal, with the operators' uncommitted commands. */
import { lastIndexOf } from '../../../machines/cluster/consensus/log.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import type { LogTail } from '../../../protocol/district/journal/journal.ts';
import {
  formatLogCommand,
  isOperatorCommand,
} from '../../../protocol/district/log/command-traits.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';

/** Number of entries whose terms are listed. */
const TERMS_MAX = 16;

/** A leader also adopts plans by itself, and those carry no request id. */
const isFromOperator = (command: Command): boolean =>
  isOperatorCommand(command) &&
  (command.kind !== 'plan.adopt' || requestIdOf(command) !== undefined);

export const describeLogTail = ({ log, durable, commit }: Replica): LogTail => {
  const last = lastIndexOf(log);
  const entries = log.entries.slice(-TERMS_MAX);
  const pending = entries.flatMap(({ command }, k) => {
    const index = last - entries.length + 1 + k;
    return index > commit && isFromOperator(command)
      ? [{ index, text: formatLogCommand(command) }]
      : [];
  });
  const terms = entries.map(({ term }) => term);
  return { last, terms, stored: durable, commit, ...(pending.length > 0 && { pending }) };
};
