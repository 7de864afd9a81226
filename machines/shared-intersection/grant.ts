/**
 * Calculations for granting right-of-way leases (time intervals in which a signal group may show
 * green) at a shared intersection. They determine which signal groups can use a lease, when all
 * conflicting leases have expired, and how far ahead a lease may extend. Pure helper functions for
 * `next-grant.ts`, which decides which leases to grant.
 */

import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type {
  Grant,
  Interval,
  RightOfWay,
  Timescale,
} from '../../protocol/cluster/right-of-way.ts';
import type { Group, Intersection, Stage } from '../../protocol/district/district.ts';
import { greenGroupsOf, nodesOf } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { clearanceMs, minGreenMs } from '../intersection-model/stage-sequence.ts';
import {
  computeClearTimeMs,
  createOverlapCheck,
  isEmptyInterval,
} from '../replicated-state/right-of-way.ts';

export type GrantCommand = Extract<Command, { kind: 'right.grant' }>;

/**
 * Margin reserved at the end of every right-of-way lease, in case a signal switches to red late.
 */
export const LATE_MS = 250;
/**
 * Time allowed for a scheduled green to be committed to the log and sent to the lamp driver, in
 * milliseconds.
 */
export const COMMIT_ALLOWANCE_MS = 1_000;
/**
 * The leader schedules a stage's green in increments of this many milliseconds. Longer increments
 * need fewer log entries, but make the schedule slower to adapt.
 */
const GRANT_INCREMENT_MS = 4_000;
/** Minimum lead time before a preemption's green can start. */
export const MIN_LEAD_TIME_MS = 300;
/** Minimum gap between two separate greens of the same signal group. */
const GREEN_GAP_MS = 100;

export interface ScheduleView {
  readonly state: State;
  readonly timing: Timing;
  /** The current time on the latest leader's clock. */
  readonly nowMs: number;
  /**
   * For each node, the last time (on the latest leader's clock) at which it is known to have been
   * in this cluster.
   */
  readonly present: Readonly<Record<string, number>>;
  /**
   * The live nodes whose lamps are working. The leader schedules no greens for other nodes, because
   * they could not display them.
   */
  readonly availableNodes: readonly string[];
}

/**
 * Returns how far in advance the leader must schedule greens, so that the signals keep running
 * while a failed leader is replaced.
 */
export const minLookaheadMs = (intersection: Intersection, timing: Timing): number =>
  timing.heartbeatTimeoutMs + 2 * timing.electionTimeoutMs + clearanceMs(intersection);

/**
 * Returns the time that a signal group needs after its green ends: amber, red clearance and a
 * safety margin.
 */
export const tailMs = ({ amberS, redClearanceS }: Group): number =>
  (amberS + redClearanceS) * 1000 + LATE_MS;

export interface GrantInput {
  readonly view: ScheduleView;
  readonly intersection: Intersection;
  readonly timescale: Timescale;
  readonly right: RightOfWay | undefined;
  /** The latest time at which a right-of-way lease may end. */
  readonly limitMs: number;
}

export const isRelatedTimescale = ({ term, related }: Timescale, other: number): boolean =>
  other === term || related.some((relation) => relation.term === other);

/**
 * Returns the signal groups of a stage that are controlled by live, registered nodes with working
 * lamps.
 */
export const findUsableGroups = (
  { view, intersection }: Pick<GrantInput, 'view' | 'intersection'>,
  stage: Stage,
): Group[] => {
  const lit = new Set(greenGroupsOf(stage));
  return intersection.groups.filter(({ id }) => {
    const holder = intersection.nodes?.[id] ?? '';
    const isRegistered = view.state.entered?.some(({ node }) => node === holder);
    return lit.has(id) && isRegistered && view.availableNodes.includes(holder);
  });
};

export const greenKindOf = (stage: Stage, { id }: Group) => ({
  group: id,
  permissive: !stage.green.includes(id),
});

/**
 * Returns the right-of-way lease that was granted to the signal group in the latest Raft term, if
 * that lease can be extended. A lease cannot be extended once its green has ended.
 */
export const findExtendableInterval = (
  { right, timescale, view: { nowMs } }: GrantInput,
  green: GreenKind,
  group: Group,
): Interval | undefined => {
  const own = right?.intervals.findLast(
    ({ group, term, released, byOrder }) =>
      group === green.group && term === timescale.term && !released && !byOrder,
  );
  const isStillGreen =
    own &&
    own.permissive === green.permissive &&
    own.untilMs - tailMs(group) > nowMs + MIN_LEAD_TIME_MS;
  return isStillGreen && own.untilMs >= (right?.last.greenUntilMs ?? 0) ? own : undefined;
};

/**
 * Returns the signal group's current right-of-way lease, if the group is green and its green can
 * continue.
 */
const findLitInterval = (
  { right, timescale, view: { nowMs } }: GrantInput,
  green: GreenKind,
  group: Group,
): Interval | undefined =>
  right?.intervals.find(
    (own) =>
      own.group === green.group &&
      own.term === timescale.term &&
      own.permissive === green.permissive &&
      !own.released &&
      !own.byOrder &&
      own.fromMs <= nowMs &&
      own.untilMs - tailMs(group) > nowMs + MIN_LEAD_TIME_MS,
  );

/**
 * Returns the earliest time at which the right-of-way leases of all conflicting signal groups have
 * expired.
 */
export const computeConflictClearMs = (input: GrantInput, green: GreenKind): number => {
  const { view, intersection, right } = input;
  const mayOverlap = createOverlapCheck(intersection);
  const others = (right?.intervals ?? []).filter(
    (interval) => !isEmptyInterval(interval) && !mayOverlap(green, interval),
  );
  return Math.max(
    view.nowMs,
    ...others.map((interval) => computeClearTimeMs(view.state, interval)),
  );
};

