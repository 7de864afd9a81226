/**
 * Decides what the leader grants next at a shared intersection: an extension of the current stage,
 * or the following stage. Pure helper functions for `schedule.ts`.
 *
 * Grants always extend far enough ahead to cover a leader failure: the heartbeat timeout, two
 * elections, and the subsequent change to all red. The lamps therefore keep running during an
 * election. Grants never extend more than one horizon beyond the last time at which a majority of
 * the intersection's nodes was known to be in this cluster. A stage is therefore granted in
 * increments.
 *
 * The leader knows that time on its own clock, because each node echoes the leader's last time
 * response in its next time request.
 *
 * Rejected alternatives:
 * - Leases between nodes. They need a promise on each node's disk, and a second kind of timer for
 *   the same bound.
 * - The failure detector's view. It shows which nodes are suspected, not which cluster a node was
 *   in.
 */

import type { RightOfWay } from '../../protocol/cluster/right-of-way.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { clearanceMs, TAIL_RED_MS } from '../intersection-model/stage-sequence.ts';
import { clearOf, isCompatible, newestOf, rightOf } from '../replicated-state/right-of-way.ts';
import { type ControllerState, findPlan } from '../signal-control/splits.ts';
import { greenUntil, orderOf, withoutUncalled } from '../signal-control/stage-choice.ts';
import {
  AT_ONCE_MS,
  COMMIT_MS,
  clearMs,
  endOf,
  extendableInterval,
  type GrantInput,
  type GrantRights,
  grantCommand,
  grantStage,
  isRelated,
  type Light,
  lightOf,
  minAheadMs,
  type Outlook,
  stageFor,
  tailMs,
  usableGroups,
} from './grant.ts';
import {
  admitPedestrians,
  endWithPriority,
  lastWithPriority,
  type TransitCall,
  unservedCalls,
} from './grant-priority.ts';

/** A green can be extended only until this long before its end. */
const GOING_ON_MS = 500;
/**
 * Lookahead for a preemption's green. It is short, so that the green ends soon after the preemption
 * does.
 */
const HOLD_MS = 10_000;

/** A preemption that requires a green at the intersection. */
export interface Caller {
  readonly id: string;
  readonly group: string;
  /** The stage to serve, if an operator ordered a specific stage. */
  readonly stage?: string;
  /** True if the time allowed for nodes to release conflicting greens has elapsed. */
  readonly isLate: boolean;
}

/** The pending preemption, transit call and pedestrian calls at one intersection. */
export interface Requests {
  readonly caller?: Caller | undefined;
  readonly transit?: TransitCall | undefined;
  /** The signal groups with a pedestrian call. */
  readonly walks?: readonly string[];
}

/**
 * Returns the next grant at `intersection`, or undefined if enough is already granted or no grant
 * is possible.
 */
export const nextGrant = (
  outlook: Outlook,
  intersection: Intersection,
  { caller, transit, walks = [] }: Requests = {},
): GrantRights | undefined => {
  const scale = newestOf(outlook.state);
  if (!scale || outlook.nowMs < scale.startMs) return undefined;
  const right = rightOf(outlook.state, intersection.id);
  const limitMs = latestEndMs(outlook, intersection);
  const place: GrantInput = { outlook, intersection, scale, right, limitMs };
  const called = caller && grantPreemption(place, caller);
  if (called !== 'unserved' && called !== undefined) return called ?? undefined;
  const asked: Asked = {
    situation: controllerStateOf(place, unservedCalls(place, walks)),
    transit,
  };
  if (!right || !isRunning(place, right)) return firstStage(place, asked);
  const late = admitPedestrians(place, right.last, asked.situation.walks);
  if (late) return late;
  // Add a margin, because this check runs only periodically and a grant takes time to commit.
  const laterMs = COMMIT_MS + outlook.timing.retryMs;
  const enoughMs = outlook.nowMs + minAheadMs(intersection, outlook.timing) + laterMs;
  if (right.last.greenUntilMs >= enoughMs) return undefined;
  const last = lastWithPriority(asked.situation, right.last, transit);
  const more = last.greenUntilMs < last.plannedMs ? continuingGroups(place, last) : [];
  return more.length > 0
    ? extendGrant(place, last, more)
    : stageFrom(place, last.greenUntilMs, asked);
};

