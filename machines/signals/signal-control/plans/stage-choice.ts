/**
 * Chooses the next stage of an intersection and the end time of each green when sensors do not:
 * under a program, under a plan or in free operation. Pure helper functions for `phases.ts`, which
 * sends the result to the lamp driver.
 *
 * Precedence: a preemption, the waiting limit, transit priority, and then the planned times.
 */

import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { advanceCycleTime } from '../../../district/time-base/cycle-time.ts';
import { forceOff, timedBy, withRule } from '../../intersection-model/green-reasons.ts';
import { type Green, maxGreenMs } from '../../intersection-model/stage-sequence.ts';
import {
  cancelWalkEndsAfter,
  endWalksAtMinimum,
  endWalksBefore,
} from '../../intersection-model/walks.ts';
import { findCycle, nextWindowGreen, planFieldOf } from '../actuated/actuated-coordination.ts';
import { activePreemption, activePriority, type Call } from '../stages/preemption-calls.ts';
import { canServe, firstCallGreen, preempt } from '../stages/preemption-stage.ts';
import {
  type ControllerState,
  coordinatedGreenMs,
  plannedChangeOf,
  plannedMinGreenMs,
  type Split,
  splitsOf,
  TIMER_MARGIN_MS,
} from '../stages/splits.ts';
import {
  COMMAND_LEAD_MS,
  changeStage,
  cyclePositionOf,
  positionAfter,
  STAGE_MS_MIN,
  type StartedGreen,
  startStage,
  withoutUncalled,
} from '../stages/stage-change.ts';
import { computeLatenessMs, timeUrgentChange } from '../stages/waiting-limit.ts';
import { plannedProgramOf } from './existing-timing.ts';
import { nextProgramGreen, startProgramAt } from './program-run.ts';
import { adjustForPriority, halfSlackMs } from './transit-priority.ts';

/** Default green time of a stage when there is no plan. */
const DEFAULT_GREEN_MS = 20_000;

/**
 * Returns the first green after all-red, which starts at `fromMs` wherever the cycle then is, unless
 * another stage keeps the waiting limit better.
 */
export const firstGreen = (state: ControllerState, fromMs: number): Green => {
  const call = activePreemption(state.calls, fromMs);
  if (call) return firstCallGreen(state, call, fromMs);
  const starting = { ...state, current: null };
  const planned = limitFirstGreen(starting, nextGreenInSequence(starting, fromMs), fromMs);
  if (computeFirstLatenessMs(starting, planned, fromMs) === 0) return planned;
  const { intersection } = state;
  const called = intersection.stages.flatMap((stage) => withoutUncalled(state, stage) ?? []);
  const shortest = [...new Set([...called, ...intersection.stages])].map((stage): Green => {
    const green = startStage(intersection, stage, fromMs);
    const times = endWalksAtMinimum(intersection, green, fromMs);
    const untilMs = fromMs + STAGE_MS_MIN;
    return withRule({ ...green, times, untilMs, ...timedBy('waitingLimit') }, 'startUp');
  });
  const greens = [planned, ...shortest];
  const latenessesMs = greens.map((green) => computeFirstLatenessMs(starting, green, fromMs));
  return greens[latenessesMs.indexOf(Math.min(...latenessesMs))] ?? planned;
};

const computeFirstLatenessMs = (state: ControllerState, green: Green, fromMs: number): number =>
  computeLatenessMs(state, green, { atMs: fromMs, untilMs: green.untilMs });

/** Shortens a green after all-red as far as the waiting limit requires, and schedules its walks. */
const limitFirstGreen = (state: ControllerState, green: Green, fromMs: number): Green => {
  const withWalks = (one: Green) => withPlannedWalks(state, one, fromMs);
  const latenessMs = computeFirstLatenessMs(state, withWalks(green), fromMs);
  const shortened = shorten(state.intersection, withPlannedHold(green), latenessMs);
  return withRule(withWalks(shortened), 'startUp');
};

/**
 * Returns the first green after start-up, flash or dark: that of `stageAfterFlash`, if the
 * intersection names one. It lasts until its end in the plan, unless the waiting limit forbids that.
 */
export const firstGreenAfterFlash = (state: ControllerState, fromMs: number): Green => {
  const { intersection } = state;
  const stage = intersection.stages.find(({ id }) => id === intersection.stageAfterFlash);
  if (!stage || activePreemption(state.calls, fromMs)) return firstGreen(state, fromMs);
  const starting = { ...state, current: null };
  const green = startInSequence(starting, stage, fromMs) ?? {
    ...startStage(intersection, withoutUncalled(state, stage) ?? stage, fromMs),
    untilMs: fromMs + plannedMinGreenMs(intersection, stage),
  };
  return limitFirstGreen(starting, green, fromMs);
};

