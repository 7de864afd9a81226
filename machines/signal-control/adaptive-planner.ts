/**
 * Plans the next minute of a single intersection: whether the current green ends now, and which
 * stage follows. The planner reruns at every sensor update, so only the first decision of each plan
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
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import {
  buildQueueSnapshot,
  buildStageTable,
  type QueueSnapshot,
  type StageTable,
  stageTableOf,
  type TrafficView,
} from './planner-input.ts';
import { Discharge } from './queue-discharge.ts';

/** Planning horizon in seconds. */
const HORIZON_S = 60;
/** Candidate end times of the current green, in seconds from now. */
const CANDIDATE_ENDS_S = [0, 1, 2, 3, 4, 6, 8, 10, 12, 14, 16, 18, 20];
/** Maximum number of stages in one plan. */
const STAGES_MAX = 12;
/**
 * Lower bound on the stage duration used to compute discharge rates. Without it, the planner would
 * always prefer a very short stage that serves a single vehicle.
 */
const MIN_STAGE_S = 3;
/**
 * Penalty for each second until the last stage of a candidate plan ends, in vehicle-seconds of
 * delay. It accounts for vehicles that have not been detected yet but will arrive in that time. The
 * current green continues unless a stage change saves more delay than this penalty adds.
 */
const BUSY_COST = 1;
/** Minimum cost improvement for a plan to replace the best plan so far. */
const EPSILON = 1e-9;

/** Returns the stage to switch to now, or null to extend the current green. */
export const planNextStage = (input: TrafficView): Stage | null => {
  const view = applyForecasts(input);
  const { table, currentIndex } = indexStages(view);
  const overdue = findOverdueStage(table, view);
  if (overdue !== undefined) return overdue === view.stage ? null : overdue;
  let next: Stage | null = null;
  for (const plan of searchPlans(table, buildQueueSnapshot(table, view), currentIndex)) {
    // Any plan that beats all immediate changes extends the green, so the best one is not needed.
    if (plan?.endS !== 0) return null;
    next = table.stages[plan.stageIndex] as Stage;
  }
  return next;
};

/**
 * Returns the number of detected vehicles that the best plan does not discharge within a minute.
 */
export const predictResidualQueue = (view: TrafficView): number => {
  const { table, currentIndex } = indexStages(view);
  const snapshot = buildQueueSnapshot(table, view);
  const candidate = findBestPlan(table, snapshot, currentIndex);
  const rollout = candidate
    ? simulatePlan(table, candidate, Number.POSITIVE_INFINITY)
    : simulateCurrentGreen(snapshot, currentIndex, HORIZON_S);
  return rollout.waiting;
};

/** One stage of a plan. Times are in seconds from now. */
export interface PlannedGreen {
  readonly stage: Stage;
  readonly fromS: number;
  readonly untilS: number;
}

/**
 * Returns the stages of the best plan for the next minute, starting with the current stage. The
 * last stage has no scheduled end, because no detected vehicle needs a further stage.
 */
export const planAhead = (input: TrafficView): PlannedGreen[] => {
  const view = applyForecasts(input);
  const { table, currentIndex } = indexStages(view);
  const candidate = findBestPlan(table, buildQueueSnapshot(table, view), currentIndex);
  const greens = [{ stage: view.stage, fromS: 0, untilS: candidate?.endS ?? HORIZON_S }];
  if (candidate) {
    simulatePlan(table, candidate, Number.POSITIVE_INFINITY, (stageIndex, fromS, untilS) => {
      greens.push({ stage: table.stages[stageIndex] as Stage, fromS, untilS });
    });
  }
  return greens;
};

/**
 * Returns the first stage change of the best plan, or null if holding the current green for the
 * whole horizon is best.
 */
const findBestPlan = (
  table: StageTable,
  snapshot: QueueSnapshot,
  currentIndex: number,
): Candidate | null => [...searchPlans(table, snapshot, currentIndex)].at(-1) ?? null;

/**
 * Yields each plan that is better than all earlier ones, ordered by the end of the current green.
 * Null stands for holding the green.
 */
function* searchPlans(
  table: StageTable,
  snapshot: QueueSnapshot,
  currentIndex: number,
): Generator<Candidate | null> {
  let bestCost = Number.POSITIVE_INFINITY;
  for (const endS of CANDIDATE_ENDS_S) {
    const baseRollout = simulateCurrentGreen(snapshot, currentIndex, endS);
    for (const stageIndex of table.choices) {
      if (stageIndex === currentIndex) continue;
      const candidate = { baseRollout, from: currentIndex, endS, stageIndex };
      const cost = computeCost(simulatePlan(table, candidate, bestCost), bestCost);
      if (cost >= bestCost - EPSILON) continue;
      bestCost = cost;
      yield candidate;
    }
  }
  const holdCost = simulateCurrentGreen(snapshot, currentIndex, HORIZON_S).costAt(HORIZON_S);
  if (holdCost < bestCost - EPSILON) yield null;
}

