/**
 * Decides which right-of-way leases (time intervals in which a signal group may show green) the
 * leader grants next at a shared intersection. The leader either extends the current stage or
 * schedules the following stage. Pure helper functions for `schedule.ts`.
 *
 * Leases always extend far enough ahead to cover a leader failure: the heartbeat timeout, two
 * elections, and the subsequent change to all red. The lamps therefore keep running during an
 * election. A lease must end within `horizonMs` of the last time at which a majority of the
 * intersection's nodes was known to be in this cluster. A stage is therefore scheduled in
 * increments.
 *
 * The leader knows on its own clock when each node was last in the cluster, because each clock
 * synchronisation request echoes the leader's previous response.
 *
 * Rejected alternatives:
 * - Additional leases between the nodes. They would need a persisted promise on each node, and a
 *   second kind of timer for the same bound.
 * - Relying on the failure detector. It shows which nodes are suspected, not which cluster a node
 *   was in.
 */

import type { RightOfWay } from '../../protocol/cluster/right-of-way.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { clearanceMs, TAIL_RED_MS } from '../intersection-model/stage-sequence.ts';
import {
  computeClearTimeMs,
  createOverlapCheck,
  newestTimescaleOf,
  rightOf,
} from '../replicated-state/right-of-way.ts';
import { type ControllerState, findPlan } from '../signal-control/splits.ts';
import { withoutUncalled } from '../signal-control/stage-change.ts';
import { greenEndMs, stageOrderOf } from '../signal-control/stage-choice.ts';
import {
  COMMIT_ALLOWANCE_MS,
  computeConflictClearMs,
  computeGreenEndMs,
  createGrantCommand,
  findExtendableInterval,
  findProtectedStage,
  findUsableGroups,
  type GrantCommand,
  type GrantInput,
  type GreenKind,
  grantStage,
  greenKindOf,
  isRelatedTimescale,
  MIN_LEAD_TIME_MS,
  minLookaheadMs,
  type ScheduleView,
  tailMs,
} from './grant.ts';
import {
  adjustEndForPriority,
  adjustLastStageForPriority,
  admitPedestrians,
  findUnservedCalls,
  type TransitCall,
} from './grant-priority.ts';

/** Deadline for extending a green, in milliseconds before the green ends. */
const EXTENSION_DEADLINE_MS = 500;
/**
 * How far ahead the green for a preemption is scheduled, in milliseconds. The value is small, so
 * that the green ends soon after the preemption does.
 */
const PREEMPTION_HOLD_MS = 10_000;

/** A preemption that requires a green at the intersection. */
export interface PreemptionRequest {
  readonly id: string;
  readonly group: string;
  /** The stage to serve, if an operator override requests a specific stage. */
  readonly stage?: string;
  /**
   * True if the deadline has passed by which nodes should have cancelled the greens that conflict
   * with the preemption.
   */
  readonly isReleaseOverdue: boolean;
}

/** The pending preemption, transit call and pedestrian calls at one intersection. */
export interface GrantRequests {
  readonly caller?: PreemptionRequest | undefined;
  readonly transit?: TransitCall | undefined;
  /** The signal groups with a pedestrian call. */
  readonly walks?: readonly string[];
}

/**
 * Returns the next command that grants right-of-way leases at `intersection`. Returns undefined if
 * the schedule already extends far enough ahead or no lease can be granted.
 */
export const computeNextGrant = (
  view: ScheduleView,
  intersection: Intersection,
  { caller: preemption, transit, walks = [] }: GrantRequests = {},
): GrantCommand | undefined => {
  const timescale = newestTimescaleOf(view.state);
  if (!timescale || view.nowMs < timescale.startMs) return undefined;
  const right = rightOf(view.state, intersection.id);
  const limitMs = computeLatestEndMs(view, intersection);
  const input: GrantInput = { view, intersection, timescale, right, limitMs };
  const preemptionGrant = preemption && grantPreemption(input, preemption);
  if (preemptionGrant !== 'unserved' && preemptionGrant !== undefined)
    return preemptionGrant ?? undefined;
  const demand: StageDemand = {
    controller: buildControllerState(input, findUnservedCalls(input, walks)),
    transit,
  };
  if (!right || !isStageRunning(input, right)) return grantFirstStage(input, demand);
  const pedestrianGrant = admitPedestrians(input, right.last, demand.controller.walks);
  if (pedestrianGrant) return pedestrianGrant;
  // Schedule further ahead by a safety margin, because this check runs only periodically and a
  // command takes time to commit.
  const marginMs = COMMIT_ALLOWANCE_MS + view.timing.retryMs;
  const lookaheadEndMs = view.nowMs + minLookaheadMs(intersection, view.timing) + marginMs;
  if (right.last.greenUntilMs >= lookaheadEndMs) return undefined;
  const last = adjustLastStageForPriority(demand.controller, right.last, transit);
  const continuing = last.greenUntilMs < last.plannedMs ? findContinuingGroups(input, last) : [];
  return continuing.length > 0
    ? extendGrant(input, last, continuing)
    : grantNextStage(input, last.greenUntilMs, demand);
};

