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

import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import {
  type GreenTimes,
  hasGreenAfter,
  lastGreenOf,
  openGreenOf,
} from '../../intersection-model/green-times.ts';
import type { Green } from '../../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import { cancelWalkEndsAfter, endWalksAtMinimum } from '../../intersection-model/walks.ts';
import {
  advance,
  findCycle,
  isActuatedCoordination,
  planFieldOf,
} from '../actuated/actuated-coordination.ts';
import { chooseActuatedStage, classifyTermination } from '../actuated/actuation.ts';
import type { TrafficView } from '../planner/planner-input.ts';
import { listTransitArrivals } from '../plans/transit-priority.ts';
import { GREEN_DELAY_MS_MAX } from '../stages/clearance-hold.ts';
import {
  type ControllerState,
  findMainStreet,
  plannedMinGreenMs,
  TIMER_MARGIN_MS,
} from '../stages/splits.ts';
import {
  COMMAND_LEAD_MS,
  changeStage,
  type StartedGreen,
  withoutUncalled,
} from '../stages/stage-change.ts';
import { computeLatenessMs, findDeadlines, findMostUrgentChange } from '../stages/waiting-limit.ts';
import { addFreeWalks, findRestingWalks, listWalkCalls } from './free-walks.ts';
import { decideGreen } from './green-gate.ts';

/** Length of each green extension, in multiples of `sequenceLeadMs`. */
const EXTENSION_LEADS = 5;
/**
 * A green is extended when its remaining time drops to this multiple of `sequenceLeadMs` (the lead
 * time for sending a lamp sequence).
 */
const EXTEND_WITHIN_LEADS = 3;
/**
 * Margin added to the minimum green, so that a timer that fires this much too late does not cause a
 * minimum green violation.
 */
export const TIMER_SLACK_MS = 20;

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

/** The state of the controller at a sensor update. */
interface Update {
  readonly state: ControllerState;
  readonly view: TrafficView;
  readonly current: Green;
  /** The earliest time at which a lamp can change. */
  readonly atMs: number;
  /** The same time at the next sensor update. */
  readonly nextAtMs: number;
}

/** A stage change that must be sent now. */
interface DueChange {
  readonly next: StartedGreen;
  readonly beginMs: number;
}

const createUpdate = (state: ControllerState, current: Green, at: number): Update | null => {
  const { intersection, expected, walks } = state;
  if (!expected) return null;
  const transit = listTransitArrivals(state.calls, at);
  const atMs = at + COMMAND_LEAD_MS;
  const mainStreet = findMainStreet(state);
  const view = { intersection, stage: current.stage, expected, walks, transit, mainStreet };
  return { state, view, current, atMs, nextAtMs: atMs + expected.stepS * 1000 };
};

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
  const isExtended = (current.extendedUntilMs ?? 0) > atMs + TIMER_SLACK_MS;
  const chosen = isExtended ? null : isCoordinated ? followPlan(update) : followTraffic(update);
  const isDilemma = chosen === 'dilemma';
  const change = keepWaitingLimit(update, isDilemma ? null : chosen);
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

/** Returns the change that actuated or adaptive control makes now, if any. */
const followTraffic = (update: Update): DueChange | 'dilemma' | null => {
  const { state, view } = update;
  if (!canEndSoon(update)) return null;
  const walking = state.sensorMode === 'adaptive' && findRestingWalks(view);
  if (walking) return timeChange(update, walking, []);
  const { own, hasOtherDemand } = findWaitingCrossings(update);
  const isOverdue = own.some((group) => view.expected.overdue[0] === group);
  const changeTo = (stage: Stage) => timeChosenChange(update, stage);
  if (!isOverdue && state.sensorMode === 'adaptive') {
    const decision = decideGreen({ ...describeGreen(update), timeChange: changeTo });
    if (decision) return decision;
  } else if (!isOverdue) {
    const chosen = chooseActuatedStage(view, (group) => elapsedGreenMs(update, group));
    if (chosen) return changeTo(chosen);
  }
  // A crossing of the current stage gets another walk if nobody else is waiting (pedestrian
  // recycle).
  if (own.length === 0 || (hasOtherDemand && !isOverdue)) return null;
  return timeChange(update, withoutUncalled(state, configuredStageOf(update)), own);
};

