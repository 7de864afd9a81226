/** Undoes an entry of the history on behalf of an operator. The session needs the history. */

import { OperatorError, UnknownOutcomeError } from '../../files/operator-error.ts';
import type { Dispatch } from '../operator/command-runner.ts';
import type { DistrictSession } from '../operator/district-session.ts';
import type { ChangeRow } from './change-rows.ts';
import { deriveUndo } from './undo.ts';

export interface UndoResult {
  readonly undone: number;
  readonly changes: readonly ChangeRow[];
  /** The log index of the last command. Absent if the old values were in force already. */
  readonly index?: number;
  readonly commitMs?: number;
}

export const undoEntry = async (
  session: DistrictSession,
  number: number,
  reason?: string,
): Promise<Dispatch<UndoResult>> => {
  const { client } = session;
  await client.catchUp?.();
  const undo = deriveUndo(session.state(), number, Date.now());
  if ('code' in undo) throw new OperatorError(`entry ${number} cannot be undone: ${undo.problem}`);
  const by = { ...client.author(), reason: `undoes entry ${number}${reason ? `: ${reason}` : ''}` };
  const commands = undo.commands.map((command) => ({ ...command, by }));
  for (const command of commands) client.assertAllowed?.(command);
  let committed: { index: number; commitMs: number } | undefined;
  const send = async () => {
    for (const command of commands) {
      const { index, ms } = await client.commit(command).catch((error: unknown) => {
        if (!committed || !(error instanceof OperatorError)) throw error;
        throw new UnknownOutcomeError(`${error.message}\nA part is undone; run the command again.`);
      });
      committed = { index, commitMs: (committed?.commitMs ?? 0) + ms };
    }
  };
  return { send, result: () => ({ undone: number, changes: undo.changes, ...committed }) };
};
