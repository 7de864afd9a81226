/**
 * Plans the next cycle of a single intersection: whether the current green ends now, and which
 * stage follows. The planner reruns at every sensor update, so only the first decision of each plan
 * is executed (a rolling horizon, as in SURTRAC: Xie et al. 2012).
 *
 * The planner compares candidate plans, on the order of a hundred. Each candidate either holds the
 * current green, or ends it now or slightly later and switches to another stage. A greedy rollout
 * completes the candidate by repeatedly choosing the stage with the highest discharge rate. The
 * cost of a plan is the weighted delay of all known vehicles, plus penalties for each stop, for its
 * duration and for overrunning a waiting limit. A plan lasts until all known vehicles are served,
 * so the time that a change loses is charged to every vehicle that still waits. The amber of a fast
 * road also costs the drivers that it may catch in their dilemma zone (`amber-costs.ts`).
 *
 * The known vehicles include those that neighbours announce (`platoon-forecast.ts`). A plan that
 * stops a platoon is expensive, so greens line up along a street without a common cycle.
 *
 * With main-street priority, the stops of the plan's coordinated groups cost more, the search looks
 * further ahead, and a rollout keeps their green until their last known vehicle has passed. Without
 * that hold, every rollout stops the next platoon, and an early return to the main street saves nothing.
 *
 * The work is bounded by candidates × stages × vehicles. The planner is deterministic: the same
 * input gives the same decision.
 *
 * Rejected alternatives: learned weights, which cannot be explained to road users; an exact search,
 * which is better in its own model but not on the road; simulating the gaps that a permissive
 * movement finds; and extra costs for each change, whose longer cycles overfill short links. For the
 * main street, more weight for its delay, or less for the waits of side streets, added much delay.
 *
 * The discharge rate of a stage is the total weight of the vehicles that it serves, divided by the
 * time of the change and the green. During a long wait, another stage may run first only if the
 * overdue green then starts no later.
 */
import type { Stage } from '../../../../protocol/district/district.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import {
  BUSY_COST,
  CANDIDATE_ENDS_S,
  HORIZON_S,
  LATER_CHOICES,
  MAIN_STREET_ENDS_S,
  QUEUE_GAP_S,
} from '../../intersection-model/tuning.ts';
import { buildQueueSnapshot, type TrafficView } from './planner-input.ts';
import { endsWait, type GreenEstimate, Rollout } from './queue-discharge.ts';
import { type StageTable, stageTableOf } from './stage-table.ts';

/** Maximum number of stages in one plan. */
const STAGES_MAX = 12;
/** Minimum cost improvement for a plan to replace the best plan so far. */
const EPSILON = 1e-9;

/** One planner run. */
interface Search {
  readonly table: StageTable;
  /** The stages that may follow the current one. */
  readonly choices: readonly number[];
  /** The ends of the current green to try, in ascending order. */
  readonly endsS: readonly number[];
  /** The latest end of the current green. */
  readonly holdS: number;
  /** Total weight of all vehicles. */
  readonly weight: number;
  /** Starts a plan in which the current green lasts until `endS`. */
  readonly start: (endS: number) => Rollout;
}

/** The first decision of a plan: when the current green ends, and which stage follows. */
interface Candidate {
  readonly endS: number;
  readonly next: number;
}

/** Returns the stage to switch to now, or null to extend the current green. */
export const planNextStage = (view: TrafficView): Stage | null => {
  const search = createSearch(view);
  const overdue = chooseOverdueStage(search, view);
  if (overdue) return overdue.id === view.stage.id ? null : overdue;
  return findImmediateChange(search);
};

const findImmediateChange = (search: Search): Stage | null => {
  let next: Stage | null = null;
  for (const plan of searchPlans(search)) {
    // Any plan that beats all immediate changes extends the green, so the best one is not needed.
    if (plan?.endS !== 0) return null;
    next = search.table.stages[plan.next] as Stage;
  }
  return next;
};