/**
 * Returns the earliest time at which a signal group can start a new green. There must be a gap
 * after its previous green, because the node would otherwise merge the two greens.
 */
export const computeNextGreenStartMs = (
  { view, right, timescale }: GrantInput,
  { group }: GreenKind,
): number => {
  const own = (right?.intervals ?? []).filter(
    (one) => one.group === group && !isEmptyInterval(one),
  );
  // Timestamps from different leaders' clocks cannot be compared directly.
  const isOnNewestTimescale = ({ term }: Interval) => term === timescale.term;
  const greenEndMs = (one: Interval) =>
    isOnNewestTimescale(one) ? one.untilMs + GREEN_GAP_MS : computeClearTimeMs(view.state, one);
  return Math.max(Number.NEGATIVE_INFINITY, ...own.map(greenEndMs));
};

export type GreenKind = Pick<Grant, 'group' | 'permissive'>;

/**
 * Returns a stage that gives signal group `group` a protected green. If the intersection defines no
 * such stage, creates one for that group alone.
 */
export const findProtectedStage = (
  { stages, groups }: Intersection,
  group: string,
): Stage | undefined =>
  stages.find(({ green }) => green.includes(group)) ??
  (groups.some(({ id }) => id === group) ? { id: group, green: [group] } : undefined);

/**
 * Returns the latest time to which the leader can currently extend the green of `groups`. The
 * result is limited by the size of one extension (`GRANT_INCREMENT_MS`), the planned end of the
 * stage, and how far ahead the leader may schedule.
 */
export const computeGreenEndMs = (
  { view: { nowMs, timing }, intersection, limitMs }: GrantInput,
  groups: readonly Group[],
  { least, planned }: { least: number; planned: number },
): number => {
  const maxTailMs = Math.max(0, ...groups.map(tailMs));
  const lookaheadEndMs = nowMs + minLookaheadMs(intersection, timing) + GRANT_INCREMENT_MS;
  const targetMs = Math.max(least, Math.min(planned, lookaheadEndMs));
  return Math.min(targetMs, limitMs - maxTailMs);
};

/**
 * Returns a start time that differs from those of all existing right-of-way leases of these signal
 * groups. The start time identifies a lease, so it must not be reused even if the earlier lease was
 * released.
 */
export const chooseUniqueStartMs = (
  { right, timescale }: GrantInput,
  lights: readonly { readonly group: Group }[],
  startMs: number,
): number => {
  const isTaken = right?.intervals.some(
    (one) =>
      one.fromMs === startMs &&
      one.term === timescale.term &&
      lights.some(({ group }) => group.id === one.group),
  );
  return isTaken ? startMs + GREEN_GAP_MS : startMs;
};

export interface StageRequest {
  readonly stage: Stage;
  readonly endMs: (startMs: number) => number;
  readonly groups: readonly Group[];
  readonly fromMs: number;
  /** The minimum lead time before the stage can start. */
  readonly soonMs?: number;
  /** The id of the preemption that triggered this stage. Such a stage starts immediately. */
  readonly call?: string;
  /** The plan and the transit call that determined the stage's duration. */
  readonly by?: Pick<RightOfWay['last'], 'plan' | 'call'>;
}

export const grantStage = (
  input: GrantInput,
  { stage, endMs, groups, fromMs, soonMs = COMMIT_ALLOWANCE_MS, call, by = {} }: StageRequest,
): GrantCommand | undefined => {
  const { view, intersection } = input;
  const lights = groups.map((group) => {
    const green = greenKindOf(stage, group);
    const own =
      call === undefined
        ? findExtendableInterval(input, green, group)
        : findLitInterval(input, green, group);
    return {
      group,
      light: green,
      own,
      clearMs: Math.max(
        computeConflictClearMs(input, green),
        computeNextGreenStartMs(input, green),
      ),
    };
  });
  const starting = lights.filter(({ own }) => !own);
  const earliestMs = Math.max(
    fromMs,
    view.nowMs + soonMs,
    ...starting.map(({ clearMs: clear }) => clear),
  );
  const startMs = chooseUniqueStartMs(input, starting, earliestMs);
  const redAmberMs = Math.max(0, ...starting.map(({ group }) => (group.redAmberS ?? 0) * 1000));
  const greenMs = startMs + redAmberMs;
  const least = greenMs + minGreenMs(intersection, { ...stage }) + LATE_MS;
  const plannedMs = Math.max(least, endMs(greenMs));
  const greenUntilMs = computeGreenEndMs(input, groups, { least, planned: plannedMs });
  if (greenUntilMs < least) return undefined;
  const cause = { ...by, ...(call !== undefined && { call }) };
  const grants = lights.map(({ group, light: green, own }) => ({
    ...green,
    fromMs: own?.fromMs ?? startMs,
    untilMs: greenUntilMs + tailMs(group),
    ...(cause.call !== undefined && { call: cause.call }),
  }));
  const last = { stage: stage.id, fromMs: startMs, greenUntilMs, plannedMs, ...cause };
  return createGrantCommand(input, last, grants);
};

export const createGrantCommand = (
  { view: { nowMs, present }, intersection, timescale }: GrantInput,
  last: GrantCommand['last'],
  grants: Grant[],
): GrantCommand => ({
  kind: 'right.grant',
  intersection: intersection.id,
  term: timescale.term,
  nowMs,
  present: nodesOf(intersection).flatMap((node) => {
    const sinceMs = present[node];
    return sinceMs === undefined ? [] : [{ node, sinceMs }];
  }),
  last,
  grants,
});
