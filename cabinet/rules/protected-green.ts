/**
 * Handles a green that changes from protected to permissive. When the opposing movement starts,
 * vehicles that entered on the protected green may still be in the junction. The signal group
 * therefore passes through amber and red, and the opposing movement waits until the junction is
 * clear.
 * Nodes schedule this transition themselves, but the driver does not rely on that. If a node schedules
 * a continuous green, the driver inserts the amber itself. Subsequent greens start later and
 * keep their minimum duration. New sequences are still validated against the node's original
 * schedule, so that they are not rejected because of a delay that the node cannot know about.
 */
import type { Timeline } from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { Group } from '../../protocol/district/district.ts';
import { type ConflictTable, isGreen, isSteadyGreen } from './conflict-table.ts';
import type { HeadState } from './head-state.ts';
import { type Priority, priorityOf } from './lamp-priority.ts';
import { type TargetState, TOLERANCE_MS, targetStateAt } from './timeline.ts';
import { durationsOf } from './timing-rules.ts';

/**
 * Minimum red time when the driver interrupts a green that changes from protected to permissive. It
 * applies even if the signal group's red clearance is shorter.
 */
export const MIN_RED_BEFORE_RESUME_MS = 1_000;

/**
 * Another signal group of the same intersection, with the priority that it currently gives to road
 * users and the lamp state that it is scheduled to show.
 */
export interface OtherGroup {
  readonly group: string;
  readonly priority: Priority;
  readonly target: TargetState;
  /** The time from which this group could start without endangering the protected traffic. */
  readonly clearMs: number;
}

/**
 * Returns true if the green of `group` turns from protected to permissive while a conflicting
 * movement starts or becomes protected. That movement would endanger the vehicles that entered on
 * the protected green.
 */
export const hasConflictingStart = (
  table: ConflictTable,
  { group, target }: { readonly group: string; readonly target: TargetState },
  others: readonly OtherGroup[],
): boolean => {
  const conflictsWith = ({ group: other }: OtherGroup, priority: Priority) =>
    table.hasConflict({ group, priority: 'protected' }, { group: other, priority });
  return others.some((other) => {
    const { nextGreen, lamp } = other.target;
    if (conflictsWith(other, other.priority)) return false;
    if (isSteadyGreen(lamp) && conflictsWith(other, priorityOf(lamp))) return true;
    const untilMs = Math.min(target.greenUntilMs, other.clearMs - TOLERANCE_MS);
    const startsTooSoon = nextGreen !== undefined && nextGreen.fromMs < untilMs;
    return startsTooSoon && conflictsWith(other, priorityOf(nextGreen.lamp));
  });
};

/**
 * Returns the clearance time for vehicles that entered on a protected green: amber plus red
 * clearance.
 */
export const computeClearanceMs = (group: Group): number => {
  const { amberMs, redClearanceMs } = durationsOf(group);
  return amberMs + redClearanceMs;
};

/**
 * Returns the state that a signal group would have if the driver had not interrupted its green with
 * amber and red. New lamp sequences are validated against this state. `greenSinceMs` is the start
 * of the green, and `accepted` is the signal group's current schedule.
 */
export const computePlannedState = (
  shown: HeadState,
  greenSinceMs: number | undefined,
  { accepted, nowMs }: { readonly accepted: Timeline | undefined; readonly nowMs: number },
): HeadState => {
  const { lamp, fromMs } = targetStateAt(accepted, nowMs);
  if (greenSinceMs === undefined || !isGreen(lamp)) return shown;
  return {
    ...shown,
    lamp,
    priority: priorityOf(lamp, 'yielding'),
    sinceMs: fromMs,
    dueMs: fromMs,
    greenSinceMs,
    previousPriority: 'none',
  };
};