/**
 * Returns the latest time at which a right may end: one horizon after a majority of the
 * intersection's nodes was last known to be in this cluster.
 */
const latestEndMs = ({ state, present }: Outlook, intersection: Intersection): number => {
  const since = nodesOf(intersection).map((node) => {
    const isEntered = state.entered?.some((entered) => entered.node === node);
    return isEntered ? (present[node] ?? Number.NEGATIVE_INFINITY) : Number.NEGATIVE_INFINITY;
  });
  const most = since.sort((a, b) => b - a)[Math.floor(since.length / 2)];
  return (most ?? Number.NEGATIVE_INFINITY) + (newestOf(state)?.horizonMs ?? 0);
};

/**
 * True if the last granted stage has not ended and at least one of its rights has not been
 * released.
 */
const isRunning = ({ outlook, scale }: GrantInput, { last, intervals }: RightOfWay): boolean =>
  isRelated(scale, last.term) &&
  last.greenUntilMs > outlook.nowMs + GOING_ON_MS &&
  intervals.some(({ released, untilMs }) => !released && untilMs >= last.greenUntilMs);

/**
 * Returns the grant for a preemption, or `unserved` if no node can serve it. Returns null while
 * releases are outstanding or enough is already granted. Unresponsive nodes keep their rights, and
 * the grant starts after those rights end.
 */
const grantPreemption = (place: GrantInput, caller: Caller): GrantRights | null | 'unserved' => {
  const { outlook, intersection, right } = place;
  const stage =
    intersection.stages.find(({ id }) => id === caller.stage) ??
    stageFor(intersection, caller.group);
  const groups = stage ? usableGroups(place, stage) : [];
  const isServed = caller.stage !== undefined || groups.some(({ id }) => id === caller.group);
  if (!stage || groups.length === 0 || !isServed) return 'unserved';
  if (right && right.last.call === caller.id && isRunning(place, right)) {
    const { last } = right;
    if (last.greenUntilMs >= outlook.nowMs + HOLD_MS / 2) return null;
    const held = { ...last, plannedMs: outlook.nowMs + HOLD_MS };
    const more = continuingGroups(place, held);
    if (more.length > 0) return extendGrant(place, held, more) ?? null;
  }
  if (!caller.isLate && isBlocked(place, caller)) return null;
  const fromMs = outlook.nowMs;
  const endMs = (startMs: number) => startMs + HOLD_MS;
  return (
    grantStage(place, { stage, endMs, groups, fromMs, soonMs: AT_ONCE_MS, call: caller.id }) ?? null
  );
};

interface Continuing {
  readonly group: Group;
  readonly light: Light;
  readonly fromMs: number;
}

/** Returns the signal groups of the last granted stage whose green can be extended. */
const continuingGroups = (place: GrantInput, last: RightOfWay['last']): Continuing[] => {
  const { stages } = place.intersection;
  const stage =
    stages.find(({ id }) => id === last.stage) ?? stageFor(place.intersection, last.stage);
  if (!stage) return [];
  return usableGroups(place, stage).flatMap((group) => {
    const light = lightOf(stage, group);
    const own = extendableInterval(place, light, group);
    if (own) return [{ group, light, fromMs: own.fromMs }];
    const isLit = place.right?.intervals.some(
      (known) =>
        known.group === group.id &&
        !known.released &&
        !known.byOrder &&
        known.untilMs >= last.greenUntilMs,
    );
    // On a newer timescale, the extension is a separate right that overlaps the old right.
    const fromMs = Math.max(last.fromMs, clearMs(place, light));
    return isLit && fromMs < last.greenUntilMs ? [{ group, light, fromMs }] : [];
  });
};

/**
 * Returns the grant that extends the current stage, or undefined if the stage cannot be extended.
 */
const extendGrant = (
  place: GrantInput,
  last: RightOfWay['last'],
  going: readonly Continuing[],
): GrantRights | undefined => {
  const groups = going.map(({ group }) => group);
  const greenUntilMs = endOf(place, groups, { least: last.greenUntilMs, planned: last.plannedMs });
  if (greenUntilMs <= last.greenUntilMs) return undefined;
  const { call } = last;
  const grants = going.map(({ group, light, fromMs }) => ({
    ...light,
    fromMs,
    untilMs: greenUntilMs + tailMs(group),
    ...(call !== undefined && { call }),
  }));
  return grantCommand(place, { ...last, greenUntilMs }, grants);
};

