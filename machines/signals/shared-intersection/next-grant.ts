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

import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { computeExitAmberMs } from '../../../protocol/district/flash-displays.ts';
import type { RightOfWay } from '../../../protocol/district/log/right-of-way.ts';
import { greenGroupsOf, nodesOf } from '../../../protocol/district/queries.ts';
import {
  computeClearTimeMs,
  isEmptyInterval,
  newestTimescaleOf,
  rightOf,
} from '../../district/commands/right-of-way.ts';
import { TAIL_RED_MS } from '../intersection-model/stage-sequence.ts';
import { computeStartUpRedMs } from '../intersection-model/start-up.ts';
import { timingTableOf } from '../intersection-model/timing-table.ts';
import { type ControllerState, findPlan } from '../signal-control/stages/splits.ts';
import { withoutUncalled } from '../signal-control/stages/stage-change.ts';
import {
  COMMIT_ALLOWANCE_MS,
  findLatestLease,
  findProtectedStage,
  findUsableGroups,
  type GrantCommand,
  type GrantInput,
  isExtendable,
  isRelatedTimescale,
  minLookaheadMs,
  type ScheduleView,
} from './grant.ts';
import {
  adjustEndForPriority,
  adjustLastStageForPriority,
  admitPedestrians,
  findUnservedCalls,
  type TransitCall,
} from './grant-priority.ts';
import { findInterruptedLeases } from './preemptions.ts';
import {
  type Cycle,
  computeAdvancesMs,
  computePlannedEndMs,
  findCycleFrom,
  listCycleSteps,
  type StageSpan,
} from './stage-cycle.ts';
import {
  findExtendableGreens,
  grantGreens,
  grantStage,
  restrictStage,
  type StageTiming,
  withoutUnusable,
} from './stage-grant.ts';
import { computeLatestStageEndMs, type Deadlines, isOmittedStageDue } from './waiting-limit.ts';

/** Deadline for extending a green, in milliseconds before the green ends. */
const EXTENSION_DEADLINE_MS = 500;
/**
 * How far ahead the green for a preemption is scheduled, in milliseconds. The value is small, so
 * that the green ends soon after the preemption does.
 */
const PREEMPTION_HOLD_MS = 10_000;
/** The timing of a stage outside the cycle: its greens end together, without any yellow trap. */
const HELD_TIMING: StageTiming = { advancesMs: new Map(), keepsAcceptedTraps: false };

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
  readonly deadlines?: Deadlines;
}

/**
 * Returns the next command that grants right-of-way leases at `intersection`. Returns undefined if
 * the schedule already extends far enough ahead or no lease can be granted.
 */
export const computeNextGrant = (
  view: ScheduleView,
  intersection: Intersection,
  { caller: preemption, transit, walks = [], deadlines = {} }: GrantRequests = {},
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
    deadlines,
  };
  if (!right || !isStageRunning(input, right)) return grantFirstStage(input, demand);
  const { controller } = demand;
  const cycle = findCycleFrom(listCycleSteps(controller), right.last.stage);
  const timing = cycle ? regularTimingOf(intersection, cycle) : HELD_TIMING;
  const pedestrianGrant = admitPedestrians(input, right.last, {
    ...timing,
    walks: controller.walks,
  });
  if (pedestrianGrant) return pedestrianGrant;
  // Schedule further ahead by a safety margin, because this check runs only periodically and a
  // command takes time to commit.
  const marginMs = COMMIT_ALLOWANCE_MS + view.timing.retryMs;
  const lookaheadEndMs = view.nowMs + minLookaheadMs(intersection, view.timing) + marginMs;
  if (right.last.greenUntilMs >= lookaheadEndMs) return undefined;
  const stage = findStage(intersection, right.last.stage);
  const greens = stage ? findExtendableGreens(input, stage, timing) : [];
  const last = cycle
    ? replanLastStage(input, right.last, {
        ...demand,
        cycle,
        served: greens.map(({ group }) => group.id),
      })
    : right.last;
  if (last.greenUntilMs >= last.plannedMs || greens.length === 0) {
    return grantNextStage(input, last.greenUntilMs, demand);
  }
  return ifExtending(last, grantGreens(input, last, { ...timing, greens }));
};

const regularTimingOf = (intersection: Intersection, cycle: Cycle): StageTiming => ({
  advancesMs: computeAdvancesMs(intersection, cycle),
  keepsAcceptedTraps: true,
});

const findStage = (intersection: Intersection, id: string): Stage | undefined =>
  intersection.stages.find((stage) => stage.id === id) ?? findProtectedStage(intersection, id);

/** Returns the command only if it extends the stage, so that the log does not fill with repeats. */
const ifExtending = (last: RightOfWay['last'], command: GrantCommand | undefined) =>
  command && command.last.greenUntilMs > last.greenUntilMs ? command : undefined;

/**
 * Adjusts the planned end of the last scheduled stage for transit priority and the waiting limit.
 */
