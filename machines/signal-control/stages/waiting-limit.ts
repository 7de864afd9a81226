/**
 * Keeps the waiting limit under every kind of control. A signal group waits from the end of its
 * last green, even if nothing was detected, because a sensor may miss a road user. A group that is
 * served on call waits from its call.
 *
 * Before a decision is sent, the controller checks that it could afterwards still serve all waiting
 * groups in time, in the order of their deadlines and with minimum greens. If not, it starts on
 * that order at once. Control is therefore free until the last moment.
 */
import type { Stage } from '../../../protocol/district/district.ts';
import { DEFAULT_MAX_WAIT_S } from '../../../protocol/district/signal-rules.ts';
import {
  type GreenTimes,
  lampIn,
  lastGreenOf,
  openGreenOf,
} from '../../intersection-model/green-times.ts';
import { type GroupTiming, timingTableOf } from '../../intersection-model/timing-table.ts';
import { endWalksAtMinimum } from '../../intersection-model/walks.ts';
import { type ControllerState, cycleMsOf } from './splits.ts';
import { changeStage, type StartedGreen, withoutUncalled } from './stage-change.ts';

/** Time from the start of a stage to the controller's next chance to end it. */
const DECISION_MS = 1200;
/** A green must be scheduled this long before its deadline, to allow for late timers. */
const DEADLINE_MARGIN_MS = 500;

export interface Deadline {
  readonly group: string;
  readonly atMs: number;
}

/**
 * Returns the waiting limit. A plan or program whose cycle is longer than the limit runs unchanged;
 * reading the file warns about it.
 */
export const limitMsOf = (state: ControllerState): number => {
  const limitMs = (state.intersection.maxWaitS ?? DEFAULT_MAX_WAIT_S) * 1000;
  const isSensorControlled = state.expected && state.intersection.control !== 'coordinated';
  const cycleMs = isSensorControlled && !state.program ? 0 : cycleMsOf(state);
  return cycleMs > limitMs ? 2 * cycleMs : limitMs;
};

/** Returns the time from which a signal group has been waiting, or undefined if it is not. */
const waitingSinceMs = (
  { walkCallsMs = {}, walks, expected, startedMs }: ControllerState,
  { id, group }: GroupTiming,
  { times, atMs }: { readonly times: GreenTimes; readonly atMs: number },
): number | undefined => {
  if (openGreenOf(times, id)) return undefined;
  const endMs = lastGreenOf(times, id)?.untilMs ?? undefined;
  const callMs = walks.includes(id) ? walkCallsMs[id] : undefined;
  const isCalled = callMs !== undefined && (endMs === undefined || endMs <= callMs);
  if (group.onCall) return isCalled ? callMs : undefined;
  const sinceMs = endMs ?? startedMs;
  if (!group.skipWhenEmpty || !expected || sinceMs === undefined) return sinceMs;
  const waitsS = expected.lanes.flatMap(({ vehicles }) =>
    vehicles.flatMap(({ groups, waitedS }) => (groups.includes(id) ? [waitedS] : [])),
  );
  return waitsS.length > 0 ? Math.max(sinceMs, atMs - Math.max(...waitsS) * 1000) : undefined;
};

const allStagesOf = ({ intersection: { stages, adaptiveStages = [] } }: ControllerState) => [
  ...stages,
  ...adaptiveStages,
];

/** Returns the latest start of each waiting signal group, earliest first. */
export const findDeadlines = (
  state: ControllerState,
  times: GreenTimes,
  atMs: number,
): Deadline[] => {
  const [limitMs, stages] = [limitMsOf(state), allStagesOf(state)];
  return [...timingTableOf(state.intersection).groups.values()]
    .flatMap((timing) => {
      const sinceMs = waitingSinceMs(state, timing, { times, atMs });
      const isServed = sinceMs !== undefined && stages.some((stage) => lampIn(stage, timing.id));
      return isServed ? [{ group: timing.id, atMs: sinceMs + limitMs - DEADLINE_MARGIN_MS }] : [];
    })
    .sort((a, b) => a.atMs - b.atMs);
};

