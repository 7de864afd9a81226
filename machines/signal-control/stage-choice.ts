/**
 * Chooses the next stage of an intersection and the end time of each green, under coordination, in
 * free operation or for a call. Pure helper functions for `phases.ts`, which sends the result to
 * the lamp driver.
 *
 * Every green lasts at least its minimum green, and every stage change includes the amber and red
 * clearance of the terminating signal groups.
 */

import type { Intersection, Stage } from '../../protocol/district/district.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import {
  changeDurationMs,
  changeMs,
  findContinuingGroups,
  type Green,
  maxGreenMs,
  RED_REVERT_MS,
} from '../intersection-model/stage-sequence.ts';
import { extendBeforeJump, nextProgramGreen, programSlack } from './own-program.ts';
import { activePreemption, activePriority, type Call } from './preemption-calls.ts';
import {
  type ControllerState,
  coordinatedGreenMs,
  cycleSlack,
  findPlan,
  followsPlan,
  plannedMinGreenMs,
  type Split,
  splitsOf,
} from './splits.ts';

/** Default green time of a stage when there is no plan. */
const DEFAULT_GREEN_MS = 20_000;
/**
 * A command that changes the current signal states must reach the lamp driver this long before the
 * change.
 */
export const COMMAND_LEAD_MS = 200;
/** Maximum green extension for a transit vehicle. */
export const TRANSIT_EXTENSION_MS = 10_000;

/** Returns the stages in the order in which they run. */
export const stageOrderOf = (state: ControllerState): Stage[] =>
  splitsOf(state).map(({ stage }) => stage);

/** Returns the end time of a green of `stage` that starts at `startMs`. */
export const greenEndMs = (state: ControllerState, stage: Stage, startMs: number): number => {
  const current = { stage, fromMs: startMs, untilMs: startMs };
  return nextGreenInSequence({ ...state, current }, startMs).untilMs;
};

/** Returns the first green after start-up, which starts at `fromMs`. */
export const firstGreen = (state: ControllerState, fromMs: number): Green => {
  const call = activePreemption(state.calls, fromMs);
  if (!call) return nextGreenInSequence({ ...state, current: null }, fromMs);
  const stage = findServingStages(state.intersection, call)[0] as Stage;
  const untilMs = fromMs + plannedMinGreenMs(state.intersection, stage);
  return { stage, fromMs, untilMs, call: call.id };
};

/**
 * Decides what follows the current green: the next stage of the plan, or an immediate change to the
 * stage of a preemption.
 */
export const decideNext = (
  state: ControllerState,
  call: Call | null,
  at: number,
): { current: Green; next: Green } => {
  const original = state.current as Green;
  if (call && !isServedBy(original.stage, call)) return preempt(state, call, at);
  const current = extendBeforeJump(original, state.offsetMs);
  return {
    current,
    next: withPriority(state, nextGreenInSequence({ ...state, current }, null), at),
  };
};

/**
 * True if the stage is the one that an operator requested, or gives the called signal group a
 * protected green.
 */
export const isServedBy = ({ id, green }: Stage, call: CallTarget): boolean =>
  call.stage === undefined ? green.includes(call.group) : id === call.stage;
type CallTarget = Pick<Call, 'group' | 'stage'>;

/**
 * Returns the stages that can serve a call. For a call on a signal group, these are the configured
 * stages that give it a protected green, followed by a temporary stage that contains only that
 * signal group.
 */
const findServingStages = ({ stages }: Intersection, call: CallTarget): Stage[] => {
  const serving = stages.filter((stage) => isServedBy(stage, call));
  return call.stage === undefined ? [...serving, { id: call.group, green: [call.group] }] : serving;
};

/**
 * Returns the id of the stage that gives a green interval its position in the cycle. A temporary
 * stage, created only to serve a preemption call, takes the position of the preceding stage.
 */
const cyclePositionOf = ({ stage, cyclePosition: replaced }: Green): string => replaced ?? stage.id;

/**
 * Ends the current green as soon as its minimum green has elapsed, and gives green to the called
 * signal group.
 */