/**
 * Uses the arrivals forecast by neighbouring intersections only if serving them cannot delay any
 * detected vehicle. Treating forecast vehicles like detected ones increased delay.
 */
const applyForecasts = (view: TrafficView): TrafficView => {
  const { expected, walks } = view;
  const isEmpty = expected.lanes.length === 0 && walks.length === 0;
  if (!isEmpty || !expected.coming) return view;
  return { ...view, expected: { ...expected, lanes: expected.coming } };
};

/**
 * Returns the planner's numeric table of the intersection's stages, and the index of the current
 * stage in that table.
 */
const indexStages = ({
  intersection,
  stage,
}: TrafficView): { table: StageTable; currentIndex: number } => {
  const table = stageTableOf(intersection);
  const currentIndex = table.stages.indexOf(stage);
  if (currentIndex >= 0) return { table, currentIndex };
  const stages = [...table.stages.filter(({ id }) => id !== stage.id), stage];
  return { table: buildStageTable(intersection, stages), currentIndex: stages.length - 1 };
};

/**
 * Finds the signal group that has exceeded its maximum waiting time by the most, and returns a
 * stage that serves it. A protected green is preferred to a permissive one.
 */
const findOverdueStage = (
  { stages }: StageTable,
  { stage, expected }: TrafficView,
): Stage | undefined => {
  const [group] = expected.overdue;
  if (group === undefined) return undefined;
  if (stage.green.includes(group)) return stage;
  return (
    stages.find(({ green }) => green.includes(group)) ??
    stages.find((candidate) => greenGroupsOf(candidate).includes(group))
  );
};

const simulateCurrentGreen = (
  snapshot: QueueSnapshot,
  currentIndex: number,
  untilS: number,
): Discharge => {
  const rollout = new Discharge(snapshot);
  rollout.simulateGreen(currentIndex, { fromS: 0, untilS, previousStage: -1, previousEndS: 0 });
  return rollout;
};

interface Candidate {
  readonly baseRollout: Discharge;
  /**
   * Index of the stage that ends in this stage change, followed by its end time and the index of
   * the next stage.
   */
  readonly from: number;
  readonly endS: number;
  readonly stageIndex: number;
}

/**
 * Simulates a candidate plan from its first stage change onwards, choosing each later stage
 * greedily. Stops early once the delay exceeds `costLimit`.
 */
const simulatePlan = (
  table: StageTable,
  candidate: Candidate,
  costLimit: number,
  visit?: (stageIndex: number, fromS: number, untilS: number) => void,
): Discharge => {
  const { choices, changeS, shortestS } = table;
  const rollout = candidate.baseRollout.fork();
  let { from, endS, stageIndex } = candidate;
  for (let k = 0; k < STAGES_MAX && endS < HORIZON_S && stageIndex >= 0; k += 1) {
    const fromS = endS + (changeS[from]?.[stageIndex] ?? 0);
    const { untilS } = rollout.estimateDischarge(stageIndex, fromS);
    const end = Math.max(untilS, fromS + (shortestS[from]?.[stageIndex] ?? 0));
    rollout.simulateGreen(stageIndex, {
      fromS,
      untilS: end,
      previousStage: from,
      previousEndS: endS,
    });
    visit?.(stageIndex, fromS, end);
    if (rollout.delay > costLimit) return rollout;
    from = stageIndex;
    endS = end;
    stageIndex = -1;
    let bestRate = 0;
    for (const other of choices) {
      if (other === from) continue;
      const { untilS: clearS, count } = rollout.estimateDischarge(
        other,
        endS + (changeS[from]?.[other] ?? 0),
      );
      const rate = count / Math.max(MIN_STAGE_S, clearS - endS);
      if (rate <= bestRate) continue;
      bestRate = rate;
      stageIndex = other;
    }
  }
  rollout.busyS = Math.min(endS, HORIZON_S);
  return rollout;
};

const computeCost = (rollout: Discharge, costLimit: number): number =>
  rollout.delay > costLimit ? rollout.delay : rollout.costAt(HORIZON_S) + BUSY_COST * rollout.busyS;
