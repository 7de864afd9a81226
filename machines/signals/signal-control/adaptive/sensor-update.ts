/**
 * The state of the controller at a sensor update, and the timing of the stage changes that it may
 * send then. Pure helper functions for `sensor-control.ts` and `green-rules.ts`.
 */

import type { Stage } from '../../../../protocol/district/district.ts';
import type { Overlap } from '../../../../protocol/district/overlaps.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { DEFAULT_DILEMMA_EXTENSION_S } from '../../../../protocol/district/signal-rules.ts';
import { hasGreenAfter, openGreenOf } from '../../intersection-model/green-times.ts';
import type { Green } from '../../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import { endWalksAtMinimum, isWalkEnding, WALK_MARGIN_MS } from '../../intersection-model/walks.ts';
import { catchesVehicle } from '../actuated/dilemma-zone.ts';
import { applyFreeTiming } from '../actuated/free-operation.ts';
import { listBlockedGroups } from '../planner/congestion-policy.ts';
import type { TimedView, TrafficView } from '../planner/planner-input.ts';
import { listTransitArrivals } from '../plans/transit-priority.ts';
import { type ControllerState, describePlanToPlanner } from '../stages/splits.ts';
import {
  COMMAND_LEAD_MS,
  changeStage,
  type StartedGreen,
  TIMER_SLACK_MS,
  withoutUncalled,
} from '../stages/stage-change.ts';
import { computeLatenessMs, findDeadlines, timeUrgentChange } from '../stages/waiting-limit.ts';
import { addFreeWalks, listWalkCalls } from './free-walks.ts';

/** The state of the controller at a sensor update. */
export interface Update {
  readonly state: ControllerState;
  readonly view: TrafficView;
  readonly current: Green;
  /** The earliest time at which a lamp can change. */
  readonly atMs: number;
  /** The same time at the next sensor update. */
  readonly nextAtMs: number;
}

/** A stage change that must be sent now. */
export interface DueChange {
  readonly next: StartedGreen;
  readonly beginMs: number;
}

export const createUpdate = (state: ControllerState, current: Green, at: number): Update | null => {
  const { expected, walks } = state;
  if (!expected) return null;
  const intersection = applyFreeTiming(state);
  const transit = listTransitArrivals(state.calls, at);
  const atMs = at + COMMAND_LEAD_MS;
  const planned = describePlanToPlanner(state);
  const view = { intersection, stage: current.stage, expected, walks, transit, ...planned };
  return { state, view, current, atMs, nextAtMs: atMs + expected.stepS * 1000 };
};

/** Adds the greens so far and the deadlines of the waiting limit to the view. */
export const withHistory = ({ state, view, current: { times }, atMs }: Update): TimedView => ({
  ...view,
  history: { times, atMs, deadlines: findDeadlines(state, times, atMs) },
});

/** True if the minimum green of at least one signal group ends before the next sensor update. */
export const canEndSoon = ({ state, current, nextAtMs }: Update): boolean => {
  const endsMs = [...timingTableOf(state.intersection).groups.values()].flatMap(
    ({ id, minGreenMs, flashingMs }) => {
      const open = openGreenOf(current.times, id);
      return open ? [open.sinceMs + minGreenMs - flashingMs] : [];
    },
  );
  return endsMs.length === 0 || Math.min(...endsMs) + TIMER_SLACK_MS < nextAtMs;
};

/** Returns the current stage as configured, including the groups that had no call at its start. */
const configuredStageOf = ({ state: { intersection }, current }: Update): Stage =>
  [...intersection.stages, ...(intersection.adaptiveStages ?? [])].find(
    ({ id }) => id === current.stage.id,
  ) ?? current.stage;