/** Returns the number of detected vehicles that the best plan does not discharge within `withinS`. */
export const predictResidualQueue = (view: TrafficView, withinS: number): number => {
  const search = createSearch({ ...view, expected: { ...view.expected, coming: [] } });
  const rollout = search.start(0);
  for (const [k, { stage, fromS, untilS }] of listBestGreens(search, view.stage).entries()) {
    if (fromS >= withinS) break;
    if (k > 0) rollout.changeTo(search.table.stages.indexOf(stage));
    rollout.extend(Math.min(untilS, withinS));
  }
  return rollout.waiting;
};

/** One stage of a plan. Times are in seconds from now. */
export interface PlannedGreen {
  readonly stage: Stage;
  readonly fromS: number;
  readonly untilS: number;
}

/**
 * Returns the stages of the best plan, starting with the current stage. The
 * last stage has no scheduled end, because no detected vehicle needs a further stage.
 */
export const planAhead = (view: TrafficView): PlannedGreen[] => {
  const search = createSearch(view);
  const overdue = chooseOverdueStage(search, view);
  if (!overdue || overdue.id === view.stage.id) return listBestGreens(search, view.stage);
  const choices = [search.table.stages.indexOf(overdue)];
  return listBestGreens({ ...search, choices, holdS: 0 }, view.stage);
};

const listBestGreens = (search: Search, stage: Stage): PlannedGreen[] => {
  const best = [...searchPlans(search)].at(-1);
  const greens = [{ stage, fromS: 0, untilS: best?.endS ?? HORIZON_S }];
  if (best) simulatePlan(search, best, Number.POSITIVE_INFINITY, greens);
  return greens;
};

const createSearch = (view: TrafficView): Search => {
  const { intersection, stage, limits } = view;
  const table = stageTableOf(intersection, stage);
  const current = table.stages.findIndex(({ id }) => id === stage.id);
  // The current stage may dominate all others, but is no choice once it must end.
  const mustEnd = limits?.holdS === 0;
  const choices = limits
    ? table.listChoices((one) => (one.id === stage.id ? !mustEnd : limits.next.includes(one)))
    : table.choices;
  const snapshot = buildQueueSnapshot(table, view);
  return {
    table,
    choices: choices.filter((index) => index !== current),
    endsS: snapshot.favoursMainStreet ? MAIN_STREET_ENDS_S : CANDIDATE_ENDS_S,
    holdS: limits?.holdS ?? Number.POSITIVE_INFINITY,
    weight: snapshot.firsts.reduce((sum, { queueWeight }) => sum + queueWeight, 0),
    start: (endS) => {
      const rollout = new Rollout(snapshot, current);
      rollout.extend(endS);
      return rollout;
    },
  };
};

/**
 * Yields each plan that is better than all earlier ones, ordered by the end of the current green.
 * Null stands for holding the green.
 */
function* searchPlans(search: Search): Generator<Candidate | null> {
  let bestCost = Number.POSITIVE_INFINITY;
  let best: number[] = [];
  for (const endS of search.endsS) {
    if (endS > search.holdS) break;
    const rollout = search.start(endS);
    const dueS = rollout.due[0]?.inS ?? HORIZON_S;
    if (dueS > 0 && endS > Math.ceil(dueS)) break;
    const ranked = search.choices
      .map((next) => rollout.estimateGreen(next))
      .sort((a, b) => b.rate - a.rate)
      .map(({ stage }) => stage);
    for (const next of endS === 0
      ? ranked
      : new Set([...best, ...ranked.slice(0, LATER_CHOICES)])) {
      const cost = simulatePlan(search, { endS, next }, bestCost);
      if (cost >= bestCost - EPSILON) continue;
      bestCost = cost;
      best = [next];
      yield { endS, next };
    }
  }
  if (search.holdS <= 0) return;
  const held = search.start(HORIZON_S);
  if (held.computeDelay(HORIZON_S) + held.laterAmberCost < bestCost - EPSILON) yield null;
}

/**
 * Returns the stage that leads to a green for the signal group that has exceeded its maximum waiting
 * time by the most. The green is protected if possible, and starts no later than after a direct
 * change to the first such stage. Another stage may run before it, as during a long intergreen.
 */
