/**
 * Sensor-based control of one intersection. Decides whether a green is extended or ends, and which
 * stage follows. Pure helper functions for `phases.ts`.
 *
 * Adaptive control ignores the district's plan as long as sensors report, unless a fast road needs
 * its cycle (`kept-cycle.ts`). Following the plan while no vehicle was detected increased delay,
 * because the next vehicle would arrive just after a stage change had started.
 *
 * Minimum green, amber and red clearance always apply, regardless of the sensors. Each sequence
 * ends a few seconds ahead and is extended repeatedly, so a node or sensor failure cannot leave a
 * signal green for long.
 */

import type { Intersection } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { withRule } from '../../intersection-model/green-reasons.ts';
import { type GreenTimes, lastGreenOf } from '../../intersection-model/green-times.ts';
import type { Green, GreenHold } from '../../intersection-model/stage-sequence.ts';
import { cancelWalkEndsAfter, endWalksAtMinimum } from '../../intersection-model/walks.ts';
import {
  advance,
  findCycle,
  isActuatedCoordination,
  planFieldOf,
} from '../actuated/actuated-coordination.ts';
import { GREEN_DELAY_MS_MAX } from '../stages/clearance-hold.ts';
import { type ControllerState, plannedMinGreenMs, TIMER_MARGIN_MS } from '../stages/splits.ts';
import { STAGE_MS_MIN, type StartedGreen } from '../stages/stage-change.ts';
import {
  advanceFreeRings,
  begin,
  type Choice,
  explainEnds,
  followActuation,
} from './actuated-change.ts';
import { explainAdaptiveEnds } from './adaptive-ends.ts';
import { decideGreen } from './green-rules.ts';
import {
  createUpdate,
  type DueChange,
  isExtendedForTransit,
  keepWaitingLimit,
  latenessOf,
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
  ((state.intersection.control === 'coordinated' || !!state.keepsCycle) &&
    isActuatedCoordination(state));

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
 * Decides whether to extend or end the current green. If no new sequence is needed yet, returns only
 * why the green goes on.
 */
export const adaptGreen = (
  state: ControllerState,
  at: number,
  leadMs: number,
): SensorDecision | { readonly hold: GreenHold } | null => {
  const update = state.current && createUpdate(state, state.current, at);
  if (!update) return null;
  const { current, atMs } = update;
  const { intersection } = state;
  const isCoordinated = state.sensorMode === undefined;
  const { change, rule, groups } = decideChange(update);
  const isDilemma = rule === 'dilemmaZone';
  const planField = isCoordinated && planFieldOf(state);
  if (!change) {
    const hold = { rule, ...(groups && { groups }) };
    // A green that began under a plan has planned walk ends, which no longer apply.
    const open = { ...current, times: cancelWalkEndsAfter(intersection, current, atMs) };
    const times = isCoordinated ? current.times : endWalksAtMinimum(intersection, open, atMs);
    const endOf = (all: GreenTimes, group: string) => lastGreenOf(all, group)?.untilMs;
    const hasNewWalkEnd = Object.keys(times).some(
      (group) => endOf(times, group) !== endOf(current.times, group),
    );
    const isCovered = current.untilMs > at + EXTEND_WITHIN_LEADS * leadMs;
    if (isCovered && !hasNewWalkEnd && !isDilemma) return { hold };
    const { plan: _, ...unplanned } = current;
    const extendedMs = limitEndMs({ ...current, times }, at + EXTENSION_LEADS * leadMs);
    const untilMs = Math.max(current.untilMs, extendedMs);
    const dilemmaMs = (current.dilemmaMs ?? 0) + update.nextAtMs - atMs;
    const extended = {
      ...unplanned,
      untilMs,
      times,
      hold,
      ...planField,
      ...(isDilemma && { dilemmaMs }),
    };
    return { current: extended, next: null, beforeMs: current.untilMs };
  }
  const next = {
    ...withFirstEnd(intersection, explainChange(update, change, rule), leadMs),
    ...planField,
    ...(isCoordinated && !state.keepsCycle && NOT_POSTPONABLE),
  };
  return {
    current: { ...current, untilMs: change.beginMs },
    next,
    beforeMs: Math.min(current.untilMs, change.beginMs),
  };
};

const decideChange = (update: Update): Choice => {
  const { sensorMode } = update.state;
  if (sensorMode === 'adaptive') return decideGreen(update);
  const follow = sensorMode === undefined ? followPlan : followActuation;
  const chosen = isExtendedForTransit(update)
    ? { change: null, rule: 'transitExtension' }
    : follow(update);
  const change = keepWaitingLimit(update, chosen.change);
  return change === chosen.change ? chosen : begin('waitingLimit', change);
};

/**
 * Limits the provisional end of a stage to the end of its last green, such as an exclusive walk. The
 * next stage is then sent before the lamp driver runs out of greens and starts the fallback cycle.
 */
const limitEndMs = ({ stage, times }: StartedGreen, untilMs: number): number => {
  const endsMs = greenGroupsOf(stage).map((id) => lastGreenOf(times, id)?.untilMs ?? untilMs);
  return endsMs.length > 0 ? Math.min(untilMs, Math.max(...endsMs)) : untilMs;
};

/** Gives a new green a provisional end, which later sensor updates extend. */
const withFirstEnd = (intersection: Intersection, green: StartedGreen, leadMs: number): Green => {
  const { stage, fromMs, times } = green;
  const greenMs = Math.max(plannedMinGreenMs(intersection, stage), EXTENSION_LEADS * leadMs);
  // A continuing walk can end before the stage starts, which still needs time to send the next one.
  const untilMs = Math.max(limitEndMs(green, fromMs + greenMs), fromMs + STAGE_MS_MIN);
  return { stage, fromMs, times, untilMs, hold: { rule: 'minimumGreen' } };
};

/**
 * Adds the changes of a second ring that become due while the change to `next` is still in progress,
 * under actuated coordination or at a free signal with rings. Returns null if there are none.
 */
export const advanceChange = (
  state: ControllerState,
  next: Green,
  { at, leadMs }: { readonly at: number; readonly leadMs: number },
): Green | null => {
  const isActuated = isSensorDriven(state) && state.sensorMode !== 'adaptive';
  const update = isActuated ? createUpdate(state, next, at) : null;
  if (!update) return null;
  const isCoordinated = state.sensorMode === undefined;
  const { change, rule } = (isCoordinated ? followPlan : advanceFreeRings)(update);
  if (!change || latenessOf(update, change) > 0) return null;
  return {
    ...withFirstEnd(state.intersection, explainChange(update, change, rule), leadMs),
    ...(isCoordinated && planFieldOf(state)),
    ...(state.keepsCycle ? { postponedMs: next.postponedMs ?? 0 } : NOT_POSTPONABLE),
  };
};

/** Decides which change actuated coordination makes before the next sensor update, if any. */
const followPlan = ({ state, current, atMs, nextAtMs }: Update): Choice => {
  const cycle = findCycle(state);
  // The next update may be late, so look slightly beyond it.
  const untilOf = () => nextAtMs + TIMER_MARGIN_MS;
  const { green = current, hold = { rule: 'plan' } } = cycle
    ? advance(state, cycle, current, { atMs, untilOf })
    : {};
  return green === current
    ? { change: null, ...hold }
    : { change: { next: green, beginMs: atMs }, rule: 'plan' };
};

/** Records in the next green why it begins, and why each green before it ends. */
const explainChange = (update: Update, { next }: DueChange, rule: string): StartedGreen => {
  const { state, view } = update;
  if (state.sensorMode === undefined) return withRule(next, rule);
  const endOf =
    state.sensorMode === 'adaptive'
      ? explainAdaptiveEnds(view, rule)
      : explainEnds(update, { to: next.stage, rule });
  return withRule(next, rule, endOf);
};