/**
 * Returns the latest time at which a right-of-way lease may end. This is the last time at which a
 * majority of the intersection's nodes was known to be in this cluster, plus the maximum lookahead
 * (`horizonMs`).
 */
const computeLatestEndMs = (
  { state, present }: ScheduleView,
  intersection: Intersection,
): number => {
  const presenceTimes = nodesOf(intersection).map((node) => {
    const isRegistered = state.entered?.some((entered) => entered.node === node);
    return isRegistered ? (present[node] ?? Number.NEGATIVE_INFINITY) : Number.NEGATIVE_INFINITY;
  });
  const majorityPresenceMs = presenceTimes.sort((a, b) => b - a)[
    Math.floor(presenceTimes.length / 2)
  ];
  return (
    (majorityPresenceMs ?? Number.NEGATIVE_INFINITY) + (newestTimescaleOf(state)?.horizonMs ?? 0)
  );
};

/**
 * True if the most recently scheduled stage has not ended and at least one of its signal groups
 * still has a right-of-way lease.
 */
const isStageRunning = (
  { view, timescale }: GrantInput,
  { last, intervals }: RightOfWay,
): boolean =>
  isRelatedTimescale(timescale, last.term) &&
  last.greenUntilMs > view.nowMs + EXTENSION_DEADLINE_MS &&
  intervals.some(({ released, untilMs }) => !released && untilMs >= last.greenUntilMs);

/**
 * Returns the command that schedules the green for a preemption, or `unserved` if no node can show
 * that green. Returns null if other nodes have not yet ended their conflicting greens, or if the
 * green is already scheduled far enough ahead. An unresponsive node keeps its right-of-way leases,
 * so the preemption's green starts after they expire.
 */
const grantPreemption = (
  input: GrantInput,
  preemption: PreemptionRequest,
): GrantCommand | null | 'unserved' => {
  const { view, intersection, right } = input;
  const stage =
    intersection.stages.find(({ id }) => id === preemption.stage) ??
    findProtectedStage(intersection, preemption.group);
  const groups = stage ? findUsableGroups(input, stage) : [];
  const isServed =
    preemption.stage !== undefined || groups.some(({ id }) => id === preemption.group);
  if (!stage || groups.length === 0 || !isServed) return 'unserved';
  if (right && right.last.call === preemption.id && isStageRunning(input, right)) {
    const { last } = right;
    if (last.greenUntilMs >= view.nowMs + PREEMPTION_HOLD_MS / 2) return null;
    const held = { ...last, plannedMs: view.nowMs + PREEMPTION_HOLD_MS };
    const continuing = findContinuingGroups(input, held);
    if (continuing.length > 0) return extendGrant(input, held, continuing) ?? null;
  }
  if (!preemption.isReleaseOverdue && isAwaitingRelease(input, preemption)) return null;
  const fromMs = view.nowMs;
  const endMs = (startMs: number) => startMs + PREEMPTION_HOLD_MS;
  return (
    grantStage(input, {
      stage,
      endMs,
      groups,
      fromMs,
      soonMs: MIN_LEAD_TIME_MS,
      call: preemption.id,
    }) ?? null
  );
};

interface ContinuingGroup {
  readonly group: Group;
  readonly light: GreenKind;
  readonly fromMs: number;
}

/** Returns the signal groups of the most recently scheduled stage whose green can be extended. */
const findContinuingGroups = (input: GrantInput, last: RightOfWay['last']): ContinuingGroup[] => {
  const { stages } = input.intersection;
  const stage =
    stages.find(({ id }) => id === last.stage) ??
    findProtectedStage(input.intersection, last.stage);
  if (!stage) return [];
  return findUsableGroups(input, stage).flatMap((group) => {
    const light = greenKindOf(stage, group);
    const own = findExtendableInterval(input, light, group);
    if (own) return [{ group, light, fromMs: own.fromMs }];
    const isLit = input.right?.intervals.some(
      (interval) =>
        interval.group === group.id &&
        !interval.released &&
        !interval.byOrder &&
        interval.untilMs >= last.greenUntilMs,
    );
    // After a leader change, the new leader extends a green by granting a new right-of-way lease
    // that overlaps the previous leader's lease.
    const fromMs = Math.max(last.fromMs, computeConflictClearMs(input, light));
    return isLit && fromMs < last.greenUntilMs ? [{ group, light, fromMs }] : [];
  });
};

/**
 * Returns the command that extends the current stage, or undefined if the stage cannot be extended.
 */
