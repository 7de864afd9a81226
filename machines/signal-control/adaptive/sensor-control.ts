/**
 * Sensor-based control of one intersection. Decides whether a green is extended or ends, and which
 * stage follows. Pure helper functions for `phases.ts`.
 *
 * Adaptive control ignores the district's plan as long as sensors report. Following the plan while
 * no vehicle was detected increased delay, because the next vehicle would arrive just after a stage
 * change had started.
 *
 * Minimum green, amber and red clearance always apply, regardless of the sensors. Each sequence
 * ends a few seconds ahead and is extended repeatedly, so a node or sensor failure cannot leave a
 * signal green for long.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import { type GreenTimes, lastGreenOf } from '../../intersection-model/green-times.ts';
import type { Green } from '../../intersection-model/stage-sequence.ts';
import { cancelWalkEndsAfter, endWalksAtMinimum } from '../../intersection-model/walks.ts';
import {
  advance,
  findCycle,
  isActuatedCoordination,
  planFieldOf,
} from '../actuated/actuated-coordination.ts';
import { chooseActuatedStage, classifyTermination } from '../actuated/actuation.ts';
import { GREEN_DELAY_MS_MAX } from '../stages/clearance-hold.ts';
import { type ControllerState, plannedMinGreenMs, TIMER_MARGIN_MS } from '../stages/splits.ts';
import type { StartedGreen } from '../stages/stage-change.ts';
import { decideGreen, type RuleName } from './green-rules.ts';
import {
  canEndSoon,
  canRecycle,
  createUpdate,
  type DueChange,
  elapsedGreenMs,
  isExtendedForTransit,
  isOwnGroupOverdue,
  keepWaitingLimit,
  latenessOf,
  timeChosenChange,
  timeRecycle,
  type Update,
} from './sensor-update.ts';

/** Length of each green extension, in multiples of `sequenceLeadMs`. */
const EXTENSION_LEADS = 5;
/**
 * A green is extended when its remaining time drops to this multiple of `sequenceLeadMs` (the lead
 * time for sending a lamp sequence).
 */
const EXTEND_WITHIN_LEADS = 3;
/**
 * Actuated coordination never postpones a green. Its starts also stand if another plan is adopted
 * during the change, because they have been announced to vehicles.
 */
const NOT_POSTPONABLE = { postponedMs: GREEN_DELAY_MS_MAX };

/** True if every sensor update decides whether the green is extended or ends. */
export const isSensorDriven = (state: ControllerState): boolean =>
  state.sensorMode !== undefined ||
  (state.intersection.control === 'coordinated' && isActuatedCoordination(state));

/**
 * A decision by sensor-based control to extend or end the current green. The lamp driver must
 * receive it before `beforeMs`.
 */
export interface SensorDecision {
  readonly current: Green;
  /** The next green, or null if the current green is extended. */
  readonly next: Green | null;
  readonly beforeMs: number;
}

/**
 * Decides whether to extend or end the current green. Returns null if no new sequence is needed
 * yet.
 */
export const adaptGreen = (
  state: ControllerState,
  at: number,
  leadMs: number,
): SensorDecision | null => {
  const update = state.current && createUpdate(state, state.current, at);
  if (!update) return null;
  const { current, atMs, view } = update;
  const { intersection } = state;
  const isCoordinated = state.sensorMode === undefined;
  const { change, rule } = decideChange(update);
  const isDilemma = rule === 'dilemmaZone';
  const planField = isCoordinated && planFieldOf(state);
  if (!change) {
    // A green that began under a plan has planned walk ends, which no longer apply.
    const open = { ...current, times: cancelWalkEndsAfter(intersection, current, atMs) };
    const times = isCoordinated ? current.times : endWalksAtMinimum(intersection, open, atMs);
    const endOf = (all: GreenTimes, group: string) => lastGreenOf(all, group)?.untilMs;
    const hasNewWalkEnd = Object.keys(times).some(
      (group) => endOf(times, group) !== endOf(current.times, group),
    );
    const isCovered = current.untilMs > at + EXTEND_WITHIN_LEADS * leadMs;
    if (isCovered && !hasNewWalkEnd && !isDilemma) return null;
    const { plan: _, ...unplanned } = current;
    const untilMs = Math.max(current.untilMs, at + EXTENSION_LEADS * leadMs);
    const dilemmaMs = (current.dilemmaMs ?? 0) + update.nextAtMs - atMs;
    const extended = {
      ...unplanned,
      untilMs,
      times,
      ...planField,
      ...(isDilemma && { dilemmaMs }),
    };
    return { current: extended, next: null, beforeMs: current.untilMs };
  }
  const greenMsOf = (group: string) => elapsedGreenMs(update, group);
  const endedBy = classifyTermination(view, change.next.stage, greenMsOf);
  const next = {
    ...withFirstEnd(intersection, change.next, leadMs),
    ...planField,
    ...(isCoordinated && NOT_POSTPONABLE),
  };
  return {
    current: { ...current, untilMs: change.beginMs },
    next: { ...next, ...(endedBy !== undefined && { endedBy }) },
    beforeMs: Math.min(current.untilMs, change.beginMs),
  };
};

/** Returns the change that begins now, if any. Adaptive control also names the rule that decided. */
const decideChange = (update: Update): { change: DueChange | null; rule?: RuleName } => {
  const { sensorMode } = update.state;
  if (sensorMode === 'adaptive') return decideGreen(update);
  const follow = sensorMode === undefined ? followPlan : followActuation;
  return { change: keepWaitingLimit(update, isExtendedForTransit(update) ? null : follow(update)) };
};

/** Gives a new green a provisional end, which later sensor updates extend. */
const withFirstEnd = (intersection: Intersection, green: StartedGreen, leadMs: number): Green => {
  const { stage, fromMs, times } = green;
  const greenMs = Math.max(plannedMinGreenMs(intersection, stage), EXTENSION_LEADS * leadMs);
  return { stage, fromMs, times, untilMs: fromMs + greenMs };
};

/**
 * Under actuated coordination, adds the changes that become due while the change to `next` is still
 * in progress, as those of a second ring do. Returns null if there are none.
 */
export const advanceChange = (
  state: ControllerState,
  next: Green,
  { at, leadMs }: { readonly at: number; readonly leadMs: number },
): Green | null => {
  const isCoordinated = isSensorDriven(state) && state.sensorMode === undefined;
  const update = isCoordinated ? createUpdate(state, next, at) : null;
  const change = update && followPlan(update);
  if (!change || latenessOf(update, change) > 0) return null;
  return {
    ...withFirstEnd(state.intersection, change.next, leadMs),
    ...planFieldOf(state),
    ...NOT_POSTPONABLE,
  };
};

/** Returns the change that actuated coordination makes before the next sensor update, if any. */
const followPlan = ({ state, current, atMs, nextAtMs }: Update): DueChange | null => {
  const cycle = findCycle(state);
  // The next update may be late, so look slightly beyond it.
  const untilOf = () => nextAtMs + TIMER_MARGIN_MS;
  const green = cycle && advance(state, cycle, current, { atMs, untilOf }).green;
  return green && green !== current ? { next: green, beginMs: atMs } : null;
};

/** Returns the change that actuated control makes now, if any. */
const followActuation = (update: Update): DueChange | null => {
  if (!canEndSoon(update)) return null;
  if (isOwnGroupOverdue(update)) return timeRecycle(update);
  const chosen = chooseActuatedStage(update.view, (group) => elapsedGreenMs(update, group));
  if (chosen) return timeChosenChange(update, chosen);
  return canRecycle(update) ? timeRecycle(update) : null;
};
