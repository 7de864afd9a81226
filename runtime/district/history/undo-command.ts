/** Undoes an entry of the history on behalf of an operator. The session needs the history. */

import { runsNamedPlan } from '../../../machines/district/commands/plan-ids.ts';
import { readAudit } from '../../../protocol/cluster/audit.ts';
import { listHistory } from '../../../protocol/district/log/history.ts';
import { OperatorError, UnknownOutcomeError } from '../../files/operator-error.ts';
import type { Dispatch } from '../operator/command-runner.ts';
import type { DistrictSession } from '../operator/district-session.ts';
import { withObstacleSurvey } from '../operator/obstacle-survey.ts';
import type { ChangeRow } from './change-rows.ts';
import { deriveUndo } from './undo.ts';

export interface UndoResult {
  readonly undone: number;
  readonly changes: readonly ChangeRow[];
  /** The log index of the last command. Absent if the old values were in force already. */
  readonly index?: number;
  readonly commitMs?: number;
  /** The intersections whose running timing changes, but which cannot follow it yet. */
  readonly obstructed: readonly string[];
}

interface UndoRequest {
  readonly number: number;
  /** The time of the entry as the user saw it listed. A merge may have given its number to another. */
  readonly atMs?: number | undefined;
  readonly reason?: string | undefined;
}

export const undoEntry = async (
  session: DistrictSession,
  { number, atMs, reason }: UndoRequest,
): Promise<Dispatch<UndoResult>> => {
  const { client } = session;
  await client.catchUp?.();
  const entry = listHistory(session.state()).find((one) => one.number === number);
  if (entry && atMs !== undefined && readAudit(entry.by).atMs !== atMs)
    throw new OperatorError('the entries have new numbers after a merge; list the history again');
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
  const running = session.state().plan;
  const intersections = undo.changes.flatMap(({ plan, intersections: ids }) =>
    plan === undefined || (running && runsNamedPlan(running, plan)) ? ids : [],
  );
  const result = () => ({
    undone: number,
    changes: undo.changes,
    ...committed,
    obstructed: [...new Set(intersections)].filter((id) =>
      session.findObstacle(id, { ignores: ['startUp'] }),
    ),
  });
  return withObstacleSurvey(session, { send, result }, { intersections });
};
