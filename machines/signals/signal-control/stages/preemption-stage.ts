/**
 * Changes to the stage that a preemption or an operator asks for, as soon as every minimum green,
 * pedestrian clearance and intergreen allows. Pure helper functions for `phases.ts`.
 *
 * Starts and ends that were scheduled but that road users have not seen yet are cancelled, so a
 * stage change in progress is redirected. No yellow trap is kept, not even one of the configured
 * sequence.
 */

import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { timedBy, withRule } from '../../intersection-model/green-reasons.ts';
import {
  cancelChangesAfter,
  lastGreenOf,
  openGreenOf,
} from '../../intersection-model/green-times.ts';
import type { Green } from '../../intersection-model/stage-sequence.ts';
import { endWalksAtMinimum } from '../../intersection-model/walks.ts';
import type { Call } from './preemption-calls.ts';
import { type ControllerState, plannedMinGreenMs, TIMER_MARGIN_MS } from './splits.ts';
import {
  COMMAND_LEAD_MS,
  changeStage,
  positionAfter,
  type StartedGreen,
  startStage,
  withoutUncalled,
} from './stage-change.ts';

type CallTarget = Pick<Call, 'group' | 'stage'>;

/**
 * True if the stage is the one that an operator requested, or gives the called signal group a
 * protected green.
 */
export const isServedBy = ({ id, green }: Stage, call: CallTarget): boolean =>
  call.stage === undefined ? green.includes(call.group) : id === call.stage;

/** True if a green serves the call and can be held. A walk whose end is scheduled cannot. */
export const canServe = ({ stage, times }: StartedGreen, call: CallTarget): boolean => {
  const held = call.stage === undefined ? [call.group] : greenGroupsOf(stage);
  return (
    isServedBy(stage, call) && (held.length === 0 || held.some((id) => openGreenOf(times, id)))
  );
};

/**
 * Returns the configured stages that can serve a call. If there are none, returns a temporary stage
 * that contains only the called signal group.
 */
const findServingStages = (state: ControllerState, call: Call): Stage[] => {
  const serving = state.intersection.stages.filter((stage) => isServedBy(stage, call));
  if (call.stage !== undefined) return serving;
  const called = { ...state, walks: [...state.walks, call.group] };
  return serving.length > 0
    ? serving.map((stage) => withoutUncalled(called, stage) ?? stage)
    : [{ id: call.group, green: [call.group] }];
};

/** Returns the hold of a green that lasts as long as its call. */
export const holdFor = ({ kind }: Call) =>
  timedBy(kind === 'manual' ? 'manualHold' : 'preemptionHold');

/** Completes the green for a call. Its walks end early, so that they do not delay the exit. */
const createCallGreen = (intersection: Intersection, green: StartedGreen, call: Call): Green => {
  const { stage, fromMs, times } = green;
  const isCrossing = intersection.groups.some(
    ({ id, kind }) => id === call.group && kind === 'pedestrian',
  );
  const keepsWalks = isCrossing || call.stage !== undefined;
  const called = {
    ...green,
    times: keepsWalks ? times : endWalksAtMinimum(intersection, green, fromMs),
    untilMs: fromMs + plannedMinGreenMs(intersection, stage),
    call: call.id,
    ...holdFor(call),
  };
  return withRule(called, call.kind === 'manual' ? 'manualStage' : 'preemption');
};

/** Returns the green for a call at start-up, which starts at `fromMs`. */
export const firstCallGreen = (state: ControllerState, call: Call, fromMs: number): Green => {
  const { intersection } = state;
  const [stage] = findServingStages(state, call);
  return createCallGreen(intersection, startStage(intersection, stage as Stage, fromMs), call);
};

/** Times the change from `from` to the stage that gives the called group green soonest. */
const changeToCall = (state: ControllerState, from: Green, call: Call, atMs: number) => {
  const { intersection, current } = state;
  const times = cancelChangesAfter(intersection, from.times, atMs);
  const options = {
    atMs,
    marginMs: TIMER_MARGIN_MS,
    keepsAcceptedTraps: false,
    calls: [call.group],
  };
  const startMs = ({ next }: { next: StartedGreen }) =>
    lastGreenOf(next.times, call.group)?.fromMs ?? next.fromMs;
  const { next, beginMs } = findServingStages(state, call)
    .map((stage) => changeStage(intersection, { stage: from.stage, times }, stage, options))
    .reduce((best, change) => (startMs(change) < startMs(best) ? change : best));
  const position = positionAfter(intersection, current, next.stage);
  return { next: { ...createCallGreen(intersection, next, call), ...position }, beginMs };
};

/** Ends the current green as soon as it is safe, and gives green to the called signal group. */
export const preempt = (
  state: ControllerState,
  call: Call,
  at: number,
): { current: Green; next: Green } => {
  const current = state.current as Green;
  const atMs = Math.min(at + COMMAND_LEAD_MS, current.untilMs);
  const { next, beginMs } = changeToCall(state, current, call, atMs);
  // The change may be replaced before it begins, so `current` must not keep what it has cancelled.
  const times = cancelChangesAfter(state.intersection, current.times, atMs);
  return { current: { ...current, times, untilMs: Math.min(current.untilMs, beginMs) }, next };
};

/**
 * Redirects a stage change in progress from the green `next` to a stage that serves the call.
 * Returns null if that is unnecessary or too late. In the result, `beforeMs` is the deadline for
 * sending the new lamp sequence.
 */
export const redirectChange = (
  state: ControllerState,
  { next, call }: { readonly next: Green; readonly call: Call },
  at: number,
): { next: Green; beforeMs: number } | null => {
  const beforeMs = at + COMMAND_LEAD_MS;
  if (!state.current || canServe(next, call) || beforeMs > next.fromMs) return null;
  return { next: changeToCall(state, next, call, beforeMs).next, beforeMs };
};