/** Starts a stage after all-red. Returns null if the program or plan does not contain it. */
const startInSequence = (state: ControllerState, stage: Stage, fromMs: number): Green | null => {
  const { intersection, program, offsetMs } = state;
  if (program) {
    const green = startProgramAt({ intersection, program, offsetMs, current: null, fromMs }, stage);
    return green && withCycleGreensPlan(state, green);
  }
  const called = withoutUncalled(state, stage) ?? stage;
  const cycle = findCycle(state);
  if (cycle) return nextWindowGreen(state, cycle, fromMs, called);
  const splits = splitsOf(state);
  const index = findSplitIndex(splits, stage.id);
  if (index < 0) return null;
  return withPlannedEnd(state, { splits, index }, startStage(intersection, called, fromMs));
};

/** Shortens a green for the waiting limit. */
const shorten = (intersection: Intersection, green: Green, byMs: number): Green => {
  const shortestMs = green.fromMs + plannedMinGreenMs(intersection, green.stage);
  return endBy(green, Math.max(shortestMs, green.untilMs - byMs), 'waitingLimit');
};

const endBy = (green: Green, untilMs: number, rule: string): Green =>
  untilMs < green.untilMs ? { ...green, untilMs, ...timedBy(rule) } : green;

const plannedRuleOf = ({ plan }: Green): string => (plan === undefined ? 'fixedTime' : 'plan');

const withPlannedHold = (green: Green): Green => ({ ...green, ...timedBy(plannedRuleOf(green)) });

/**
 * Returns a green with the end that the waiting limit allows. Sensor control sets a provisional end
 * some seconds ahead, and relies on the next update to end the green in time.
 */
export const limitProvisionalEnd = (state: ControllerState, green: Green, at: number): Green => {
  if (green.hold?.setsEnd) return green;
  const latenessMs = computeLatenessMs(state, green, { atMs: at, untilMs: green.untilMs });
  const untilMs = Math.max(at + COMMAND_LEAD_MS, green.untilMs - latenessMs);
  return endBy(green, untilMs, 'waitingLimit');
};

/**
 * Decides what follows the current green: the next stage of the plan, or an immediate change to the
 * stage of a preemption.
 */
export const decideNext = (
  controller: ControllerState,
  call: Call | null,
  at: number,
): { current: Green; next: Green } => {
  const running = controller.current as Green;
  if (call && !canServe(running, call)) return preempt(controller, call, at);
  const current = limitProvisionalEnd(controller, running, at);
  const state = { ...controller, current };
  const following = withPlannedHold(nextGreenInSequence(state, current.untilMs));
  // A green that sensors were extending gets here only if they have stopped deciding.
  const end = forceOff(current.hold?.setsEnd ? current.hold.rule : 'modeChange');
  const planned = withRule(withPriority(state, following, at), plannedRuleOf(following), () => end);
  return { current, next: withRule(keepWaitingLimit(state, planned, at), 'waitingLimit') };
};

/** Extends or shortens the current green for a transit call. */
export const applyPriority = (
  state: ControllerState,
  { current, call }: { readonly current: Green; readonly call: Call },
  at: number,
): Green => {
  const limited = limitProvisionalEnd(state, current, at);
  const adjusted = adjustForPriority(state, { current: limited, call }, at);
  if (state.sensorMode) return adjusted;
  return withPlannedWalks(state, adjusted, at + COMMAND_LEAD_MS);
};

/** Shortens the next green if a transit vehicle is waiting for a different signal group. */
const withPriority = ({ calls, intersection }: ControllerState, next: Green, at: number): Green => {
  const call = activePriority(calls, at);
  if (!call || greenGroupsOf(next.stage).includes(call.group)) return next;
  const halfMs = next.fromMs + halfSlackMs(intersection, next);
  return endBy(next, halfMs, 'earlyGreen');
};

/**
 * Returns the planned green if the waiting limit allows it. Otherwise shortens it, or replaces it
 * by the stage that is most urgent.
 */
const keepWaitingLimit = (state: ControllerState, planned: Green, at: number): Green => {
  const { intersection } = state;
  const current = state.current as Green;
  const latenessOf = (green: Green) =>
    computeLatenessMs(state, green, { atMs: at, untilMs: green.untilMs });
  const withWalks = (green: Green) => withPlannedWalks(state, green, current.untilMs);
  const whole = withWalks(planned);
  const latenessMs = latenessOf(whole);
  if (latenessMs === 0) return whole;
  const shortened = withWalks(shorten(intersection, planned, latenessMs));
  const urgent =
    latenessOf(shortened) > 0 &&
    timeUrgentChange(state, current, { atMs: at, untilMs: current.untilMs });
  if (!urgent) return shortened;
  const { next } = urgent;
  return {
    ...next,
    untilMs: next.fromMs + STAGE_MS_MIN,
    ...timedBy('waitingLimit'),
    ...positionAfter(intersection, current, next.stage),
  };
};