/** True if an available node can show green for signal group `group`. */
export const canServe = (outlook: Outlook, intersection: Intersection, group: string): boolean => {
  const stage = stageFor(intersection, group);
  return !!stage && usableGroups({ outlook, intersection }, stage).some(({ id }) => id === group);
};

/** True if a node still has to release a green for this preemption. */
const isBlocked = (
  { outlook, intersection, right, scale }: GrantInput,
  { id, group }: Caller,
): boolean => {
  const isTogether = isCompatible(intersection);
  const caller = { group, permissive: false };
  return (right?.intervals ?? []).some((interval) => {
    if (interval.released || interval.call === id) return false;
    if (clearOf(outlook.state, interval) <= outlook.nowMs) return false;
    const hasBegun = interval.term !== scale.term || interval.fromMs <= outlook.nowMs;
    return !hasBegun || !isTogether(interval, caller);
  });
};

/**
 * Grants a stage when no stage is running. The stage starts after the lamp drivers' start-up red,
 * because part of its green would otherwise not be shown. If that start is beyond the horizon, the
 * stage starts immediately instead of not being granted.
 */
const firstStage = (place: GrantInput, asked: Asked): GrantRights | undefined => {
  const { nowMs } = place.outlook;
  return stageFrom(place, nowMs + startUpMs(place), asked) ?? stageFrom(place, nowMs, asked);
};

/**
 * Returns the time until the lamp drivers can show a green. A driver flashes when no right holds it
 * at steady red, and must then show the start-up red before it runs a new sequence.
 */
const startUpMs = ({ outlook, intersection, scale, right }: GrantInput): number => {
  const ends = (right?.intervals ?? [])
    .filter(({ term, byOrder }) => isRelated(scale, term) && !byOrder)
    .map(({ untilMs }) => untilMs + TAIL_RED_MS);
  const toldMs = outlook.nowMs + COMMIT_MS;
  return Math.max(...ends) > toldMs ? 0 : COMMIT_MS + clearanceMs(intersection);
};

/**
 * Builds the controller state that is used to choose a stage. All times are on the newest
 * timescale.
 */
const controllerStateOf = (
  { outlook, intersection }: GrantInput,
  walks: readonly string[],
): ControllerState => {
  const situation = {
    intersection,
    plan: outlook.state.plan ?? null,
    offsetMs: 0,
    now: null,
    calls: [],
    walks,
  };
  // If every stage is served on call and there are no calls, run all stages in turn instead of
  // resting in all red.
  const isAnybody = intersection.stages.some((stage) => withoutUncalled(situation, stage));
  return isAnybody ? situation : { ...situation, walks: intersection.groups.map(({ id }) => id) };
};

interface Asked {
  readonly situation: ControllerState;
  readonly transit: TransitCall | undefined;
}

/**
 * Grants the next stage that an available node can show, starting as early as possible at or after
 * `fromMs`.
 */
const stageFrom = (
  place: GrantInput,
  fromMs: number,
  { situation, transit }: Asked,
): GrantRights | undefined => {
  const { right } = place;
  const order = orderOf(situation);
  const plan = findPlan(situation) && situation.plan;
  const last = order.findIndex(({ id }) => id === right?.last.stage);
  for (let k = 1; k <= order.length; k += 1) {
    const whole = order[(last + k) % order.length];
    const stage = whole && withoutUncalled(situation, whole);
    const groups = stage ? usableGroups(place, stage) : [];
    if (!whole || !stage || groups.length === 0) continue;
    const endMs = (startMs: number) => {
      const untilMs = greenUntil(situation, whole, startMs);
      return endWithPriority(situation, { stage, fromMs: startMs, untilMs }, transit);
    };
    const isFavoured = transit && groups.some(({ id }) => id === transit.group);
    const by = { ...(plan && { plan: plan.id }), ...(isFavoured && { call: transit.id }) };
    return grantStage(place, { stage, endMs, groups, fromMs, by });
  }
  return undefined;
};