const preempt = (
  state: ControllerState,
  call: Call,
  at: number,
): { current: Green; next: Green } => {
  const { intersection } = state;
  const original = state.current as Green;
  const earliestMs = Math.max(
    original.fromMs + plannedMinGreenMs(intersection, original.stage),
    at + COMMAND_LEAD_MS,
  );
  const { minGreenDeficitMs = 0 } = original;
  const current = {
    ...original,
    untilMs: Math.min(original.untilMs + minGreenDeficitMs, earliestMs),
  };
  const [stage] = sortByChangeTime(state, findServingStages(intersection, call), current.stage);
  const fromMs = current.untilMs + changeMs(intersection, current.stage, stage as Stage);
  return { current, next: createCallGreen(state, { stage: stage as Stage, fromMs, call }) };
};

/**
 * Sorts the configured stages by how quickly the controller can change to them. A temporary stage,
 * created only to serve a preemption call, stays at the end of the list.
 */
const sortByChangeTime = (
  { intersection }: ControllerState,
  stages: Stage[],
  from: Stage,
): Stage[] => {
  const configured = stages.slice(0, -1);
  const lengths = new Map(configured.map((stage) => [stage, changeMs(intersection, from, stage)]));
  configured.sort((a, b) => (lengths.get(a) ?? 0) - (lengths.get(b) ?? 0));
  return [...configured, ...stages.slice(-1)];
};

const createCallGreen = (
  { intersection, current }: ControllerState,
  { stage, fromMs, call }: { stage: Stage; fromMs: number; call: Call },
): Green => {
  const isConfigured = intersection.stages.includes(stage);
  const untilMs = fromMs + plannedMinGreenMs(intersection, stage);
  const position = !isConfigured && current ? { cyclePosition: cyclePositionOf(current) } : {};
  const step = current?.step !== undefined && { step: current.step };
  return { stage, fromMs, untilMs, call: call.id, ...position, ...step };
};

/**
 * Redirects a stage change that is already in progress from the stage `next` to a stage that serves
 * the call. Returns null if the change must complete first. Signal groups that stay green into
 * `next` must also stay green into the new stage. Signal groups that show amber must turn red
 * before they turn green again. In the result, `beforeMs` is the deadline for sending the new lamp
 * sequence.
 */
export const redirectChange = (
  state: ControllerState,
  { next, call }: { readonly next: Green; readonly call: Call },
  at: number,
): { current: Green; next: Green; beforeMs: number } | null => {
  const { intersection, current } = state;
  if (!current || next.change || isServedBy(next.stage, call)) return null;
  const beforeMs = next.fromMs - redAmberMs(intersection, next.stage);
  if (at + COMMAND_LEAD_MS > beforeMs) return null;
  const continuingInto = (to: Stage, ended: readonly string[] = []) =>
    findContinuingGroups(intersection, { from: current.stage, to, ended });
  const mustStayGreen = [...continuingInto(next.stage, current.ended)];
  const ended = greenGroupsOf(current.stage).filter((id) => !mustStayGreen.includes(id));
  const stages = sortByChangeTime(state, findServingStages(intersection, call), current.stage);
  const stage = stages.find((candidate) => {
    const continuing = continuingInto(candidate, ended);
    return mustStayGreen.every((id) => continuing.has(id));
  });
  if (!stage) return null;
  const needsRedRevert = ended.some((id) => greenGroupsOf(stage).includes(id));
  const changedMs = changeDurationMs(intersection, { from: current.stage, to: stage, ended });
  const fromMs = Math.max(
    current.untilMs + changedMs + (needsRedRevert ? RED_REVERT_MS : 0),
    at + COMMAND_LEAD_MS + redAmberMs(intersection, stage),
  );
  const replacement = createCallGreen(state, { stage, fromMs, call });
  return { current: { ...current, ended }, next: replacement, beforeMs };
};

/** Returns the duration of the red-amber interval before the green of a stage. */
export const redAmberMs = ({ groups }: Intersection, stage: Stage): number => {
  const lit = new Set(greenGroupsOf(stage));
  const starting = groups.filter(({ id }) => lit.has(id));
  return Math.max(0, ...starting.map(({ redAmberS = 0 }) => redAmberS * 1000));
};

/**
 * Extends or shortens the current green for transit signal priority. If the transit vehicle needs
 * another signal group, the green is shortened by at most half of the time by which it exceeds the
 * minimum green. An extension is limited to the spare green time of one cycle, so that the other
 * signal groups recover within the next cycle.
 */
