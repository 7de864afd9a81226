/**
 * Chooses the next stage of an intersection and the end time of each green, under coordination, in
 * free operation or for a call. Pure helper functions for `phases.ts`, which sends the result to
 * the lamp driver.
 *
 * Every green lasts at least its minimum green, and every stage change includes the amber and red
 * clearance of the terminating signal groups.
 */

import type { Intersection, Stage } from '../../protocol/district/district.ts';
import { litBy } from '../../protocol/district/queries.ts';
import {
  BACK_RED_MS,
  changeDurationMs,
  changeMs,
  type Green,
  keptBy,
  maxGreenMs,
} from '../intersection-model/stage-sequence.ts';
import { beforeLeap, followingStep, programSlack } from './own-program.ts';
import { type Call, standingPreemption, standingPriority } from './preemption-calls.ts';
import {
  type ControllerState,
  cycleSlack,
  findPlan,
  followsPlan,
  greenInStepMs,
  plannedMinGreenMs,
  type Split,
  splitsOf,
} from './splits.ts';

/** Default green time of a stage when there is no plan. */
const GREEN_DEFAULT_MS = 20_000;
/**
 * A command that changes the current signal states must reach the lamp driver this long before the
 * change.
 */
export const AT_ONCE_MS = 200;
/** Maximum green extension for a transit vehicle. */
export const EXTENSION_MS = 10_000;

/** Returns the stages in the order in which they run. */
export const orderOf = (situation: ControllerState): Stage[] =>
  splitsOf(situation).map(({ stage }) => stage);

/** Returns the end time of a green of `stage` that starts at `startMs`. */
export const greenUntil = (situation: ControllerState, stage: Stage, startMs: number): number => {
  const now = { stage, fromMs: startMs, untilMs: startMs };
  return followingGreen({ ...situation, now }, startMs).untilMs;
};

/** Returns the first green after start-up, which starts at `fromMs`. */
export const firstGreen = (situation: ControllerState, fromMs: number): Green => {
  const call = standingPreemption(situation.calls, fromMs);
  if (!call) return followingGreen({ ...situation, now: null }, fromMs);
  const stage = stagesFor(situation.intersection, call)[0] as Stage;
  const untilMs = fromMs + plannedMinGreenMs(situation.intersection, stage);
  return { stage, fromMs, untilMs, call: call.id };
};

/**
 * Decides what follows the current green: the next stage of the plan, or an immediate change to the
 * stage of a preemption.
 */
export const decideNext = (
  situation: ControllerState,
  call: Call | null,
  at: number,
): { now: Green; next: Green } => {
  const before = situation.now as Green;
  if (call && !isServedBy(before.stage, call)) return preempt(situation, call, at);
  const now = beforeLeap(before, situation.offsetMs);
  return { now, next: withPriority(situation, followingGreen({ ...situation, now }, null), at) };
};

/** True if the stage is the ordered stage or gives the called signal group a protected green. */
export const isServedBy = ({ id, green }: Stage, call: Called): boolean =>
  call.stage === undefined ? green.includes(call.group) : id === call.stage;
type Called = Pick<Call, 'group' | 'stage'>;

/**
 * Returns the stages that serve a call. For a call on a signal group, these are the configured
 * stages that give it a protected green, followed by an ad hoc stage with only that group.
 */
const stagesFor = ({ stages }: Intersection, call: Called): Stage[] => {
  const serving = stages.filter((stage) => isServedBy(stage, call));
  return call.stage === undefined ? [...serving, { id: call.group, green: [call.group] }] : serving;
};

/**
 * Returns the id of the stage that marks this green's position in the cycle. An ad hoc stage takes
 * the position of the stage before it.
 */
const turnOf = ({ stage, cyclePosition: stood }: Green): string => stood ?? stage.id;

/**
 * Ends the current green as soon as its minimum green has elapsed, and gives green to the called
 * signal group.
 */