const replanLastStage = (
  input: GrantInput,
  last: RightOfWay['last'],
  demand: StageDemand & { readonly cycle: Cycle; readonly served: readonly string[] },
): RightOfWay['last'] => {
  const { controller, transit, cycle } = demand;
  const adjusted = adjustLastStageForPriority(controller, last, { transit, cycle });
  const latestMs = Math.max(last.greenUntilMs, computeLatestStageEndMs(input, cycle, demand));
  return { ...adjusted, plannedMs: Math.min(adjusted.plannedMs, latestMs) };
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
 * that green by the deadline for releases. Returns null if other nodes have not yet ended their
 * conflicting greens, or if the green is already scheduled far enough ahead. An unresponsive node
 * keeps its right-of-way leases, so the preemption's green starts after they expire.
 */
const grantPreemption = (
  input: GrantInput,
  preemption: PreemptionRequest,
): GrantCommand | null | 'unserved' => {
  const { view, intersection, right } = input;
  const stage =
    intersection.stages.find(({ id }) => id === preemption.stage) ??
    findProtectedStage(intersection, preemption.group);
  const usable = stage && withoutUnusable(input, stage);
  const isServed = preemption.stage !== undefined || usable?.green.includes(preemption.group);
  // Until the leader cancels the call, the nodes would release any other lease at once.
  if (!usable || !isServed) return preemption.isReleaseOverdue ? 'unserved' : null;
  if (right && right.last.call === preemption.id && isStageRunning(input, right)) {
    const { last } = right;
    if (last.greenUntilMs >= view.nowMs + PREEMPTION_HOLD_MS / 2) return null;
    const held = { ...last, plannedMs: view.nowMs + PREEMPTION_HOLD_MS };
    const greens = findExtendableGreens(input, usable, HELD_TIMING);
    const isHeld =
      preemption.stage !== undefined || greens.some(({ group }) => group.id === preemption.group);
    if (greens.length > 0 && isHeld) {
      return ifExtending(last, grantGreens(input, held, { ...HELD_TIMING, greens })) ?? null;
    }
  }
  if (!preemption.isReleaseOverdue && isAwaitingRelease(input, preemption)) return null;
  // A walk would delay or interrupt the turns that yield to it.
  const { crossings } = timingTableOf(intersection);
  const isWanted = (id: string) =>
    preemption.stage !== undefined ||
    id === preemption.group ||
    crossings.every(([, crossing]) => crossing !== id);
  return (
    grantStage(input, {
      ...HELD_TIMING,
      stage: restrictStage(usable, isWanted),
      endMs: ({ startMs }) => startMs + PREEMPTION_HOLD_MS,
      fromMs: view.nowMs,
      call: preemption.id,
    }) ?? null
  );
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
  const leases = (right?.intervals ?? []).filter(
    (interval) => interval.call !== id && computeClearTimeMs(view.state, interval) > view.nowMs,
  );
  const current = leases.filter(
    (interval) =>
      !isEmptyInterval(interval) &&
      (interval.term !== timescale.term || interval.fromMs <= view.nowMs),
  );
  const interrupted = findInterruptedLeases(intersection, current, group);
  return leases.some(
    (lease) => !lease.released && (!current.includes(lease) || interrupted.includes(lease)),
  );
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
  if (Math.max(...ends) > deliveryMs) return 0;
  const mayFlashAmber = right?.intervals.some(({ byOrder }) => byOrder);
  const amberMs = mayFlashAmber ? computeExitAmberMs(intersection) : 0;
  return COMMIT_ALLOWANCE_MS + amberMs + computeStartUpRedMs(intersection);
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
    offsetMs: view.planOffsetMs ?? 0,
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
  readonly deadlines: Deadlines;
}

/**
 * Schedules the next stage that a live node with working lamps can display. The stage starts as
 * early as possible, but not before `fromMs`.
 */
const grantNextStage = (
  input: GrantInput,
  fromMs: number,
  { controller, transit, deadlines }: StageDemand,
): GrantCommand | undefined => {
  const { right, intersection } = input;
  const steps = listCycleSteps(controller);
  const plan = findPlan(controller) && controller.plan;
  const previous = steps.findIndex(({ stage }) => stage.id === right?.last.stage);
  let isRegular = previous >= 0 && !steps[previous]?.isOmitted;
  for (let k = 1; k <= steps.length; k += 1) {
    const cycle = findCycleFrom(steps, steps[(previous + k) % steps.length]?.stage.id ?? '');
    if (!cycle || (cycle[0].isOmitted && !isOmittedStageDue(cycle, deadlines, fromMs))) continue;
    const called = withoutUncalled(controller, cycle[0].stage);
    const stage = called && withoutUnusable(input, withoutEndedWalks(input, called));
    isRegular &&= Boolean(stage) && !cycle[0].isOmitted;
    if (!stage) continue;
    const served = greenGroupsOf(stage);
    const endMs = (span: StageSpan) => {
      const untilMs = computePlannedEndMs(controller, cycle, span);
      return Math.min(
        adjustEndForPriority(controller, { stage, fromMs: span.startMs, untilMs }, transit),
        computeLatestStageEndMs(input, cycle, { deadlines, served }),
      );
    };
    const hasTransitPriority = transit && served.includes(transit.group);
    const by = { ...(plan && { plan: plan.id }), ...(hasTransitPriority && { call: transit.id }) };
    const advancesMs = computeAdvancesMs(intersection, cycle);
    return grantStage(input, {
      stage,
      endMs,
      fromMs,
      by,
      advancesMs,
      keepsAcceptedTraps: isRegular,
    });
  }
  return undefined;
};

/** Omits the crossings whose walk has ended in the previous stage and that are still clearing. */
const withoutEndedWalks = (input: GrantInput, stage: Stage): Stage => {
  const { intersection, right } = input;
  const previous = right && findStage(intersection, right.last.stage);
  if (!right || !previous || previous.id === stage.id) return stage;
  const ended = intersection.groups.filter((group) => {
    if (group.kind !== 'pedestrian' || !greenGroupsOf(previous).includes(group.id)) return false;
    const lease = findLatestLease(input, group.id);
    return lease && lease.untilMs >= right.last.greenUntilMs && !isExtendable(input, lease, group);
  });
  return restrictStage(stage, (id) => !ended.some((group) => group.id === id));
};
