/** Undoes an entry of the history on behalf of an operator. The session needs the history. */

import { isPlanReleased } from '../../../machines/district/commands/plan-ids.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import { readAudit } from '../../../protocol/cluster/audit.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import { listHistory } from '../../../protocol/district/log/history.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Dispatch } from '../operator/command-runner.ts';
import type { DistrictSession } from '../operator/district-session.ts';
import type { PlanResult } from '../operator/plan-adoption.ts';
import { commitTimings } from '../operator/plan-change.ts';
import { requireActivePlan } from '../operator/plan-proposal.ts';
import type { ChangeRow } from './change-rows.ts';
import { deriveUndo } from './undo.ts';

export interface UndoResult extends PlanResult {
  readonly undone: number;
  readonly changes: readonly ChangeRow[];
}

interface UndoRequest {
  readonly number: number;
  /** The time of the entry as the user saw it listed. A merge may have given its number to another. */
  readonly atMs?: number | undefined;
  readonly reason?: string | undefined;
}

/** Returns the plan that runs after some commands, with the intersections that must confirm it. */
const findChangedTimings = (state: State, commands: readonly Command[]): Plan => {
  const before = planOf(state);
  const after = requireActivePlan(commands.reduce((next, command) => apply(next, command), state));
  // The leader replaces a released plan at once.
  if (isPlanReleased(after)) return { ...after, intersections: [] };
  const kept = new Set(before?.id === after.id ? before.intersections.map(canonicalJson) : []);
  const intersections = after.intersections.filter((one) => !kept.has(canonicalJson(one)));
  return { ...after, intersections };
};

/** Like an edit, an undo ends when the lamps follow whatever it changes in the running plan. */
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
  const dispatch = commitTimings(session, commands, findChangedTimings(session.state(), commands));
  return {
    ...dispatch,
    result: () => ({ ...dispatch.result(), undone: number, changes: undo.changes }),
  };
};
