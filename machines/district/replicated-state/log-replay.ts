/**
 * Separates the past from the present after a restart. A store does not record the commit index, so
 * a restarted replica emits its snapshot, and then each stored entry again as a leader confirms it.
 * The leader confirms one batch per heartbeat, and a node without a leader stays at its snapshot.
 *
 * Every state before the end of the stored log has been superseded, so no machine may take a plan,
 * a preemption, an override or a description from it.
 */

import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { Snapshot, StoredLog } from '../../../protocol/district/log/stored-log.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';
import { isSuperseded, replayStoredLog } from '../../cluster/consensus/stored-log.ts';
import { adjustPlan, runningPlanOf } from '../commands/adjustments.ts';
import { evaluate } from './apply-command.ts';

type LogEvent = FactOf<'replica.committed' | 'replica.restored'>;

/** Applies all entries of a stored log, committed or not, and returns the resulting snapshot. */
export const replayLog = (log: StoredLog, initialVoters?: readonly Voter[]): Snapshot =>
  replayStoredLog({ apply: evaluate }, log, initialVoters);

/**
 * Hides the replay from a machine that follows commands: drops the superseded events, and turns the
 * event that ends the replay into a snapshot.
 */
export const skipReplay = (event: LogEvent, storedEnd?: LogPosition): LogEvent | undefined => {
  const { index, term, state, at } = event;
  if (!storedEnd || !state || index > storedEnd.index) return event;
  if (isSuperseded(event, storedEnd)) return undefined;
  return { type: 'replica.restored', index, term, state, at };
};

/** Returns the plan that an event puts in force, if any, with the leader's adjustments. */
export const findNewPlan = (
  event: LogEvent | FactOf<'timetable.selected'>,
  storedEnd?: LogPosition,
): Plan | undefined => {
  if (event.type === 'timetable.selected') return event.plan;
  const current = skipReplay(event, storedEnd);
  if (current?.type === 'replica.restored') return runningPlanOf(current.state);
  if (current?.command.kind !== 'plan.adopt') return undefined;
  return adjustPlan(planOf(current.command), current.state ?? {});
};
