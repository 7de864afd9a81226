/**
 * Runs a plan signal group by signal group. `window-choice.ts` chooses the stages; this module
 * supplies the demand and turns the choices into greens.
 *
 * It runs every plan that names coordinated groups. It also runs the plans that cannot be run stage
 * by stage: those with a crossing on call, and those with a stage that is shorter than the minimum
 * greens of its signal groups. In such a plan, every group that is not on call is coordinated.
 * Without sensors, all vehicle groups run until their force-offs.
 */

import { stageSecondsMin } from '../../../../protocol/district/check-intersection.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { followsPlan, greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { withRule } from '../../intersection-model/green-reasons.ts';
import {
  createGreenTimes,
  hasGreenAfter,
  lastGreenOf,
} from '../../intersection-model/green-times.ts';
import type { Green, GreenHold } from '../../intersection-model/stage-sequence.ts';
import {
  hasVehicleGreen,
  scheduleWalkEnds,
  withoutGroups,
} from '../../intersection-model/walks.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { activePriority } from '../stages/preemption-calls.ts';
import { type ControllerState, findPlan } from '../stages/splits.ts';
import {
  carriesTurn,
  changeStage,
  STAGE_MS_MIN,
  type StartedGreen,
  startStage,
} from '../stages/stage-change.ts';
import { findDeadlines } from '../stages/waiting-limit.ts';
import { createCallTest, hasActuation } from './detector-calls.ts';
import { createAdaptiveTimers } from './kept-cycle.ts';
import {
  areCompatible,
  type Cycle,
  nextForceOffMs,
  type PlannedGroup,
  planWindowsOf,
} from './plan-windows.ts';
import {
  chooseWindowStage,
  type Demand,
  findServedWindow,
  type GreenTimers,
  type WindowChoice,
} from './window-choice.ts';

/** Longest time that a stage is sent ahead, because the lamp driver limits a sequence's length. */
const STAGE_MS_MAX = 120_000;
/** Maximum number of choices in one decision. */
const CHOICES_MAX = 128;

/** Returns the windows of the intersection's plan, or null if the plan runs stage by stage. */
export const findCycle = (state: ControllerState): Cycle | null => {
  const { intersection, program, offsetMs } = state;
  const plan = program ? undefined : findPlan(state);
  if (!plan) return null;
  const onCall = intersection.groups.flatMap(({ id, onCall: isOnCall }) => (isOnCall ? [id] : []));
  const stages = plan.splits.flatMap(({ stage: id, splitS }) => {
    const stage = intersection.stages.find((one) => one.id === id);
    return stage ? [{ stage, splitS }] : [];
  });
  const needsWindows = stages.some(
    ({ stage, splitS }) =>
      plan.coordinated !== undefined ||
      splitS < stageSecondsMin(intersection, stage) - 1e-6 ||
      greenGroupsOf(stage).some((id) => onCall.includes(id)),
  );
  if (!needsWindows) return null;
  const originMs = Math.round(plan.offsetS * 1000 - (offsetMs ?? 0));
  return { ...planWindowsOf(intersection, plan), originMs, yieldsOnce: !!state.keepsCycle };
};

/** True if sensors end and skip the greens of the intersection's plan. */
export const isActuatedCoordination = (state: ControllerState): boolean =>
  !!state.expected && !state.program && findPlan(state)?.coordinated !== undefined;

/** Without a traffic estimate, every green is extended. */
const createActuatedTimers = (expected: TrafficEstimate | null | undefined): GreenTimers => {
  // As in a NEMA controller, a standing queue extends a green too. The force-off limits the loss.
  const isExtended = ({ timing: { group } }: PlannedGroup) =>
    !expected || group.recall === 'maximum' || hasActuation(expected, group);
  return {
    isExtended,
    hasGap: (phase) => !phase.isCoordinated && ![phase, ...phase.overlaps].some(isExtended),
    hasFixedForceOff: (phase) => phase.hasFixedForceOff,
    maxGreenMs: () => Number.POSITIVE_INFINITY,
    defersLateWalks: false,
  };
};

