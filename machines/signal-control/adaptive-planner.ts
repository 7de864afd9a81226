/**
 * Plans the next minute of a single intersection: whether the current green ends now, and which
 * stage follows. The planner reruns at every sensor step, so only the first decision of each plan
 * is executed (a rolling horizon, as in SURTRAC: Xie et al. 2012).
 *
 * The planner compares candidate plans, on the order of a hundred. Each candidate either holds the
 * current green, or ends it now or slightly later and switches to another stage. A greedy rollout
 * completes the candidate by repeatedly choosing the stage with the highest discharge rate. The
 * cost of a plan is the delay of all detected vehicles plus a small penalty for each second until
 * its last stage ends.
 *
 * The work is bounded by candidates × stages × vehicles. The planner is deterministic: the same
 * input gives the same decision.
 *
 * Rejected alternatives: learned weights, which cannot be explained to road users; an exact search,
 * which is better in its own model but not on the road; and simulating the gaps that a permissive
 * movement finds, which did not reduce delay.
 */
import type { Stage } from '../../protocol/district/district.ts';
import { litBy } from '../../protocol/district/queries.ts';
import {
  buildStageTable,
  type QueueSnapshot,
  type StageTable,
  stageTableOf,
  type TrafficView,
  takeSnapshot,
} from './planner-input.ts';
import { Discharge } from './queue-discharge.ts';

/** Planning horizon in seconds. */
const HORIZON_S = 60;
/** Candidate end times of the current green, in seconds from now. */
const ENDS_S = [0, 1, 2, 3, 4, 6, 8, 10, 12, 14, 16, 18, 20];
/** Maximum number of stages in one plan. */
const STAGES_MAX = 12;
/**
 * Lower bound on the stage duration used to compute discharge rates, so that a stage with a single
 * vehicle does not always win.
 */
const STAGE_S_MIN = 3;
/**
 * Penalty, in vehicles, for each second until the last stage of a plan ends. It accounts for
 * undetected vehicles that will arrive while the intersection is busy. The current green continues
 * unless a stage change saves more than this penalty.
 */
const BUSY_COST = 1;
/** Minimum cost improvement for a plan to replace the best plan so far. */
const EPSILON = 1e-9;

/** Returns the stage to switch to now, or null to extend the current green. */
export const planNextStage = (told: TrafficView): Stage | null => {
  const view = looking(told);
  const { crossroads, now } = placed(view);
  const overdue = overdueStage(crossroads, view);
  if (overdue !== undefined) return overdue === view.stage ? null : overdue;
  const next = bestPlan(crossroads, takeSnapshot(crossroads, view), now);
  return next?.endS === 0 ? (crossroads.stages[next.stageIndex] as Stage) : null;
};

/**
 * Returns the number of detected vehicles that the best plan does not discharge within a minute.
 */
export const expectedToWait = (view: TrafficView): number => {
  const { crossroads, now } = placed(view);
  const board = takeSnapshot(crossroads, view);
  const next = bestPlan(crossroads, board, now);
  const course = next
    ? played(crossroads, next, Number.POSITIVE_INFINITY)
    : opening(board, now, HORIZON_S);
  return course.waiting;
};

/** One stage of a plan. Times are in seconds from now. */
export interface PlannedGreen {
  readonly stage: Stage;
  readonly fromS: number;
  readonly untilS: number;
}

/**
 * Returns the stages of the best plan for the next minute, starting with the current stage. The
 * last stage is open-ended, because no detected vehicle needs another stage.
 */
export const planAhead = (told: TrafficView): PlannedGreen[] => {
  const view = looking(told);
  const { crossroads, now } = placed(view);
  const next = bestPlan(crossroads, takeSnapshot(crossroads, view), now);
  const greens = [{ stage: view.stage, fromS: 0, untilS: next?.endS ?? HORIZON_S }];
  if (next) {
    played(crossroads, next, Number.POSITIVE_INFINITY, (stageIndex, fromS, untilS) => {
      greens.push({ stage: crossroads.stages[stageIndex] as Stage, fromS, untilS });
    });
  }
  return greens;
};

/**
 * Returns the first stage change of the best plan, or null if holding the current green for the
 * whole horizon is best.
 */
