/**
 * Sensor-based control of one intersection. Decides whether a green is extended or ends, and which
 * stage follows. Pure helper functions for `phases.ts`.
 *
 * Each kind of control implements `Control`, and only proposes a change. The same layer runs above
 * all of them: `decideChange` keeps the waiting limit, and `transition.ts` times every change.
 *
 * Minimum green, amber and red clearance always apply, regardless of the sensors. Each sequence
 * ends a few seconds ahead and is extended repeatedly, so a node or sensor failure cannot leave a
 * signal green for long.
 */

import type { Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { type EndOf, withRule } from '../../intersection-model/green-reasons.ts';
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
/** Such starts also stand if another plan is adopted, because they have been announced to vehicles. */
const NOT_POSTPONABLE = { postponedMs: GREEN_DELAY_MS_MAX };

/** One way to choose the stages from a traffic estimate. */
interface Control {
  /** Proposes the change that begins now, if any. */
  readonly decide: (update: Update) => Choice;
  /** Proposes the change of a second ring while that of the first is in progress. */
  readonly advance?: (update: Update) => Choice;
  /** Returns why the greens of a change end, unless the proposal has recorded that. */
  readonly explain?: (update: Update, change: { to: Stage; rule: string }) => EndOf;
  /**
   * True if the greens lie in the windows of the plan, which also times the walks. They then have no
   * clearance hold, because it would shorten them.
   */
  readonly followsPlan: boolean;
}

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

const CONTROLS = {
  adaptive: {
    decide: decideGreen,
    explain: ({ view }, { rule }) => explainAdaptiveEnds(view, rule),
    followsPlan: false,
  },
  actuated: {
    decide: followActuation,
    advance: advanceFreeRings,
    explain: explainEnds,
    followsPlan: false,
  },
  coordinated: { decide: followPlan, advance: followPlan, followsPlan: true },
} satisfies Record<string, Control>;

/** Returns the control that decides at every sensor update, unless the greens have fixed times. */
export const findControl = (state: ControllerState): Control | undefined => {
  if (state.sensorMode) return CONTROLS[state.sensorMode];
  const isCoordinated = state.keepsCycle || state.intersection.control === 'coordinated';
  return isCoordinated && isActuatedCoordination(state) ? CONTROLS.coordinated : undefined;
};

/** True if every sensor update decides whether the green is extended or ends. */
export const isSensorDriven = (state: ControllerState): boolean => findControl(state) !== undefined;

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
  const control = findControl(state);
  const update = control && state.current && createUpdate(state, state.current, at);
  if (!update) return null;
  const { current, atMs } = update;
  const { intersection } = state;
  const { change, rule, groups } = decideChange(update, control.decide);
  const isDilemma = rule === 'dilemmaZone';
  if (!change) {
    const hold = { rule, ...(groups && { groups }) };
    // A green that began under a plan has planned walk ends, which no longer apply.
    const open = { ...current, times: cancelWalkEndsAfter(intersection, current, atMs) };
    const times = control.followsPlan ? current.times : endWalksAtMinimum(intersection, open, atMs);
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
      ...(control.followsPlan && planFieldOf(state)),
      ...(isDilemma && { dilemmaMs }),
    };
    return { current: extended, next: null, beforeMs: current.untilMs };
  }
  const next = {
    ...startGreen(update, control, { change, rule, leadMs }),
    ...(control.followsPlan && NOT_POSTPONABLE),
  };
  return {
    current: { ...current, untilMs: change.beginMs },
    next,
    beforeMs: Math.min(current.untilMs, change.beginMs),
  };
};

/** Follows what `decide` proposes, unless a transit extension or the waiting limit overrules it. */
export const decideChange = (update: Update, decide: Control['decide']): Choice => {
  const chosen = isExtendedForTransit(update)
    ? { change: null, rule: 'transitExtension' }
    : decide(update);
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

/**
 * Returns the green after a change, with the reasons for it and a provisional end, which later sensor
 * updates extend.
 */
const startGreen = (
  update: Update,
  { explain, followsPlan }: Control,
  { change: { next }, rule, leadMs }: { change: DueChange; rule: string; leadMs: number },
): Green => {
  const { intersection } = update.state;
  const green = withRule(next, rule, explain?.(update, { to: next.stage, rule }));
  const { stage, fromMs, times } = green;
  const greenMs = Math.max(plannedMinGreenMs(intersection, stage), EXTENSION_LEADS * leadMs);
  // A continuing walk can end before the stage starts, which still needs time to send the next one.
  const untilMs = Math.max(limitEndMs(green, fromMs + greenMs), fromMs + STAGE_MS_MIN);
  const planField = followsPlan && planFieldOf(update.state);
  return { stage, fromMs, times, untilMs, hold: { rule: 'minimumGreen' }, ...planField };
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
  const control = findControl(state);
  const update = control?.advance && createUpdate(state, next, at);
  if (!update) return null;
  const { change, rule } = control.advance(update);
  if (!change || latenessOf(update, change) > 0) return null;
  return { ...startGreen(update, control, { change, rule, leadMs }), ...NOT_POSTPONABLE };
};