const describeGreen = ({ state, view, current, atMs }: Update) => {
  const { times, fromMs, dilemmaMs = 0 } = current;
  const history = { times, atMs, deadlines: findDeadlines(state, times, atMs) };
  return { view: { ...view, history }, greenMs: atMs - fromMs, dilemmaMs };
};

/** True if the minimum green of at least one signal group ends before the next sensor update. */
const canEndSoon = ({ state, current, nextAtMs }: Update): boolean => {
  const endsMs = [...timingTableOf(state.intersection).groups.values()].flatMap(
    ({ id, minGreenMs, flashingMs }) => {
      const open = openGreenOf(current.times, id);
      return open ? [open.sinceMs + minGreenMs - flashingMs] : [];
    },
  );
  return endsMs.length === 0 || Math.min(...endsMs) + TIMER_SLACK_MS < nextAtMs;
};

const elapsedGreenMs = ({ current, atMs }: Update, group: string): number =>
  atMs - COMMAND_LEAD_MS - (lastGreenOf(current.times, group)?.sinceMs ?? current.fromMs);

/** Returns the current stage as configured, including the groups that had no call at its start. */
const configuredStageOf = ({ state: { intersection }, current }: Update): Stage =>
  [...intersection.stages, ...(intersection.adaptiveStages ?? [])].find(
    ({ id }) => id === current.stage.id,
  ) ?? current.stage;

/** Finds the groups of the current stage that are red although they have a call. */
const findWaitingCrossings = (update: Update) => {
  const { view, current, atMs } = update;
  const { lanes, overdue } = view.expected;
  const isRed = (group: string) => !hasGreenAfter(current.times, group, atMs);
  const stage = greenGroupsOf(configuredStageOf(update));
  const calls = [...listWalkCalls(view), ...overdue].filter(isRed);
  const isElsewhere = (group: string) => !stage.includes(group);
  return {
    own: stage.filter((group) => calls.includes(group)),
    hasOtherDemand:
      calls.some(isElsewhere) ||
      lanes.some(({ vehicles }) => vehicles.some(({ groups }) => groups.every(isElsewhere))),
  };
};

/**
 * Times the change to a stage. Returns null if the stage would start no later after the next sensor
 * update, because a minimum green or a pedestrian clearance is still running. The group `urgent`
 * may start before the rest of its stage, so its own start counts too.
 */
const timeChange = (
  { state: { intersection }, current, atMs, nextAtMs }: Update,
  stage: Stage | null,
  calls: readonly string[],
  urgent?: string,
): DueChange | null => {
  if (!stage) return null;
  const changeAt = (ms: number) =>
    changeStage(intersection, current, stage, { atMs: ms, calls, marginMs: TIMER_SLACK_MS });
  const { next, beginMs } = changeAt(atMs);
  const later = changeAt(nextAtMs).next;
  const startOf = ({ times }: StartedGreen) => lastGreenOf(times, urgent ?? '')?.fromMs ?? 0;
  if (later.fromMs <= next.fromMs && startOf(later) <= startOf(next)) return null;
  return { next: { ...next, times: endWalksAtMinimum(intersection, next, beginMs) }, beginMs };
};

/** Times the change to a configured stage, with the walks that it gets. */
const timeChosenChange = (update: Update, chosen: Stage): DueChange | null => {
  const { state, view } = update;
  const called = withoutUncalled(state, chosen);
  if (!called || state.sensorMode !== 'adaptive') return timeChange(update, called, state.walks);
  const { stage, calls } = addFreeWalks(view, called);
  return timeChange(update, stage, calls);
};

/** Returns the time by which a decision would make the controller miss the waiting limit. */
const latenessOf = ({ state, current, atMs, nextAtMs }: Update, change: DueChange | null) =>
  computeLatenessMs(state, change?.next ?? current, {
    atMs,
    untilMs: change ? change.next.fromMs + nextAtMs - atMs : nextAtMs,
  });

/** Returns the chosen change, or the most urgent one if the choice would miss the waiting limit. */
const keepWaitingLimit = (update: Update, chosen: DueChange | null): DueChange | null => {
  const { state, current, atMs } = update;
  if (latenessOf(update, chosen) === 0) return chosen;
  const urgent = findMostUrgentChange(state, current, atMs);
  return urgent && timeChange(update, urgent.stage, urgent.calls, urgent.group);
};