const demandOf = (
  state: ControllerState,
  cycle: Cycle,
  { times }: StartedGreen,
  atMs: number,
): Demand => {
  const { intersection, keepsCycle, walks } = state;
  const expected = isActuatedCoordination(state) ? state.expected : null;
  const deadlines = findDeadlines(state, times, atMs);
  const transitId = activePriority(state.calls, atMs)?.group;
  const transit = cycle.groups.find(({ timing }) => timing.id === transitId);
  const hasCall = createCallTest(cycle, { expected, walks });
  const isCalled = (planned: PlannedGroup) =>
    hasCall(planned) || (planned === transit && !planned.timing.group.onCall);
  return {
    ...(keepsCycle && expected
      ? createAdaptiveTimers({ intersection, cycle, expected, times, atMs, isCalled })
      : createActuatedTimers(expected)),
    isCalled,
    isCutShort: (group) => transit !== undefined && !areCompatible(group, transit),
    deadlineMs: ({ timing: { id } }) =>
      deadlines.find(({ group }) => group === id)?.atMs ?? Number.POSITIVE_INFINITY,
  };
};

const choose = (state: ControllerState, cycle: Cycle, green: StartedGreen, atMs: number) =>
  chooseWindowStage({
    intersection: state.intersection,
    cycle,
    demand: demandOf(state, cycle, green, atMs),
    stage: green.stage.id,
    times: green.times,
    atMs,
  });

/** Returns the chosen stage without the groups on call, and the crossings, that are not served. */
const wantedStageOf = (state: ControllerState, green: StartedGreen, choice: WindowChoice) => {
  const { intersection, walks } = state;
  const isUnserved = (id: string) => {
    const { kind, onCall } = intersection.groups.find((group) => group.id === id) ?? {};
    if (choice.served.includes(id) || carriesTurn(intersection, choice.stage, id)) return false;
    if (kind !== 'pedestrian') return onCall === true && !walks.includes(id);
    return lastGreenOf(green.times, id)?.untilMs !== null;
  };
  const wanted = withoutGroups(choice.stage, isUnserved);
  return greenGroupsOf(wanted).length > 0 ? wanted : choice.stage;
};

/**
 * Schedules the end of each walk. Walk lasts until one clearance before the end of its window if
 * the parallel green cannot gap out, and if the crossing rests in walk or the plan is pretimed.
 */
const withWalkEnds = (
  state: ControllerState,
  cycle: Cycle,
  green: StartedGreen,
  atMs: number,
): StartedGreen => {
  const { intersection } = state;
  const lit = greenGroupsOf(green.stage);
  const isEndKnown =
    !isActuatedCoordination(state) ||
    cycle.groups.some(({ isCoordinated, timing }) => isCoordinated && lit.includes(timing.id));
  const isPretimed = findPlan(state)?.coordinated === undefined;
  const times = scheduleWalkEnds(intersection, green.times, ({ id, group, flashingMs }) => {
    const planned = cycle.groups.find(({ timing }) => timing.id === id);
    const rests = group.restInWalk || isPretimed || !hasVehicleGreen(intersection, green.stage);
    const startMs = lastGreenOf(green.times, id)?.fromMs ?? atMs;
    const plannedMs =
      planned && rests && (isEndKnown || planned.isCoordinated)
        ? findServedWindow({ cycle, times: green.times, atMs }, planned, startMs).greenUntilMs
        : atMs;
    return Math.max(plannedMs, atMs + flashingMs);
  });
  return { ...green, times };
};

export interface AdvanceOptions {
  /** No lamp changes before this time. */
  readonly atMs: number;
  /** Returns the time of the next decision, given the latest green. */
  readonly untilOf: (green: StartedGreen) => number;
}

/**
 * Makes every stage change that is due before the next decision. Returns the green after these
 * changes, which is `from` if there are none, the next time at which a change may be due, and why
 * `from` goes on.
 */
