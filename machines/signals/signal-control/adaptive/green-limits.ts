/**
 * Computes what the maximum greens and the stage order leave to the planner or to an external
 * controller. Pure helper functions for `green-rules.ts`.
 */
import type { Stage } from '../../../../protocol/district/district.ts';
import { statedMaxGreenS } from '../../../../protocol/district/signal-rules.ts';
import { lampIn, openGreenOf } from '../../intersection-model/green-times.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import { QUEUE_GAP_S } from '../../intersection-model/tuning.ts';
import { hasArrow, isOpposedTurn } from '../../intersection-model/turn-index.ts';
import { listFollowingStages } from '../actuated/actuation.ts';
import { listBlockedGroups } from '../planner/congestion-policy.ts';
import type { GreenLimits, TimedView, TrafficView } from '../planner/planner-input.ts';
import { stageTableOf } from '../planner/stage-table.ts';

/** Returns the time until a stated maximum ends the current stage, and which of `next` may follow. */
export const limitToMaxima = (view: TimedView, next: readonly Stage[]): GreenLimits => {
  const { intersection, stage, expected } = view;
  const table = stageTableOf(intersection, stage);
  const current = table.stages.findIndex(({ id }) => id === stage.id);
  const maxima = listMaxima(view);
  const holdS = Math.min(...maxima.map(({ inS }) => inS));
  // A green that continues cannot end before the minimum greens of the next stage have run.
  const keepsMaxima = (to: Stage) =>
    maxima.every(({ group, timesArrow, inS, conflicting }) => {
      const continues = timesArrow ? to.green.includes(group) : lampIn(to, group);
      if (!continues || conflicting.every((other) => lampIn(to, other))) return true;
      return inS >= table.changeOf(current, table.stages.indexOf(to)).minimumEndS;
    });
  const expired = maxima.filter(({ inS }) => inS < expected.stepS);
  const servesConflicting = (to: Stage) =>
    expired.some(({ conflicting }) => conflicting.some((other) => lampIn(to, other)));
  return {
    holdS: holdS < expected.stepS ? 0 : holdS,
    next: narrow(narrow(next, servesConflicting), keepsMaxima),
  };
};

/** Returns the stages that match, or all of them if none does. */
export const narrow = (
  stages: readonly Stage[],
  matches: (stage: Stage) => boolean,
): readonly Stage[] => {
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
  /** True if the maximum does not apply to a permissive green. */
  readonly timesArrow: boolean;
  readonly inS: number;
  readonly conflicting: readonly string[];
}

const listMaxima = (view: TimedView): Maximum[] => {
  const { intersection, history } = view;
  const { times, atMs } = history;
  const waiting = listWaitingGroups(view);
  return [...timingTableOf(intersection).groups.values()].flatMap((timing) => {
    const { id, isCrossing, flashingMs, intergreensMs } = timing;
    const [open, maxS] = [openGreenOf(times, id), statedMaxGreenS(timing.group)];
    if (!open || isCrossing || maxS === undefined) return [];
    // In a ring, the permissive green of a turn with an arrow belongs to the through phase.
    const timesArrow = intersection.hasRings === true && hasArrow(intersection, id);
    if (timesArrow && open.lamp !== 'green') return [];
    const conflicting = waiting.filter((other) => intergreensMs.has(other));
    const inS = maxS - (atMs + flashingMs - (timesArrow ? open.fromMs : open.sinceMs)) / 1000;
    return conflicting.length > 0 ? { group: id, timesArrow, inS, conflicting } : [];
  });
};

/**
 * Lists the stages that can be reached in the file's order. A stage may be skipped if the later one
 * also serves everybody who waits for it, apart from queues that cannot move. As in an actuated
 * controller, an opposed turn that has stopped waits for its arrow, even during its permissive green.
 */
export const listStagesInOrder = (view: TrafficView): Stage[] => {
  const { intersection, stage, expected } = view;
  const waiting = listWaitingGroups(view);
  const order = listFollowingStages(view);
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
