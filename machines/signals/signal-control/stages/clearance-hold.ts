/**
 * The clearance hold: delays the next green while a vehicle that conflicts with it may still be
 * inside the intersection. The hold only adds to the intergreens, and never replaces them. Pure
 * helper functions for `phases.ts`.
 */
import type { Intersection } from '../../../../protocol/district/district.ts';
import {
  type GreenTimes,
  openGreenOf,
  postponeStarts,
} from '../../intersection-model/green-times.ts';
import type { Green } from '../../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { type ControllerState, TIMER_MARGIN_MS } from './splits.ts';
import { COMMAND_LEAD_MS } from './stage-change.ts';
import { computeLatenessMs, findDeadlines } from './waiting-limit.ts';

/**
 * Maximum time by which the next green is delayed while a vehicle is still inside the intersection.
 * The alternative, a red clearance sized for the slowest vehicle, would lose time at every stage
 * change.
 */
const MAX_CLEARANCE_WAIT_MS = 6000;
/**
 * Maximum time by which a green can be postponed while a vehicle is still inside the intersection.
 * Includes a margin for late timers.
 */
export const GREEN_DELAY_MS_MAX = MAX_CLEARANCE_WAIT_MS + TIMER_MARGIN_MS;
/**
 * To postpone a green, the new lamp sequence must reach the lamp driver at least this many
 * milliseconds before the green would start.
 */
const DELAY_NOTICE_MS = 100;

type Update = Pick<TrafficEstimate, 'inside' | 'insideGroups' | 'stepS'> & { readonly at: number };

/**
 * Delays the next green until the next sensor update because a conflicting vehicle is still inside
 * the intersection. Returns null if no delay is needed, if it is too late to delay the green, or if
 * the maximum delay or the waiting limit has been reached.
 */
export const delayForClearance = (
  state: ControllerState,
  next: Green,
  { inside, insideGroups, stepS, at }: Update,
): Green | null => {
  if (inside === 0) return null;
  const period = { atMs: at + DELAY_NOTICE_MS, untilMs: at + stepS * 1000 + COMMAND_LEAD_MS };
  const times = postponeStarts(state.intersection, next.times, period);
  const starting = Object.keys(times).filter(
    (group) => openGreenOf(times, group)?.fromMs !== openGreenOf(next.times, group)?.fromMs,
  );
  const change = { times: next.times, starting, at };
  if (insideGroups?.every((group) => !isInTheWay(state.intersection, group, change))) return null;
  const startOf = (all: GreenTimes, group: string) => openGreenOf(all, group)?.fromMs ?? 0;
  const startsMs = starting.map((group) => startOf(times, group));
  const delayMs = Math.max(next.fromMs, ...startsMs) - next.fromMs;
  // A green with a short intergreen is held too, although the rest of its stage starts no later.
  const heldMs = Math.max(0, ...starting.map((id) => startOf(times, id) - startOf(next.times, id)));
  // The limit applies to each green and to the stage, because forecasts promise both.
  const postponedMs = (next.postponedMs ?? 0) + Math.max(heldMs, delayMs);
  if (heldMs === 0 || postponedMs > GREEN_DELAY_MS_MAX) return null;
  const [fromMs, untilMs] = [next.fromMs + delayMs, next.untilMs + delayMs];
  const delayed = { ...next, fromMs, untilMs, times, postponedMs };
  const soonest = { atMs: at, untilMs: fromMs + stepS * 1000 };
  const isStartLate = findDeadlines(state, state.current?.times ?? times, at).some(
    ({ group, atMs }) => (openGreenOf(times, group)?.fromMs ?? atMs) > atMs,
  );
  return isStartLate || computeLatenessMs(state, delayed, soonest) > 0 ? null : delayed;
};

interface Change {
  readonly times: GreenTimes;
  /** The signal groups that are about to turn green. */
  readonly starting: readonly string[];
  readonly at: number;
}

/**
 * True if a vehicle of a signal group must leave the intersection before the change completes. A turn
 * that waits after its permissive green may stand in any path, and so may a vehicle of unknown group.
 * Traffic that keeps its green and has the right of way is not awaited, because it never ends.
 */
const isInTheWay = (
  intersection: Intersection,
  group: string,
  { times, starting, at }: Change,
): boolean => {
  const table = timingTableOf(intersection);
  const timing = table.groups.get(group);
  if (!timing) return true;
  const conflicts = starting.some((other) => timing.intergreensMs.has(other));
  const greens = times[group] ?? [];
  const entered = greens.findLast(({ fromMs }) => fromMs <= at);
  if (!entered) return conflicts;
  const continues = entered.untilMs === null || greens.at(-1)?.fromMs === entered.untilMs;
  if (entered.lamp !== 'greenPermissive') return conflicts && !continues;
  return !continues || starting.some((other) => table.conflicts.yields(group, other));
};