/** Finds the groups of the current stage that are red although they have a call. */
const findWaitingCrossings = (update: Update) => {
  const { state, view, current, atMs } = update;
  const { overdue } = view.expected;
  // The planner makes no change for a blocked queue, so a walk would wait for it in vain.
  const blocked = state.sensorMode === 'adaptive' ? listBlockedGroups(view.expected) : [];
  const lanes = view.expected.lanes.filter(({ vehicles: [first] }) =>
    first?.groups.some((group) => !blocked.includes(group)),
  );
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

/** True if a group of the current stage is red, and has waited too long. */
export const isOwnGroupOverdue = (update: Update): boolean =>
  findWaitingCrossings(update).own.some((group) => update.view.expected.overdue[0] === group);

/** True if a crossing of the current stage has a call, and nobody else is waiting. */
export const canRecycle = (update: Update): boolean => {
  const { own, hasOtherDemand } = findWaitingCrossings(update);
  return own.length > 0 && !hasOtherDemand;
};

/** Times another walk for the called crossings of the current stage (pedestrian recycle). */
export const timeRecycle = (update: Update): DueChange | null =>
  timeChange(
    update,
    withoutUncalled(update.state, configuredStageOf(update)),
    findWaitingCrossings(update).own,
  );

/** True while a green runs that was extended for a transit vehicle. */
export const isExtendedForTransit = ({ current, atMs }: Update): boolean =>
  (current.extendedUntilMs ?? 0) > atMs + TIMER_SLACK_MS;

/**
 * Times the change to a stage. Returns null if the stage would start no later after the next sensor
 * update, because a minimum green or a pedestrian clearance is still running.
 */
export const timeChange = (
  { state: { intersection, sensorMode }, current, atMs, nextAtMs }: Update,
  stage: Stage | null,
  calls: readonly string[],
  arrows: readonly Overlap[] = [],
): DueChange | null => {
  if (!stage) return null;
  const changeAt = (ms: number) =>
    changeStage(intersection, current, stage, {
      atMs: ms,
      calls,
      arrows,
      marginMs: TIMER_SLACK_MS,
      // An engineer accepts a trap for the configured sequence, which adaptive control does not run.
      ...(sensorMode === 'adaptive' && { keepsAcceptedTraps: false }),
    });
  const { next, beginMs } = changeAt(atMs);
  // To save the margin of a walk, the change would have to be decided a whole clearance ahead.
  const marginMs = isWalkEnding(intersection, current.times, atMs) ? WALK_MARGIN_MS : 0;
  if (changeAt(nextAtMs).next.fromMs <= next.fromMs + marginMs) return null;
  return { next: { ...next, times: endWalksAtMinimum(intersection, next, beginMs) }, beginMs };
};

/** Times the change to a configured stage, with the walks that it gets. */
export const timeChosenChange = (update: Update, chosen: Stage): DueChange | null => {
  const { state, view } = update;
  const called = withoutUncalled(state, chosen);
  if (!called || state.sensorMode !== 'adaptive') return timeChange(update, called, state.walks);
  const { stage, calls } = addFreeWalks(view, called);
  return timeChange(update, stage, calls);
};

/** Returns the time by which a decision would make the controller miss the waiting limit. */
export const latenessOf = ({ state, current, atMs, nextAtMs }: Update, change: DueChange | null) =>
  computeLatenessMs(state, change?.next ?? current, {
    atMs,
    untilMs: change ? change.next.fromMs + nextAtMs - atMs : nextAtMs,
  });

/** Returns the chosen change, or the most urgent one if the choice would miss the waiting limit. */
export const keepWaitingLimit = (update: Update, chosen: DueChange | null): DueChange | null => {
  const { state, current, atMs } = update;
  if (latenessOf(update, chosen) === 0) return chosen;
  return timeUrgentChange(state, current, { atMs, untilMs: atMs });
};

/** True if a change would catch a vehicle in its dilemma zone, and the stage has extension time left. */
export const needsDilemmaExtension = (
  { view, current, atMs }: Update,
  { next }: DueChange,
): boolean => {
  const { dilemmaExtensionS = DEFAULT_DILEMMA_EXTENSION_S } = view.intersection;
  const canExtend = (current.dilemmaMs ?? 0) / 1000 + view.expected.stepS <= dilemmaExtensionS;
  const endOf = (group: string) => {
    const endMs = next.times[group]?.findLast(({ untilMs }) => untilMs !== null)?.untilMs ?? 0;
    const continues = openGreenOf(next.times, group)?.fromMs === endMs;
    const ends = openGreenOf(current.times, group) && endMs >= atMs && !continues;
    return ends ? (endMs - atMs) / 1000 : undefined;
  };
  return canExtend && catchesVehicle(view, endOf);
};