/** Returns the stage that serves the first of the waiting groups, and most of the next ones. */
const findServingStage = (state: ControllerState, waiting: readonly Deadline[]): Stage | null => {
  const candidates = waiting.reduce((stages, { group }) => {
    const serving = stages.filter((stage) => lampIn(stage, group));
    return serving.length > 0 ? serving : stages;
  }, allStagesOf(state));
  return withoutUncalled(state, candidates[0] as Stage);
};

/**
 * Returns the signal group with the earliest deadline, and the stage that serves it. Every waiting
 * group counts as called, so that a crossing of the current stage gets another walk.
 */
export const findMostUrgentChange = (
  state: ControllerState,
  { times }: Pick<StartedGreen, 'times'>,
  atMs: number,
): { group: string; stage: Stage; calls: string[] } | null => {
  const waiting = findDeadlines(state, times, atMs);
  const calls = waiting.map(({ group }) => group);
  const [[group], stage] = [calls, findServingStage(state, waiting)];
  return group !== undefined && stage ? { group, stage, calls } : null;
};

/**
 * Returns the time by which `green` itself starts a signal group too late. That can happen under a
 * plan, which decides several changes together. A deadline that has passed does not count.
 */
const computeLateStartMs = (state: ControllerState, green: StartedGreen, atMs: number): number => {
  const { current, sensorMode, program } = state;
  if (sensorMode || program || !current || current.times === green.times) return 0;
  const latenessesMs = findDeadlines(state, current.times, atMs).map((deadline) => {
    const next = green.times[deadline.group]?.find(({ fromMs }) => fromMs > atMs);
    return next && deadline.atMs > atMs ? next.fromMs - deadline.atMs : 0;
  });
  return Math.max(0, ...latenessesMs);
};

/**
 * Returns the time by which a deadline would be missed if `green` lasted until `untilMs`, or 0 if
 * all deadlines could still be met. `atMs` is the current time.
 */
export const computeLatenessMs = (
  state: ControllerState,
  green: StartedGreen,
  { atMs, untilMs }: { readonly atMs: number; readonly untilMs: number },
): number => {
  const { intersection } = state;
  const lateStartMs = computeLateStartMs(state, green, atMs);
  if (lateStartMs > 0) return lateStartMs;
  const waiting = findDeadlines(state, green.times, atMs);
  const turnsMs = [...timingTableOf(intersection).groups.values()].map(
    ({ minGreenMs, longestMs, group }) =>
      minGreenMs + longestMs + (group.leadingIntervalS ?? 0) * 1000,
  );
  // Timing the changes is costly, so it is skipped while an upper bound meets every deadline.
  const boundMs = 2 * Math.max(...turnsMs) + DECISION_MS;
  const isSafe = ([first]: readonly Deadline[], changes: number) =>
    !first || first.atMs > untilMs + (changes + 1) * boundMs;
  if (isSafe(waiting, waiting.length)) return 0;
  const order = listServingStages(state, waiting);
  if (order.every(({ served }, k) => isSafe(served, k + 1))) return 0;
  let [last, changeMs, latenessMs] = [green, untilMs, 0];
  for (const { stage, calls, served } of order) {
    const { next } = changeStage(intersection, last, stage, { atMs: changeMs, calls });
    for (const { group, atMs: deadlineMs } of served) {
      const startMs = lastGreenOf(next.times, group)?.fromMs ?? deadlineMs;
      latenessMs = Math.max(latenessMs, startMs - deadlineMs);
    }
    last = { ...next, times: endWalksAtMinimum(intersection, next, next.fromMs) };
    changeMs = next.fromMs + DECISION_MS;
  }
  return latenessMs;
};

/** Returns the stages that serve the waiting groups in the order of their deadlines. */
const listServingStages = (state: ControllerState, deadlines: readonly Deadline[]) => {
  const order: { stage: Stage; calls: string[]; served: Deadline[] }[] = [];
  let waiting = deadlines;
  while (waiting.length > 0) {
    const stage = findServingStage(state, waiting);
    if (!stage) break;
    const served = waiting.filter(({ group }) => lampIn(stage, group));
    order.push({ stage, calls: waiting.map(({ group }) => group), served });
    waiting = waiting.filter((deadline) => !served.includes(deadline));
  }
  return order;
};