const bestPlan = (crossroads: StageTable, board: QueueSnapshot, now: number): Next | null => {
  let bestCost = Number.POSITIVE_INFINITY;
  let best: Next | null = null;
  for (const endS of ENDS_S) {
    const baseRollout = opening(board, now, endS);
    for (const stageIndex of crossroads.choices) {
      if (stageIndex === now) continue;
      const next = { baseRollout, from: now, endS, stageIndex };
      const cost = costOf(played(crossroads, next, bestCost), bestCost);
      if (cost >= bestCost - EPSILON) continue;
      bestCost = cost;
      best = next;
    }
  }
  const held = opening(board, now, HORIZON_S).costAt(HORIZON_S);
  return held < bestCost - EPSILON ? null : best;
};

/**
 * Uses the vehicles forecast by neighbours only while there is no detected traffic that they could
 * delay. Treating forecast vehicles like detected ones increased delay.
 */
const looking = (view: TrafficView): TrafficView => {
  const { expected, walks } = view;
  const isQuiet = expected.lanes.length === 0 && walks.length === 0;
  if (!isQuiet || !expected.coming) return view;
  return { ...view, expected: { ...expected, lanes: expected.coming } };
};

/** Returns the stage table and the index of the current stage in it. */
const placed = ({ intersection, stage }: TrafficView): { crossroads: StageTable; now: number } => {
  const crossroads = stageTableOf(intersection);
  const now = crossroads.stages.indexOf(stage);
  if (now >= 0) return { crossroads, now };
  const stages = [...crossroads.stages.filter(({ id }) => id !== stage.id), stage];
  return { crossroads: buildStageTable(intersection, stages), now: stages.length - 1 };
};

/**
 * Returns the stage that serves the most overdue signal group, preferring a protected green to a
 * permissive one.
 */
const overdueStage = (
  { stages }: StageTable,
  { stage, expected }: TrafficView,
): Stage | undefined => {
  const [group] = expected.overdue;
  if (group === undefined) return undefined;
  if (stage.green.includes(group)) return stage;
  return (
    stages.find(({ green }) => green.includes(group)) ??
    stages.find((one) => litBy(one).includes(group))
  );
};

const opening = (board: QueueSnapshot, now: number, untilS: number): Discharge => {
  const course = new Discharge(board);
  course.green(now, { fromS: 0, untilS, kept: -1, keptS: 0 });
  return course;
};

interface Next {
  readonly baseRollout: Discharge;
  /** Index of the stage that ends at `endS`. The stage at `stageIndex` follows it. */
  readonly from: number;
  readonly endS: number;
  readonly stageIndex: number;
}

/**
 * Simulates a plan from its first stage change with a greedy rollout. Stops early once the delay
 * exceeds `costLimit`.
 */
const played = (
  crossroads: StageTable,
  next: Next,
  most: number,
  visit?: (stageIndex: number, fromS: number, untilS: number) => void,
): Discharge => {
  const { choices, changeS, minGreenS } = crossroads;
  const course = next.baseRollout.fork();
  let { from, endS, stageIndex } = next;
  for (let k = 0; k < STAGES_MAX && endS < HORIZON_S && stageIndex >= 0; k += 1) {
    const fromS = endS + (changeS[from]?.[stageIndex] ?? 0);
    const { untilS } = course.clearing(stageIndex, fromS);
    const end = Math.max(untilS, fromS + (minGreenS[stageIndex] ?? 0));
    course.green(stageIndex, { fromS, untilS: end, kept: from, keptS: endS });
    visit?.(stageIndex, fromS, end);
    if (course.lost > most) return course;
    from = stageIndex;
    endS = end;
    stageIndex = -1;
    let bestRate = 0;
    for (const other of choices) {
      if (other === from) continue;
      const { untilS: clearS, count } = course.clearing(
        other,
        endS + (changeS[from]?.[other] ?? 0),
      );
      const rate = count / Math.max(STAGE_S_MIN, clearS - endS);
      if (rate <= bestRate) continue;
      bestRate = rate;
      stageIndex = other;
    }
  }
  course.busyS = Math.min(endS, HORIZON_S);
  return course;
};

const costOf = (course: Discharge, most: number): number =>
  course.lost > most ? course.lost : course.costAt(HORIZON_S) + BUSY_COST * course.busyS;