const chooseOverdueStage = (
  search: Search,
  { stage, expected }: TrafficView,
): Stage | undefined => {
  const { table, choices, start } = search;
  const [group] = expected.overdue;
  if (group === undefined) return undefined;
  if (stage.green.includes(group)) return stage;
  const serving =
    table.stages.find(({ green }) => green.includes(group)) ??
    table.stages.find((one) => lampIn(one, group));
  if (!serving || serving.id === stage.id) return serving;
  const target = table.stages.indexOf(serving);
  const deadlineS = start(0).changeTo(target);
  const isInTime = (next: number) => {
    const rollout = start(0);
    const fromS = rollout.changeTo(next);
    const lamp = lampIn(table.stages[next] as Stage, group);
    // A permissive green could end the wait, and with it the claim to the protected one.
    if (lamp && lamp !== lampIn(serving, group)) return false;
    return (lamp ? fromS : rollout.changeTo(target)) <= deadlineS;
  };
  const allowed = [...new Set([target, ...choices.filter(isInTime)])];
  // The controller delays a change until it can run, so the current green continues meanwhile.
  if (start(0).findChangeS(target) > 0)
    return findImmediateChange({ ...search, choices: allowed }) ?? serving;
  const costs = allowed.map((next) => ({
    next,
    cost: simulatePlan(search, { endS: 0, next }, Number.POSITIVE_INFINITY),
  }));
  return table.stages[costs.reduce((best, one) => (one.cost < best.cost ? one : best)).next];
};

/**
 * Returns the cost of a candidate, choosing each later stage greedily. Stops early once the cost must
 * exceed `costLimit`. The stages are appended to `greens`.
 */
const simulatePlan = (
  { table, start, weight }: Search,
  candidate: Candidate,
  costLimit: number,
  greens?: PlannedGreen[],
): number => {
  const rollout = start(candidate.endS);
  let restedS = 0;
  const computeCost = (atS: number) =>
    rollout.computeDelay(atS) + BUSY_COST * (rollout.nowS - restedS) + weight * rollout.lateS;
  let green: GreenEstimate | undefined = rollout.estimateGreen(candidate.next);
  for (let k = 0; green && k < STAGES_MAX && rollout.nowS < HORIZON_S; k += 1) {
    const fromS = rollout.changeTo(green.stage);
    rollout.extend(green.untilS);
    greens?.push({ stage: table.stages[green.stage] as Stage, fromS, untilS: rollout.nowS });
    if (computeCost(rollout.nowS) > costLimit) break;
    const clearedS = rollout.nowS;
    green = restUntilNextGreen(table, rollout);
    restedS += rollout.nowS - clearedS;
    const last = green && greens?.pop();
    if (last) greens?.push({ ...last, untilS: rollout.nowS });
  }
  return computeCost(Math.max(HORIZON_S, rollout.nowS)) + rollout.laterAmberCost;
};

/**
 * Lets the green rest until another stage has traffic, and returns that stage's green. Without one,
 * it rests to the horizon. A plan that ended at the first gap would never serve the later vehicles,
 * so it would gain by postponing its first change until they have joined the queue.
 */
const restUntilNextGreen = (table: StageTable, rollout: Rollout): GreenEstimate | undefined => {
  let green = chooseGreedily(table, rollout);
  while (!green && rollout.hasArrivals) {
    rollout.extend(rollout.nowS + QUEUE_GAP_S);
    green = chooseGreedily(table, rollout);
  }
  if (!green) rollout.extend(HORIZON_S);
  return green;
};

/** Returns the green with the highest discharge rate, among those that a waiting limit leaves. */
const chooseGreedily = ({ choices, serves }: StageTable, rollout: Rollout) => {
  const [due] = rollout.due;
  const isForced = due !== undefined && due.inS < rollout.nowS + QUEUE_GAP_S;
  let best: GreenEstimate | undefined;
  for (const stage of choices) {
    if (stage === rollout.stage || (isForced && !endsWait(serves[stage], due))) continue;
    const green = rollout.estimateGreen(stage);
    if (!best || green.rate > best.rate) best = green;
  }
  return isForced || best?.rate !== 0 ? best : undefined;
};