/**
 * Returns the green that follows in the cycle. Without a current green, it starts at `fromMs` after
 * all-red.
 */
const nextGreenInSequence = (controller: ControllerState, fromMs: number): Green => {
  const state = advanceCycleTime(controller, fromMs);
  const { intersection, current, program, offsetMs, walks } = state;
  if (program) {
    const green = nextProgramGreen({ intersection, program, offsetMs, current, fromMs, walks });
    return withCycleGreensPlan(state, green);
  }
  const cycle = findCycle(state);
  if (cycle) return nextWindowGreen(state, cycle, fromMs);
  const splits = splitsOf(state);
  const last = current ? findSplitIndex(splits, cyclePositionOf(current)) : -1;
  const index = findNextSplitIndex(state, splits, last + 1);
  const split = splits[index] as Split;
  const stage = stageToRun(state, split);
  const green = current
    ? changeStage(intersection, current, stage, {
        atMs: fromMs,
        startMs: fromMs + plannedChangeOf(intersection, current.stage, stage).changesMs,
        calls: state.walks,
        keepsAcceptedTraps: splits[last]?.stage.id === current.stage.id,
      }).next
    : startStage(intersection, stage, fromMs);
  return withPlannedEnd(state, { splits, index }, green);
};

const withCycleGreensPlan = (state: ControllerState, green: Green): Green => ({
  ...green,
  ...(state.program === plannedProgramOf(state.intersection, state.plan) && planFieldOf(state)),
});

const withPlannedEnd = (
  state: ControllerState,
  position: Position,
  green: StartedGreen,
): Green => ({
  ...green,
  untilMs: plannedEndMs(state, position, green),
  ...(position.splits[position.index]?.splitMs !== null && planFieldOf(state)),
});

const findSplitIndex = (splits: readonly Split[], id: string): number =>
  splits.findIndex(({ stage }) => stage.id === id);

const stageToRun = (state: ControllerState, { stage, splitMs }: Split): Stage =>
  splitMs === null ? (withoutUncalled(state, stage) ?? stage) : stage;

interface Position {
  readonly splits: readonly Split[];
  readonly index: number;
}

const followingStageOf = (state: ControllerState, { splits, index }: Position): Stage =>
  (splits[findNextSplitIndex(state, splits, index + 1)] as Split).stage;

/** Returns the end of a green: at the plan's force-off point, or else after a fixed time. */
const plannedEndMs = (state: ControllerState, position: Position, green: StartedGreen): number => {
  const { intersection } = state;
  const { stage, fromMs } = green;
  const { splitMs, greenMs = DEFAULT_GREEN_MS } = position.splits[position.index] as Split;
  if (splitMs !== null) return fromMs + coordinatedGreenMs(state, { ...position, startMs: fromMs });
  const to = followingStageOf(state, position);
  const earliest = { atMs: fromMs, marginMs: TIMER_MARGIN_MS, keepsAcceptedTraps: true };
  return Math.max(
    fromMs + Math.max(STAGE_MS_MIN, Math.min(greenMs, maxGreenMs(intersection, stage))),
    changeStage(intersection, green, to, earliest).next.fromMs -
      plannedChangeOf(intersection, stage, to).changesMs,
  );
};

/**
 * Ends the walks of a green that runs stage by stage, so that their clearances are complete when
 * the following stage is due. No walk ends before `atMs`.
 */
const withPlannedWalks = (state: ControllerState, green: Green, atMs: number): Green => {
  const { intersection } = state;
  const splits = splitsOf(state);
  const index = findSplitIndex(splits, green.stage.id);
  if (state.program || index < 0 || findCycle(state)) return green;
  const to = followingStageOf(state, { splits, index });
  const startMs = green.untilMs + plannedChangeOf(intersection, green.stage, to).changesMs;
  const times = cancelWalkEndsAfter(intersection, green, atMs);
  return { ...green, times: endWalksBefore(intersection, times, { to, startMs, atMs }) };
};

/**
 * Returns the index of the next stage to run. Without a plan, demand-dependent stages that have no
 * call are skipped.
 */
const findNextSplitIndex = (
  state: ControllerState,
  splits: readonly Split[],
  from: number,
): number => {
  for (let k = 0; k < splits.length; k += 1) {
    const { stage, splitMs } = splits[(from + k) % splits.length] as Split;
    if (splitMs !== null || withoutUncalled(state, stage)) return (from + k) % splits.length;
  }
  return from % splits.length;
};