const preempt = (
  situation: ControllerState,
  call: Call,
  at: number,
): { now: Green; next: Green } => {
  const { intersection } = situation;
  const before = situation.now as Green;
  const earliestMs = Math.max(
    before.fromMs + plannedMinGreenMs(intersection, before.stage),
    at + AT_ONCE_MS,
  );
  const { minGreenDeficitMs = 0 } = before;
  const now = { ...before, untilMs: Math.min(before.untilMs + minGreenDeficitMs, earliestMs) };
  const [stage] = byLength(situation, stagesFor(intersection, call), now.stage);
  const fromMs = now.untilMs + changeMs(intersection, now.stage, stage as Stage);
  return { now, next: calledGreen(situation, { stage: stage as Stage, fromMs, call }) };
};

/**
 * Sorts the configured stages by the duration of the stage change, shortest first. The ad hoc stage
 * stays last.
 */
const byLength = ({ intersection }: ControllerState, stages: Stage[], from: Stage): Stage[] => {
  const own = stages.slice(0, -1);
  const lengths = new Map(own.map((stage) => [stage, changeMs(intersection, from, stage)]));
  own.sort((a, b) => (lengths.get(a) ?? 0) - (lengths.get(b) ?? 0));
  return [...own, ...stages.slice(-1)];
};

const calledGreen = (
  { intersection, now }: ControllerState,
  { stage, fromMs, call }: { stage: Stage; fromMs: number; call: Call },
): Green => {
  const isOwn = intersection.stages.includes(stage);
  const untilMs = fromMs + plannedMinGreenMs(intersection, stage);
  const place = !isOwn && now ? { cyclePosition: turnOf(now) } : {};
  const step = now?.step !== undefined && { step: now.step };
  return { stage, fromMs, untilMs, call: call.id, ...place, ...step };
};

/**
 * Replaces `next` with a stage that serves the call while the change to `next` is already in
 * progress. Returns null if the change must complete first. Signal groups that stay green into
 * `next` must also stay green into the replacement. Groups that show amber complete it and return
 * to green only after red. `beforeMs` is the deadline for the replacement.
 */
export const redirectChange = (
  situation: ControllerState,
  { next, call }: { readonly next: Green; readonly call: Call },
  at: number,
): { now: Green; next: Green; beforeMs: number } | null => {
  const { intersection, now } = situation;
  if (!now || next.change || isServedBy(next.stage, call)) return null;
  const beforeMs = next.fromMs - redAmberMs(intersection, next.stage);
  if (at + AT_ONCE_MS > beforeMs) return null;
  const keptInto = (to: Stage, ended: readonly string[] = []) =>
    keptBy(intersection, { from: now.stage, to, ended });
  const on = [...keptInto(next.stage, now.ended)];
  const ended = litBy(now.stage).filter((id) => !on.includes(id));
  const stages = byLength(situation, stagesFor(intersection, call), now.stage);
  const stage = stages.find((one) => {
    const kept = keptInto(one, ended);
    return on.every((id) => kept.has(id));
  });
  if (!stage) return null;
  const isBack = ended.some((id) => litBy(stage).includes(id));
  const changedMs = changeDurationMs(intersection, { from: now.stage, to: stage, ended });
  const fromMs = Math.max(
    now.untilMs + changedMs + (isBack ? BACK_RED_MS : 0),
    at + AT_ONCE_MS + redAmberMs(intersection, stage),
  );
  const instead = calledGreen(situation, { stage, fromMs, call });
  return { now: { ...now, ended }, next: instead, beforeMs };
};

/** Returns the duration of the red-amber interval before the green of a stage. */
export const redAmberMs = ({ groups }: Intersection, stage: Stage): number => {
  const lit = new Set(litBy(stage));
  const starting = groups.filter(({ id }) => lit.has(id));
  return Math.max(0, ...starting.map(({ redAmberS = 0 }) => redAmberS * 1000));
};

/**
 * Extends or shortens the current green for a transit call. An early green for another signal group
 * removes at most half of the time above the minimum green. A green extension is limited to the
 * slack of one cycle, so that the other groups recover their time within the next cycle.
 */
export const applyPriority = (
  situation: ControllerState,
  { now, call }: { readonly now: Green; readonly call: Call },
  at: number,
): Green => {
  const { intersection } = situation;
  const wasMs = now.untilMs;
  if (litBy(now.stage).includes(call.group)) {
    const longestMs = now.fromMs + maxGreenMs(intersection, now.stage);
    const spare = spareMs(situation);
    const wishMs = Math.min(at + EXTENSION_MS, wasMs + spare, longestMs);
    const untilMs = Math.max(wasMs, wishMs);
    return { ...now, untilMs, extendedUntilMs: untilMs };
  }
  const halfMs = now.fromMs + halfSlackMs(intersection, now);
  return { ...now, untilMs: Math.min(wasMs, Math.max(halfMs, at + AT_ONCE_MS)) };
};