export const advance = (
  state: ControllerState,
  cycle: Cycle,
  from: StartedGreen,
  { atMs, untilOf }: AdvanceOptions,
): { green: StartedGreen; reviewMs: number; hold: GreenHold | undefined } => {
  let [green, reviewMs] = [from, atMs];
  let hold: GreenHold | undefined;
  // If every intergreen outlasts the following green, each change makes the next one due.
  const isDue = () => reviewMs <= Math.min(untilOf(green), atMs + cycle.cycleMs);
  for (let k = 0; k < CHOICES_MAX && isDue(); k += 1) {
    const choice = choose(state, cycle, green, reviewMs);
    const untilMs = untilOf(green);
    const next = applyChoice(state, green, choice, { cycle, atMs, reviewMs, untilMs });
    hold ??= choice.stage.id === green.stage.id ? choice.hold : { rule: 'minimumGreen' };
    if (next) green = withWalkEnds(state, cycle, withRule(next, 'plan', choice.endOf), reviewMs);
    const heldUntilMs = (next ? choose(state, cycle, green, reviewMs) : choice).reviewMs;
    reviewMs = Math.min(heldUntilMs, nextForceOffMs(cycle, reviewMs));
  }
  return { green, reviewMs, hold };
};

interface ChoiceOptions {
  readonly cycle: Cycle;
  /** No lamp changes before this time. */
  readonly atMs: number;
  /** The time for which the choice was made. */
  readonly reviewMs: number;
  /** The time of the next decision. */
  readonly untilMs: number;
}

/** Returns the green that a choice leads to, or null if nothing has to change yet. */
const applyChoice = (
  state: ControllerState,
  green: StartedGreen,
  choice: WindowChoice,
  { cycle, atMs, reviewMs, untilMs }: ChoiceOptions,
): StartedGreen | null => {
  const { served: calls, startMs } = choice;
  const stage = wantedStageOf(state, green, choice);
  const isNew = (id: string) => !hasGreenAfter(green.times, id, reviewMs);
  if (stage.id === green.stage.id && !calls.some(isNew)) return null;
  const changeAt = (ms: number) =>
    changeStage(state.intersection, green, stage, {
      atMs: ms,
      calls,
      keepsAcceptedTraps: !(state.keepsCycle && state.expected),
      arrows: cycle.arrows,
      ...(startMs !== undefined && { startMs }),
    }).next;
  // Under sensor control, a green that has gapped out may still wait for a pedestrian clearance.
  // The decision is left open until then, because more calls may arrive. After an exclusive walk it
  // is not, because the lamp driver treats a sequence without a green left as a node failure.
  const next = changeAt(startMs === undefined ? reviewMs : atMs);
  const canWait =
    startMs === undefined &&
    isActuatedCoordination(state) &&
    hasVehicleGreen(state.intersection, green.stage) &&
    changeAt(untilMs + STAGE_MS_MIN).fromMs === next.fromMs;
  return canWait ? null : { ...next, fromMs: Math.max(next.fromMs, green.fromMs) };
};

/** Returns the field that names the plan of a green, unless it is a program or runs free. */
export const planFieldOf = ({ plan, intersection }: ControllerState) =>
  plan && followsPlan(intersection) && !findPlan({ plan, intersection })?.free
    ? { plan: plan.id }
    : {};

/**
 * Returns the green that follows the current one, or that starts at `fromMs` after all-red. It
 * includes every change that begins too soon after its start for a separate decision.
 *
 * @param first - The stage after all-red. Default: the one whose windows are open.
 */
export const nextWindowGreen = (
  state: ControllerState,
  cycle: Cycle,
  fromMs: number,
  first?: Stage,
): Green => {
  const { intersection, current } = state;
  const atMs = current?.untilMs ?? fromMs;
  const start = () => {
    const allRed = { stage: { id: '', green: [] }, fromMs, times: createGreenTimes(intersection) };
    const stage = first ?? wantedStageOf(state, allRed, choose(state, cycle, allRed, fromMs));
    return withWalkEnds(state, cycle, startStage(intersection, stage, fromMs), fromMs);
  };
  const from = current ? { stage: current.stage, times: current.times, fromMs: atMs } : start();
  const untilOf = (green: StartedGreen) => green.fromMs + STAGE_MS_MIN;
  const { green, reviewMs } = advance(state, cycle, from, { atMs, untilOf });
  const untilMs = Math.min(Math.max(reviewMs, untilOf(green)), green.fromMs + STAGE_MS_MAX);
  return { ...green, untilMs, ...planFieldOf(state) };
};
