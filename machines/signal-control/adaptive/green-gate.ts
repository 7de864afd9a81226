/**
 * The gate through which adaptive control makes every stage change. It decides whether a green must
 * end, whether it may end, and which stages may follow. The planner or an external controller only
 * chooses among what the gate leaves. Pure helper functions for `sensor-control.ts`.
 *
 * From the highest rank to the lowest:
 *
 * 1. A stage that serves a long wait or a transit call is exempt from the rules below.
 * 2. With `keepsStageOrder`, no stage is skipped for which traffic waits.
 * 3. A vehicle green ends at its stated maximum while conflicting traffic waits.
 * 4. A green does not end while a vehicle is in its dilemma zone (`dilemma-zone.ts`).
 *
 * Up to its maximum, the planner's green also serves the queue that stood when it began
 * (`gated-service.ts`). That rule delays the stage for a vehicle's long wait too.
 *
 * The rules above these are kept elsewhere, for every kind of control: `transition.ts` times the
 * change, `phases.ts` runs overrides and preemptions without asking the gate, and `waiting-limit.ts`
 * may replace the gate's result.
 */
import type { Stage } from '../../../protocol/district/district.ts';
import {
  DEFAULT_DILEMMA_EXTENSION_S,
  statedMaxGreenS,
} from '../../../protocol/district/signal-rules.ts';
import { type GreenTimes, lampIn, openGreenOf } from '../../intersection-model/green-times.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import { QUEUE_GAP_S } from '../../intersection-model/tuning.ts';
import { isOpposedTurn } from '../../intersection-model/turn-index.ts';
import { listBlockedGroups } from '../planner/congestion-policy.ts';
import type { GreenLimits, TrafficView } from '../planner/planner-input.ts';
import { stageTableOf } from '../planner/stage-table.ts';
import type { StageChange } from '../stages/stage-change.ts';
import { catchesVehicle } from './dilemma-zone.ts';
import { cutsQueue } from './gated-service.ts';
import { chooseAdaptiveStage, findRequestedStage } from './stage-request.ts';

/** The running green at a sensor update. */
export interface RunningGreen {
  readonly view: TrafficView & Required<Pick<TrafficView, 'history'>>;
  /** Time for which the stage has been green, and how much of that was for dilemma zones. */
  readonly greenMs: number;
  readonly dilemmaMs: number;
  /** Times the change to a stage. Returns null if the change need not begin yet. */
  readonly timeChange: (stage: Stage) => StageChange | null;
}

/** Returns the change that begins now, `dilemma` if a vehicle postpones it, or else null. */
export const decideGreen = (green: RunningGreen): StageChange | 'dilemma' | null => {
  const { view, greenMs, dilemmaMs, timeChange } = green;
  const { intersection, expected, history } = view;
  const isPlanned = !findRequestedStage(view);
  const isLimited = intersection.limitsRequests === true || isPlanned;
  const limits = isLimited ? findGreenLimits(view) : undefined;
  const stage = chooseAdaptiveStage(limits ? { ...view, limits } : view, greenMs);
  if (stage && isPlanned && limits?.holdS !== 0 && cutsQueue(view, stage)) return null;
  const change = stage && timeChange(stage);
  if (!change || !limits || limits.holdS === 0 || hasPrecedence(view, stage)) return change;
  const { dilemmaExtensionS = DEFAULT_DILEMMA_EXTENSION_S } = intersection;
  const canExtend = dilemmaMs / 1000 + expected.stepS <= dilemmaExtensionS;
  const ends = { before: history.times, after: change.next.times, atMs: history.atMs };
  return canExtend && catchesVehicle(view, ends) ? 'dilemma' : change;
};

/** True if a stage serves the group that has waited too long, or a transit call. */
const hasPrecedence = ({ expected, transit = [] }: TrafficView, stage: Stage): boolean =>
  [...expected.overdue.slice(0, 1), ...transit.map(({ group }) => group)].some((group) =>
    lampIn(stage, group),
  );

