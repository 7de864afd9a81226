/**
 * Calculations for granting right-of-way leases (time intervals in which a signal group may show
 * green) at a shared intersection. They determine which signal groups can use a lease, when all
 * conflicting leases have expired, and how far ahead a lease may extend. Pure helper functions for
 * `next-grant.ts`, which decides which leases to grant.
 */

import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { Group, Intersection, Stage } from '../../../protocol/district/district.ts';
import { computeExitAmberMs, exitRedMsOf } from '../../../protocol/district/flash-displays.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type {
  Grant,
  Interval,
  RightOfWay,
  Timescale,
} from '../../../protocol/district/log/right-of-way.ts';
import { greenGroupsOf, nodesOf } from '../../../protocol/district/queries.ts';
import { computeIntergreenGapMs, computeLongestGapMs } from '../../district/commands/lease-gaps.ts';
import {
  computeClearTimeMs,
  createOverlapCheck,
  isEmptyInterval,
} from '../../district/commands/right-of-way.ts';
import { clearanceMs } from '../intersection-model/stage-sequence.ts';
import {
  listOncomingGroups,
  type TrapOptions,
  timingTableOf,
} from '../intersection-model/timing-table.ts';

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
/** Minimum lead time before a preemption's green can start. */
export const MIN_LEAD_TIME_MS = 300;
/** Minimum gap between two separate greens of the same signal group. */
const GREEN_GAP_MS = 100;

export interface ScheduleView {
  readonly state: State;
  readonly timing: Timing;
  /** The current time on the latest leader's clock. */
  readonly nowMs: number;
  /** The time in which the plan's cycles count, minus that clock. Default: 0. */
  readonly planOffsetMs?: number;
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

/** Returns the end part of a flash interval, which is reserved for the exit sequence. */
export const computeFlashTailMs = (intersection: Intersection): number => {
  const { groups } = intersection;
  const amberMs = computeExitAmberMs(intersection);
  const redMs = Math.max(
    exitRedMsOf(intersection),
    ...groups.map((one) => one.redClearanceS * 1000),
  );
  return Math.max(amberMs + redMs + LATE_MS, ...groups.map(tailMs));
};

/** Returns the duration of flashing green. A green cannot be extended once it flashes. */
export const flashingMs = ({ flashingGreenS = 0 }: Group): number => flashingGreenS * 1000;

export const redAmberMs = ({ redAmberS = 0 }: Group): number => redAmberS * 1000;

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
    const leaseholder = intersection.nodes?.[id] ?? '';
    const isRegistered = view.state.entered?.some(({ node }) => node === leaseholder);
    return lit.has(id) && isRegistered && view.availableNodes.includes(leaseholder);
  });
};

export const greenKindOf = (stage: Stage, { id }: Group) => ({
  group: id,
  permissive: !stage.green.includes(id),
});

/** Returns the last lease of a signal group, among those on a comparable clock. */
export const findLatestLease = (
  { right, timescale }: Pick<GrantInput, 'right' | 'timescale'>,
  group: string,
): Interval | undefined =>
  right?.intervals.findLast(
    (one) =>
      one.group === group &&
      !one.byOrder &&
      !isEmptyInterval(one) &&
      isRelatedTimescale(timescale, one.term),
  );

/**
 * True if a lease is from the latest Raft term, its green is still steady, and no conflicting lease
 * follows it.
 */
export const isExtendable = (input: GrantInput, lease: Interval, group: Group): boolean =>
  lease.term === input.timescale.term &&
  !lease.released &&
  lease.untilMs - tailMs(group) - flashingMs(group) > input.view.nowMs + MIN_LEAD_TIME_MS &&
  computeConflictClearMs(input, lease) <= Math.max(lease.fromMs, input.view.nowMs);

/**
 * Returns the earliest time at which the right-of-way leases of all conflicting signal groups have
 * expired and their intergreens have passed.
 */
export const computeConflictClearMs = (input: GrantInput, green: GreenKind): number => {
  const { view, intersection, right } = input;
  const mayOverlap = createOverlapCheck(intersection);
  const others = (right?.intervals ?? []).filter(
    (interval) => !isEmptyInterval(interval) && !mayOverlap(green, interval),
  );
  return Math.max(
    view.nowMs,
    ...others.map(
      (other) =>
        computeClearTimeMs(view.state, other) +
        computeIntergreenGapMs(intersection, other.group, green.group),
    ),
  );
};

/**
 * Returns the earliest time at which a signal group can start a new lease. There must be a gap
 * after its previous lease, because the node would otherwise merge the two greens.
 */
export const computeNextGreenStartMs = (
  { view, right, timescale }: GrantInput,
  { id, minRedS = 0, redClearanceS }: Group,
): number => {
  const own = (right?.intervals ?? []).filter((one) => one.group === id && !isEmptyInterval(one));
  // Timestamps from different leaders' clocks cannot be compared directly.
  const isOnNewestTimescale = ({ term }: Interval) => term === timescale.term;
  const greenEndMs = (one: Interval) =>
    isOnNewestTimescale(one) ? one.untilMs + GREEN_GAP_MS : computeClearTimeMs(view.state, one);
  const minRedGapMs = Math.max(0, minRedS - redClearanceS) * 1000;
  return Math.max(Number.NEGATIVE_INFINITY, ...own.map(greenEndMs)) + minRedGapMs;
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

/** Returns the latest end of a signal group's green that the horizon allows. */
export const computeGreenLimitMs = ({ intersection, limitMs }: GrantInput, group: Group): number =>
  limitMs - tailMs(group) - computeLongestGapMs(intersection, group.id);

/**
 * Returns a delay of at least `delayMs` after which no start equals that of an existing lease of
 * its signal group. The start time identifies a lease, so it must not be reused even if the earlier
 * lease was released.
 */
export const chooseUniqueDelayMs = (
  input: GrantInput,
  starts: readonly { readonly group: Group; readonly fromMs: number }[],
  delayMs = 0,
): number => {
  const isTaken = input.right?.intervals.some(
    (one) =>
      one.term === input.timescale.term &&
      starts.some(({ group, fromMs }) => one.group === group.id && one.fromMs === fromMs + delayMs),
  );
  return isTaken ? chooseUniqueDelayMs(input, starts, delayMs + GREEN_GAP_MS) : delayMs;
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

/** Returns the signal groups whose green must not outlast the green of a lease (yellow trap). */
export const oncomingOf = (
  intersection: Intersection,
  { group, permissive }: Pick<Interval, 'group' | 'permissive'>,
  options?: TrapOptions,
): string[] => {
  const green = { lamp: permissive ? 'greenPermissive' : 'green' };
  return listOncomingGroups(timingTableOf(intersection), group, green, options);
};