const extendGrant = (
  input: GrantInput,
  last: RightOfWay['last'],
  continuing: readonly ContinuingGroup[],
): GrantCommand | undefined => {
  const groups = continuing.map(({ group }) => group);
  const greenUntilMs = computeGreenEndMs(input, groups, {
    least: last.greenUntilMs,
    planned: last.plannedMs,
  });
  if (greenUntilMs <= last.greenUntilMs) return undefined;
  const { call } = last;
  const grants = continuing.map(({ group, light, fromMs }) => ({
    ...light,
    fromMs,
    untilMs: greenUntilMs + tailMs(group),
    ...(call !== undefined && { call }),
  }));
  return createGrantCommand(input, { ...last, greenUntilMs }, grants);
};

/** True if signal group `group` is controlled by a live node whose lamps are working. */
export const canServeGroup = (
  view: ScheduleView,
  intersection: Intersection,
  group: string,
): boolean => {
  const stage = findProtectedStage(intersection, group);
  return !!stage && findUsableGroups({ view, intersection }, stage).some(({ id }) => id === group);
};

/** True if a node has not yet given up a scheduled green that conflicts with this preemption. */
const isAwaitingRelease = (
  { view, intersection, right, timescale }: GrantInput,
  { id, group }: PreemptionRequest,
): boolean => {
  const mayOverlap = createOverlapCheck(intersection);
  const preemption = { group, permissive: false };
  return (right?.intervals ?? []).some((interval) => {
    if (interval.released || interval.call === id) return false;
    if (computeClearTimeMs(view.state, interval) <= view.nowMs) return false;
    const hasBegun = interval.term !== timescale.term || interval.fromMs <= view.nowMs;
    return !hasBegun || !mayOverlap(interval, preemption);
  });
};

/**
 * Schedules a stage when none is running. The stage starts after the lamp drivers' start-up
 * all-red, which would otherwise shorten its green. If the leader may not schedule that far ahead,
 * the stage starts immediately instead.
 */
const grantFirstStage = (input: GrantInput, demand: StageDemand): GrantCommand | undefined => {
  const { nowMs } = input.view;
  return (
    grantNextStage(input, nowMs + computeStartUpMs(input), demand) ??
    grantNextStage(input, nowMs, demand)
  );
};

/**
 * Returns the time until the lamp drivers can show a green. A driver falls back to flashing when no
 * green is scheduled, and must then show a start-up all-red before it runs a new lamp sequence.
 */
const computeStartUpMs = ({ view, intersection, timescale, right }: GrantInput): number => {
  const ends = (right?.intervals ?? [])
    .filter(({ term, byOrder }) => isRelatedTimescale(timescale, term) && !byOrder)
    .map(({ untilMs }) => untilMs + TAIL_RED_MS);
  const deliveryMs = view.nowMs + COMMIT_ALLOWANCE_MS;
  return Math.max(...ends) > deliveryMs ? 0 : COMMIT_ALLOWANCE_MS + clearanceMs(intersection);
};

/**
 * Builds the controller state that is used to choose a stage. All times are on the latest leader's
 * clock.
 */
const buildControllerState = (
  { view, intersection }: GrantInput,
  walks: readonly string[],
): ControllerState => {
  const controller = {
    intersection,
    plan: view.state.plan ?? null,
    offsetMs: 0,
    current: null,
    calls: [],
    walks,
  };
  // If all stages are demand-dependent and there are no calls, cycle through all stages instead of
  // staying in all-red.
  const hasServableStage = intersection.stages.some((stage) => withoutUncalled(controller, stage));
  return hasServableStage
    ? controller
    : { ...controller, walks: intersection.groups.map(({ id }) => id) };
};

interface StageDemand {
  readonly controller: ControllerState;
  readonly transit: TransitCall | undefined;
}

/**
 * Schedules the next stage that a live node with working lamps can display. The stage starts as
 * early as possible, but not before `fromMs`.
 */
const grantNextStage = (
  input: GrantInput,
  fromMs: number,
  { controller, transit }: StageDemand,
): GrantCommand | undefined => {
  const { right } = input;
  const order = stageOrderOf(controller);
  const plan = findPlan(controller) && controller.plan;
  const last = order.findIndex(({ id }) => id === right?.last.stage);
  for (let k = 1; k <= order.length; k += 1) {
    const fullStage = order[(last + k) % order.length];
    const stage = fullStage && withoutUncalled(controller, fullStage);
    const groups = stage ? findUsableGroups(input, stage) : [];
    if (!fullStage || !stage || groups.length === 0) continue;
    const endMs = (startMs: number) => {
      const untilMs = greenEndMs(controller, fullStage, startMs);
      return adjustEndForPriority(controller, { stage, fromMs: startMs, untilMs }, transit);
    };
    const hasTransitPriority = transit && groups.some(({ id }) => id === transit.group);
    const by = { ...(plan && { plan: plan.id }), ...(hasTransitPriority && { call: transit.id }) };
    return grantStage(input, { stage, endMs, groups, fromMs, by });
  }
  return undefined;
};
