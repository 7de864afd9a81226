/**
 * Chooses what the leader grants next at a shared intersection: more of the stage that is green, or
 * the stage after it. Pure helper functions for `schedule.ts`.
 *
 * Grants always reach at least as far ahead as a failed leader may be missed: the heartbeat
 * timeout, two elections, and the change to all red after them. So the lamps go on while a leader
 * is elected. Grants never reach further than one horizon beyond the instant at which a majority of
 * the intersection's nodes was last known to be in this cluster. So a stage is granted piece by
 * piece.
 *
 * The leader knows that instant by its own clock, because each node echoes the leader's last answer
 * when it asks for the time. *Not taken:* leases between nodes, which need a promise on each node's
 * disk and a second kind of timer for the same bound; the view of the failure detector, which tells
 * who is suspected and not which cluster a node was in.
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

/** A green must be extended this long before its end. */
const GOING_ON_MS = 500;
/**
 * How far ahead the green of a preemption reaches. It is short, so that it ends soon after the
 * call.
 */
const HOLD_MS = 10_000;

/** A preemption that must be given green at the intersection. */
export interface Caller {
  readonly id: string;
  readonly group: string;
  /** The stage, if people ordered that. */
  readonly stage?: string;
  /** Whether the other nodes have had their time to give up conflicting greens. */
  readonly isLate: boolean;
}

/** The requests for one intersection. */
export interface Requests {
  readonly caller?: Caller | undefined;
  readonly transit?: TransitCall | undefined;
  /** Groups with a pedestrian call. */
  readonly walks?: readonly string[];
}

/** The next grant at `intersection`; undefined if enough is granted, or nothing can be. */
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
  const asked = { situation: controllerStateOf(place, unservedCalls(place, walks)), transit };
  if (!right || !isRunning(place, right)) return firstStage(place, asked);
  const late = admitPedestrians(place, right.last, asked.situation.walks);
  if (late) return late;
  // This runs only now and then, and a grant takes time to commit.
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
 * No right may end later than one horizon after a majority of its nodes was known to be in this
 * cluster.
 */
const latestEndMs = ({ state, present }: Outlook, intersection: Intersection): number => {
  const since = nodesOf(intersection).map((node) => {
    const isEntered = state.entered?.some((entered) => entered.node === node);
    return isEntered ? (present[node] ?? Number.NEGATIVE_INFINITY) : Number.NEGATIVE_INFINITY;
  });
  const most = since.sort((a, b) => b - a)[Math.floor(since.length / 2)];
  return (most ?? Number.NEGATIVE_INFINITY) + (newestOf(state)?.horizonMs ?? 0);
};

/** Whether the last stage is still to end, and at least one node has not given it up. */
const isRunning = ({ outlook, scale }: GrantInput, { last, intervals }: RightOfWay): boolean =>
  isRelated(scale, last.term) &&
  last.greenUntilMs > outlook.nowMs + GOING_ON_MS &&
  intervals.some(({ released, untilMs }) => !released && untilMs >= last.greenUntilMs);

/**
 * The grant for a preemption. Null while other nodes are still to give up greens, or while enough
 * is granted already. Nodes that do not answer keep what they have, and the grant begins after it.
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

/** The groups whose green of the last stage can be extended. */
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
    // On a newer timescale the extension is a right of its own, which overlaps the old one.
    const fromMs = Math.max(last.fromMs, clearMs(place, light));
    return isLit && fromMs < last.greenUntilMs ? [{ group, light, fromMs }] : [];
  });
};

/** The grant that extends the present stage. */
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

/** Whether a node is there that can show green to `group`. */
export const canServe = (outlook: Outlook, intersection: Intersection, group: string): boolean => {
  const stage = stageFor(intersection, group);
  return !!stage && usableGroups({ outlook, intersection }, stage).some(({ id }) => id === group);
};

/** Whether a node has yet to give up a green for this preemption. */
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
 * A stage with none granted before it. It begins when the drivers have left their start-up red,
 * because part of its green would otherwise pass unlit. If the horizon does not reach that far, it
 * begins at once: that is better than no stage.
 */
const firstStage = (place: GrantInput, asked: Asked): GrantRights | undefined => {
  const { nowMs } = place.outlook;
  return stageFrom(place, nowMs + startUpMs(place), asked) ?? stageFrom(place, nowMs, asked);
};

/**
 * How long drivers take until they can light a green. A driver without a right that keeps it at
 * steady red flashes. When it gets a sequence, it goes through the red of start-up first.
 */
const startUpMs = ({ outlook, intersection, scale, right }: GrantInput): number => {
  const ends = (right?.intervals ?? [])
    .filter(({ term, byOrder }) => isRelated(scale, term) && !byOrder)
    .map(({ untilMs }) => untilMs + TAIL_RED_MS);
  const toldMs = outlook.nowMs + COMMIT_MS;
  return Math.max(...ends) > toldMs ? 0 : COMMIT_MS + clearanceMs(intersection);
};

/** The state on which the choice of a stage is based. Instants are on the timescale. */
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
  // If all stages are served on call and nobody calls, every stage has its turn: all red would
  // serve nobody.
  const isAnybody = intersection.stages.some((stage) => withoutUncalled(situation, stage));
  return isAnybody ? situation : { ...situation, walks: intersection.groups.map(({ id }) => id) };
};

interface Asked {
  readonly situation: ControllerState;
  readonly transit: TransitCall | undefined;
}

/** The next stage that some node can show, as soon as it can begin, from `fromMs` on. */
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