/** Returns how long the current stage may last, and the stages that may follow it now. */
export const findGreenLimits = (view: TrafficView): GreenLimits => {
  const { intersection, stage, expected } = view;
  const table = stageTableOf(intersection, stage);
  const current = table.stages.findIndex(({ id }) => id === stage.id);
  const others = table.stages.filter(({ id }) => id !== stage.id);
  const waiting = listWaitingGroups(view);
  const maxima = listMaxima(view, waiting);
  const holdS = Math.min(...(hasPrecedence(view, stage) ? [] : maxima).map(({ inS }) => inS));
  // A green that continues cannot end before the minimum greens of the next stage have run.
  const keepsMaxima = (to: Stage) =>
    maxima.every(({ group, inS, conflicting }) => {
      if (!lampIn(to, group) || conflicting.every((other) => lampIn(to, other))) return true;
      return inS >= table.changeOf(current, table.stages.indexOf(to)).minimumEndS;
    });
  const expired = maxima.filter(({ inS }) => inS < expected.stepS);
  const servesConflicting = (to: Stage) =>
    expired.some(({ conflicting }) => conflicting.some((other) => lampIn(to, other)));
  const inOrder = intersection.keepsStageOrder ? listStagesInOrder(view, waiting) : others;
  const allowed = narrow(narrow(inOrder, servesConflicting), keepsMaxima);
  const next = others.filter((one) => allowed.includes(one) || hasPrecedence(view, one));
  return { holdS: holdS < expected.stepS ? 0 : holdS, next };
};

/** Returns the stages that match, or all of them if none does. */
const narrow = (stages: readonly Stage[], matches: (stage: Stage) => boolean): readonly Stage[] => {
  const matching = stages.filter(matches);
  return matching.length > 0 ? matching : stages;
};

/** Lists the red signal groups that have a call, or a vehicle at or near the stop line. */
const listWaitingGroups = ({ stage, expected, walks }: TrafficView): string[] => {
  const detected = expected.lanes.flatMap(({ vehicles }) =>
    vehicles.flatMap(({ groups, etaS, waitedS }) => {
      const isWaiting = waitedS > 0 || etaS <= QUEUE_GAP_S;
      return isWaiting && !groups.some((group) => lampIn(stage, group)) ? groups : [];
    }),
  );
  return [...new Set([...detected, ...walks.filter((group) => !lampIn(stage, group))])];
};

/** The time until a green reaches its maximum, and the waiting groups that conflict with it. */
interface Maximum {
  readonly group: string;
  readonly inS: number;
  readonly conflicting: readonly string[];
}

const NO_HISTORY: { times: GreenTimes; atMs: number } = { times: {}, atMs: 0 };

const listMaxima = (
  { intersection, history }: TrafficView,
  waiting: readonly string[],
): Maximum[] => {
  const { times, atMs } = history ?? NO_HISTORY;
  return [...timingTableOf(intersection).groups.values()].flatMap((timing) => {
    const { id, isCrossing, flashingMs, intergreensMs } = timing;
    const [open, maxS] = [openGreenOf(times, id), statedMaxGreenS(timing.group)];
    if (!open || isCrossing || maxS === undefined) return [];
    const conflicting = waiting.filter((other) => intergreensMs.has(other));
    const inS = maxS - (atMs + flashingMs - open.sinceMs) / 1000;
    return conflicting.length > 0 ? { group: id, inS, conflicting } : [];
  });
};

/**
 * Lists the stages that can be reached in the file's order. A stage may be skipped if the later one
 * also serves everybody who waits for it, apart from queues that cannot move. As in an actuated
 * controller, an opposed turn that has stopped waits for its arrow, even during its permissive green.
 */
const listStagesInOrder = (
  { intersection, stage, expected }: TrafficView,
  waiting: readonly string[],
): Stage[] => {
  const { stages } = intersection;
  const index = stages.findIndex(({ id }) => id === stage.id);
  const order = [...stages.slice(index + 1), ...stages.slice(0, Math.max(0, index))];
  const blocked = listBlockedGroups(expected);
  const turns = expected.lanes
    .flatMap(({ vehicles: [first] }) => (first && first.waitedS > 0 ? first.groups : []))
    .filter((group) => isOpposedTurn(intersection, group) && !stage.green.includes(group));
  const calls = [
    ...waiting.map((group) => ({ group, isServedBy: (one: Stage) => Boolean(lampIn(one, group)) })),
    ...turns.map((group) => ({ group, isServedBy: (one: Stage) => one.green.includes(group) })),
  ].filter(({ group }) => !blocked.includes(group));
  return order.filter((to, k) =>
    calls.every(({ isServedBy }) => isServedBy(to) || !order.slice(0, k).some(isServedBy)),
  );
};