export const applyPriority = (
  state: ControllerState,
  { current, call }: { readonly current: Green; readonly call: Call },
  at: number,
): Green => {
  const { intersection } = state;
  const previousEndMs = current.untilMs;
  if (greenGroupsOf(current.stage).includes(call.group)) {
    const longestMs = current.fromMs + maxGreenMs(intersection, current.stage);
    const spare = spareMs(state);
    const requestedEndMs = Math.min(at + TRANSIT_EXTENSION_MS, previousEndMs + spare, longestMs);
    const untilMs = Math.max(previousEndMs, requestedEndMs);
    return { ...current, untilMs, extendedUntilMs: untilMs };
  }
  const halfMs = current.fromMs + halfSlackMs(intersection, current);
  return { ...current, untilMs: Math.min(previousEndMs, Math.max(halfMs, at + COMMAND_LEAD_MS)) };
};

/**
 * Returns the longest green extension for which the controller can compensate by shortening the
 * greens of the next cycle.
 */
const spareMs = (state: ControllerState): number => {
  const { intersection, program } = state;
  if (program) return programSlack(intersection, program).spareMs;
  const isPlanned = findPlan(state) !== undefined;
  return isPlanned ? cycleSlack(intersection, splitsOf(state)).spareMs : TRANSIT_EXTENSION_MS;
};

/**
 * Returns a shortened green duration, halfway between the minimum green and the unshortened
 * duration.
 */
export const halfSlackMs = (
  intersection: Intersection,
  { stage, fromMs, untilMs }: Green,
): number => {
  const minMs = plannedMinGreenMs(intersection, stage);
  return minMs + Math.max(0, untilMs - fromMs - minMs) / 2;
};

/** Shortens the next green if a transit vehicle is waiting for a different signal group. */
const withPriority = ({ calls, intersection }: ControllerState, next: Green, at: number): Green => {
  const call = activePriority(calls, at);
  if (!call || greenGroupsOf(next.stage).includes(call.group)) return next;
  const halfMs = next.fromMs + halfSlackMs(intersection, next);
  return { ...next, untilMs: Math.min(next.untilMs, halfMs) };
};

/**
 * Returns the green interval of the next stage in the cycle. The interval starts at `fromMs`, or
 * after the current green if `fromMs` is null.
 */
const nextGreenInSequence = (state: ControllerState, fromMs: number | null): Green => {
  const { intersection, current, program, offsetMs } = state;
  if (program)
    return nextProgramGreen({ intersection, program, offsetMs, current, fromMs: fromMs ?? 0 });
  const splits = splitsOf(state);
  const last = current
    ? splits.findIndex(({ stage }) => stage.id === cyclePositionOf(current))
    : -1;
  const index = findNextSplitIndex(state, splits, fromMs === null ? last + 1 : Math.max(0, last));
  const { stage, splitMs, greenMs: programMs = DEFAULT_GREEN_MS } = splits[index] as Split;
  const lit = splitMs === null ? (withoutUncalled(state, stage) ?? stage) : stage;
  const startMs =
    fromMs ?? (current as Green).untilMs + changeMs(intersection, (current as Green).stage, lit);
  if (splitMs === null) {
    const greenMs = Math.min(programMs, maxGreenMs(intersection, lit));
    const minMs = plannedMinGreenMs(intersection, lit);
    return { stage: lit, fromMs: startMs, untilMs: startMs + Math.max(minMs, greenMs) };
  }
  const greenMs = coordinatedGreenMs(state, { splits, index, startMs });
  const planField = state.plan && followsPlan(intersection) && { plan: state.plan.id };
  return { stage, fromMs: startMs, untilMs: startMs + greenMs, ...planField };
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

/**
 * Returns the stage without the demand-dependent signal groups that have no call. Returns null if
 * no signal group remains.
 */
export const withoutUncalled = (
  { intersection, walks }: ControllerState,
  stage: Stage,
): Stage | null => {
  const onCall = intersection.groups.filter(
    ({ id, onCall: isOnCall }) => isOnCall && !walks.includes(id),
  );
  const uncalled = new Set(onCall.map(({ id }) => id));
  if (!greenGroupsOf(stage).some((id) => uncalled.has(id))) return stage;
  const green = stage.green.filter((id) => !uncalled.has(id));
  const permissive = stage.permissive?.filter((id) => !uncalled.has(id)) ?? [];
  if (green.length + permissive.length === 0) return null;
  return { id: stage.id, green, ...(permissive.length > 0 && { permissive }) };
};