/** Returns the longest green extension that the next cycle can compensate for. */
const spareMs = (situation: ControllerState): number => {
  const { intersection, own } = situation;
  if (own) return programSlack(intersection, own).spareMs;
  const isPlanned = findPlan(situation) !== undefined;
  return isPlanned ? cycleSlack(intersection, splitsOf(situation)).spareMs : EXTENSION_MS;
};

/** Returns the duration of a green after removing half of its time above the minimum green. */
export const halfSlackMs = (
  intersection: Intersection,
  { stage, fromMs, untilMs }: Green,
): number => {
  const least = plannedMinGreenMs(intersection, stage);
  return least + Math.max(0, untilMs - fromMs - least) / 2;
};

/** Shortens the next green if a transit vehicle is waiting for a different signal group. */
const withPriority = ({ calls, intersection }: ControllerState, next: Green, at: number): Green => {
  const call = standingPriority(calls, at);
  if (!call || litBy(next.stage).includes(call.group)) return next;
  const halfMs = next.fromMs + halfSlackMs(intersection, next);
  return { ...next, untilMs: Math.min(next.untilMs, halfMs) };
};

/**
 * Returns the green of the next stage in sequence. It starts at `fromMs`, or after the current
 * green if `fromMs` is null.
 */
const followingGreen = (situation: ControllerState, fromMs: number | null): Green => {
  const { intersection, now, own, offsetMs } = situation;
  if (own) return followingStep({ intersection, own, offsetMs, now, fromMs: fromMs ?? 0 });
  const splits = splitsOf(situation);
  const last = now ? splits.findIndex(({ stage }) => stage.id === turnOf(now)) : -1;
  const place = placeOf(situation, splits, fromMs === null ? last + 1 : Math.max(0, last));
  const { stage, splitMs, greenMs: programMs = GREEN_DEFAULT_MS } = splits[place] as Split;
  const lit = splitMs === null ? (withoutUncalled(situation, stage) ?? stage) : stage;
  const startMs =
    fromMs ?? (now as Green).untilMs + changeMs(intersection, (now as Green).stage, lit);
  if (splitMs === null) {
    const greenMs = Math.min(programMs, maxGreenMs(intersection, lit));
    const least = plannedMinGreenMs(intersection, lit);
    return { stage: lit, fromMs: startMs, untilMs: startMs + Math.max(least, greenMs) };
  }
  const greenMs = greenInStepMs(situation, { splits, place, startMs });
  const by = situation.plan && followsPlan(intersection) && { plan: situation.plan.id };
  return { stage, fromMs: startMs, untilMs: startMs + greenMs, ...by };
};

/**
 * Returns the index of the next split to run. Without a plan, stages without a call are skipped.
 */
const placeOf = (situation: ControllerState, splits: readonly Split[], from: number): number => {
  for (let k = 0; k < splits.length; k += 1) {
    const { stage, splitMs } = splits[(from + k) % splits.length] as Split;
    if (splitMs !== null || withoutUncalled(situation, stage)) return (from + k) % splits.length;
  }
  return from % splits.length;
};

/**
 * Removes the on-call signal groups that have no call from a stage. Returns null if no group
 * remains.
 */
export const withoutUncalled = (
  { intersection, walks }: ControllerState,
  stage: Stage,
): Stage | null => {
  const onCall = intersection.groups.filter(({ id, onCall: is }) => is && !walks.includes(id));
  const left = new Set(onCall.map(({ id }) => id));
  if (!litBy(stage).some((id) => left.has(id))) return stage;
  const green = stage.green.filter((id) => !left.has(id));
  const permissive = stage.permissive?.filter((id) => !left.has(id)) ?? [];
  if (green.length + permissive.length === 0) return null;
  return { id: stage.id, green, ...(permissive.length > 0 && { permissive }) };
};
