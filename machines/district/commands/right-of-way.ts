/**
 * Validates and applies the commands for right-of-way leases. A lease is a time interval, on the
 * clock of the leader that granted it, during which a signal group of a shared intersection may show
 * green or amber. It includes the green, the amber and the red clearance. The horizon (`horizonMs`)
 * limits how far into the future a lease may extend.
 *
 * Safety: two conflicting signal groups are never green or amber together. Let `a` and `b` be
 * committed leases of conflicting signal groups at one intersection, with `b` committed later.
 * - A node shows green or amber only between its own estimates of `fromMs` and `untilMs`, and
 *   only while the error of those estimates is within `clockBoundMs`. On the leader's clock, the
 *   lamps of `a` therefore show neither from `clockBoundMs` after its end, and those of `b` show
 *   neither until `clockBoundMs` before its start. The two leases are separated by at least the sum
 *   of both bounds, plus any excess of their entry in the intergreen matrix (`lease-gaps.ts`). A
 *   lease stays in the state, and counts against the horizon, until its longest gap has passed.
 * - The clocks of different leaders drift apart. A new leader records its clock in the log, with a
 *   bound on the difference from an earlier leader's clock. These bounds are summed over successive
 *   leaders and grow with drift. If no bound is known, the horizon applies: every lease in the log
 *   was proposed before the new clock was recorded, and ends within one horizon of its proposal.
 * - A lease is irrevocable. It may be extended, and the leaseholder may release it early, but no
 *   other node can revoke it. A node can therefore rely on its leases even if it is partitioned,
 *   paused or lagging, and it needs neither a leader nor a majority to use them. The node learns
 *   from the log which leases its earlier incarnations released: a release is valid only if it
 *   comes from the registered incarnation (`entered`), and a node shows red until it has applied
 *   its own registration.
 * - A release command identifies its lease by `fromMs`, and a released lease is never extended, so
 *   a duplicate command has no effect.
 * - Two clusters of one district never both control an intersection. Granting a lease requires a
 *   majority of the intersection's nodes, each known to have been in this cluster at most one
 *   horizon before the lease ends. A node that joins another cluster must wait for one horizon
 *   before it counts towards a majority there.
 *
 * Rejected alternatives:
 * - A token or lock that is held until released. A node that hangs would never release it.
 * - Requesting each green when it is due. Every lamp change would have to wait for a majority.
 * - Converting leases to the next leader's clock. The offset between clocks is never known exactly.
 * - Leases in wall-clock time. The wall clock may be wrong on any host.
 * - Reading the clock error bound, horizon and drift limit from the validating node's cluster
 *   configuration. Two configurations would evaluate the same lease differently, so each leader
 *   records these values in the log together with its clock.
 * - Revocation by the leader. The message to the leaseholder may be lost.
 * - Recording early releases on the leaseholder's disk. The disk may be lost, and the record would
 *   not account for messages that are still in flight.
 */

import { maxDriftMs, type Timing } from '../../../protocol/cluster/timing.ts';
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import type {
  Grant,
  Interval,
  NodeRegistration,
  RightOfWay,
  Timescale,
} from '../../../protocol/district/log/right-of-way.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { isShared, nodesOf } from '../../../protocol/district/queries.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { validateNoChangeover } from './changeovers.ts';
import type { CommandHandlers } from './command-handler.ts';
import { computeIntergreenGapMs, computeLongestGapMs } from './lease-gaps.ts';

type OpenTimescaleCommand = Extract<Command, { kind: 'timescale.open' }>;
type RegisterCommand = Extract<Command, { kind: 'right.enter' }>;
type GrantCommand = Extract<Command, { kind: 'right.grant' }>;
type ReleaseCommand = Extract<Command, { kind: 'right.release' }>;

/**
 * Returns the log record that describes the latest leader's clock. The start and end times of new
 * right-of-way leases always refer to this clock.
 */
export const newestTimescaleOf = ({ timescales = [] }: State): Timescale | undefined =>
  timescales.at(-1);

/** Returns the node that controls a signal group. */
const leaseholderOf = (intersection: Intersection | undefined, group: string): string =>
  intersection?.nodes?.[group] ?? '';

export const rightOf = ({ rights = [] }: State, id: string): RightOfWay | undefined =>
  rights.find(({ intersection }) => intersection === id);

/**
 * Returns the earliest time at which a right-of-way lease that conflicts with the lease `interval`
 * may start. The result is on the latest leader's clock, and allows for clock error and drift.
 */
export const computeClearTimeMs = (
  state: State,
  interval: Pick<Interval, 'term' | 'untilMs'>,
): number => {
  const newest = newestTimescaleOf(state);
  const timescale = state.timescales?.find(({ term }) => term === interval.term);
  if (!newest || !timescale) return Number.POSITIVE_INFINITY;
  const boundsMs = newest.clockBoundMs + timescale.clockBoundMs;
  if (timescale === newest) return interval.untilMs + boundsMs;
  const { startMs } = newest;
  const driftPpm = Math.max(newest.driftPpm, timescale.driftPpm);
  const relation = newest.related.find(({ term }) => term === timescale.term);
  if (!relation) return startMs + maxElapsedMs(timescale.horizonMs, driftPpm) + boundsMs;
  const clearMs = interval.untilMs + boundsMs + relation.boundMs;
  return clearMs <= startMs ? startMs : startMs + (clearMs - startMs) / (1 - (2 * driftPpm) / 1e6);
};

/**
 * Returns the longest duration that a fast clock can measure while a slow clock measures `ms`. For
 * a drift rate δ ≤ 1/3, the ratio (1 + δ) / (1 − δ) is at most 1 + 3 δ.
 */
const maxElapsedMs = (ms: number, driftPpm: number): number => ms + maxDriftMs(ms, 1.5 * driftPpm);

/**
 * Returns how long a node must wait after joining a cluster, by its own clock, before it counts
 * towards the majority required to grant right-of-way leases. By then, every lease that relied on
 * the node's membership of a previous cluster has expired.
 */
export const computeSettlingTimeMs = (
  timing: Pick<Timing, 'rightHorizonMs' | 'clockBoundMsMax' | 'clockDriftPpmMax'>,
): number => maxElapsedMs(timing.rightHorizonMs + timing.clockBoundMsMax, timing.clockDriftPpmMax);

/**
 * True if a right-of-way lease has zero duration, because its node released it before it started.
 */
export const isEmptyInterval = ({
  fromMs,
  untilMs,
}: Pick<Interval, 'fromMs' | 'untilMs'>): boolean => untilMs <= fromMs;

/**
 * Returns a predicate that checks whether two right-of-way leases may overlap in time. They may
 * overlap if their signal groups do not conflict, taking into account whether each green is
 * protected or permissive.
 */
export const createOverlapCheck = memoise((intersection: ConflictSource): OverlapCheck => {
  const table = conflictsOf(intersection);
  const groupIds = new Set(intersection.groups.map(({ id }) => id));
  return (a, b) => {
    if (a.byOrder || b.byOrder) return a.byOrder === b.byOrder;
    return (
      a.group === b.group ||
      (groupIds.has(a.group) &&
        groupIds.has(b.group) &&
        table.allows(a.group, a.permissive, b.group, b.permissive))
    );
  };
});

type ConflictSource = Pick<Intersection, 'groups' | 'conflicts' | 'yields'>;
type OverlapCheck = (a: GreenKind, b: GreenKind) => boolean;
type GreenKind = Pick<Interval, 'group' | 'permissive' | 'byOrder'>;

const validateTimescaleOpening = (state: State, opening: OpenTimescaleCommand): string[] => {
  const { term, to } = opening;
  const newest = newestTimescaleOf(state);
  const problems: string[] = [];
  const { timing } = state.contract ?? {};
  // Reject the command if the leader has not applied the latest configuration change yet. The
  // leader retries after applying the change.
  const matchesActiveConfig =
    !timing ||
    (opening.horizonMs === timing.rightHorizonMs &&
      opening.clockBoundMs === timing.clockBoundMsMax &&
      opening.driftPpm === timing.clockDriftPpmMax);
  if (!matchesActiveConfig)
    problems.push(
      'the horizon, clock bound or drift differs from the active cluster configuration',
    );
  if (newest && term <= newest.term)
    problems.push(`the leader clock of term ${term} is not newer than that of term ${newest.term}`);
  if (to && !state.timescales?.some((timescale) => timescale.term === to.term)) {
    problems.push(`no timescale ${to.term}`);
  }
  return problems;
};

const openTimescale = (state: State, { kind: _, to, ...opened }: OpenTimescaleCommand): State => {
  const referencedTerms = new Set(
    state.rights?.flatMap(({ intervals }) => intervals.map((i) => i.term)),
  );
  const older = (state.timescales ?? []).filter((timescale) => referencedTerms.has(timescale.term));
  const base = state.timescales?.find(({ term }) => term === to?.term);
  const related = older.flatMap(({ term }) => {
    if (!to || !base) return [];
    if (term === to.term) return [to];
    const before = base.related.find((relation) => relation.term === term);
    if (!before) return [];
    const driftPpm = Math.max(opened.driftPpm, base.driftPpm);
    const accumulatedDriftMs = maxDriftMs(opened.startMs - base.startMs, driftPpm);
    return [{ term, boundMs: to.boundMs + before.boundMs + accumulatedDriftMs }];
  });
  return { ...state, timescales: [...older, { ...opened, related }] };
};

const validateRegistration = (state: State, { node, incarnation }: RegisterCommand): string[] => {
  const intersection = state.members.find((member) => member.node === node)?.intersection;
  const registration = state.entered?.find((entered) => entered.node === node);
  if (!intersection || !isShared(intersection))
    return [`${node} does not serve a shared intersection`];
  if (registration && registration.incarnation > incarnation) {
    return [`a newer incarnation of ${node} is already registered (${registration.incarnation})`];
  }
  return [];
};

const registerNode = (state: State, { node, incarnation }: RegisterCommand): State => {
  const others = (state.entered ?? []).filter((entered) => entered.node !== node);
  const entered = [...others, { node, incarnation }];
  return { ...state, entered: entered.sort((a, b) => (a.node < b.node ? -1 : 1)) };
};

const validateGrantCommand = (state: State, command: GrantCommand): string[] => {
  const { term, nowMs, grants } = command;
  const newest = newestTimescaleOf(state);
  const intersection = descriptionOf(state, command.intersection);
  if (!intersection || !isShared(intersection)) {
    return [`no shared intersection ${command.intersection}`];
  }
  if (term !== newest?.term)
    return [`the grant uses the leader clock of term ${term}, which is not the latest`];
  if (nowMs < newest.startMs)
    return [`the grant time ${nowMs} ms is before the start of the leader clock of term ${term}`];
  const problems: string[] = [];
  if (orderedLamps(state.orders?.filter((one) => one.intersection === intersection.id) ?? [])) {
    problems.push(`a flashing or dark override is active at ${intersection.id}`);
  }
  const endMs = Math.max(
    ...grants.map(({ group, untilMs }) => untilMs + computeLongestGapMs(intersection, group)),
  );
  const nodes = nodesOf(intersection);
  const latestEndMs = computeMajorityPresenceMs(state, command, nodes) + newest.horizonMs;
  if (endMs > latestEndMs) {
    problems.push(
      `the end time ${endMs} ms is more than rightHorizonMs after ` +
        `a majority of ${nodes.join(', ')} was last known to be in this cluster`,
    );
  }
  for (const grant of grants)
    problems.push(...validateGrant(state, command, { intersection, grant }));
  const mayOverlap = createOverlapCheck(intersection);
  const areSeparated = createSeparationCheck(intersection);
  for (const [k, a] of grants.entries()) {
    for (const b of grants.slice(0, k)) {
      if (a.group === b.group) problems.push(`${a.group} is granted twice`);
      else if (!mayOverlap(a, b) && !areSeparated(a, b, 2 * newest.clockBoundMs)) {
        problems.push(`${a.group} and ${b.group} conflict`);
      }
    }
  }
  return problems;
};

/**
 * Returns the latest time at which a majority of the intersection's nodes is known to have been in
 * this cluster.
 */
const computeMajorityPresenceMs = (
  state: State,
  { present, nowMs }: GrantCommand,
  nodes: string[],
): number => {
  const presenceTimes = nodes.map((node) => {
    const isRegisteredMember =
      state.entered?.some((entered) => entered.node === node) &&
      state.members.some((member) => member.node === node);
    const at = present.find((presence) => presence.node === node)?.sinceMs;
    return isRegisteredMember && at !== undefined ? Math.min(at, nowMs) : Number.NEGATIVE_INFINITY;
  });
  return (
    presenceTimes.sort((a, b) => b - a)[Math.floor(nodes.length / 2)] ?? Number.NEGATIVE_INFINITY
  );
};

type Span = Pick<Grant, 'group' | 'fromMs' | 'untilMs'>;

/** Returns a predicate that checks two conflicting leases on the same clock, in either order. */
const createSeparationCheck = (intersection: Intersection) => {
  const precedes = (a: Span, b: Span, gapMs: number) =>
    b.fromMs >= a.untilMs + gapMs + computeIntergreenGapMs(intersection, a.group, b.group);
  return (a: Span, b: Span, gapMs: number): boolean =>
    precedes(a, b, gapMs) || precedes(b, a, gapMs);
};

const validateGrant = (
  state: State,
  { term, nowMs }: GrantCommand,
  { intersection, grant }: { intersection: Intersection; grant: Grant },
): string[] => {
  const { group, fromMs, untilMs } = grant;
  if (!intersection.groups.some(({ id }) => id === group)) return [`unknown signal group ${group}`];
  const problems: string[] = [];
  const intervals = rightOf(state, intersection.id)?.intervals ?? [];
  const groupRights = intervals.filter(
    (interval) => interval.group === group && interval.term === term && !interval.byOrder,
  );
  const extended = groupRights.find((interval) => interval.fromMs === fromMs);
  if (untilMs <= fromMs) problems.push(`${group}: the right-of-way lease must end after it starts`);
  if (extended) {
    if (extended.released)
      problems.push(`${group}: cannot extend a right-of-way lease that was released`);
    if (extended.node !== leaseholderOf(intersection, group)) {
      problems.push(`${group}: the right-of-way lease is held by ${extended.node}`);
    }
    // An expired lease must not be extended, because it could then overlap later leases that have
    // already been pruned from the state.
    if (extended.untilMs < nowMs)
      problems.push(`${group}: cannot extend an expired right-of-way lease`);
    if (untilMs < extended.untilMs)
      problems.push(`${group}: an extension cannot shorten a right-of-way lease`);
    if (grant.permissive !== extended.permissive)
      problems.push(`${group}: an extension cannot switch between protected and permissive green`);
  } else {
    if (fromMs < nowMs)
      problems.push(`${group}: the right-of-way lease starts before the grant time`);
    const others = groupRights.filter((interval) => !isEmptyInterval(interval));
    if (others.some((interval) => fromMs < interval.untilMs && interval.fromMs < untilMs)) {
      problems.push(
        `${group}: the right-of-way lease overlaps another lease of the same signal group`,
      );
    }
  }
  const mayOverlap = createOverlapCheck(intersection);
  const areSeparated = createSeparationCheck(intersection);
  const gapMs = 2 * (newestTimescaleOf(state)?.clockBoundMs ?? 0);
  for (const other of intervals) {
    if (isEmptyInterval(other) || mayOverlap(grant, other)) continue;
    const isSeparated = other.term === term && areSeparated(grant, other, gapMs);
    const intergreenMs = computeIntergreenGapMs(intersection, other.group, group);
    if (!isSeparated && fromMs < computeClearTimeMs(state, other) + intergreenMs) {
      problems.push(
        `${group}: the right-of-way lease is too close to the conflicting lease of ${other.group}`,
      );
    }
  }
  return problems;
};

/** True if a lease can still delay a lease that is granted at `nowMs`. */
export const isRetained = (
  state: State,
  interval: Interval,
  { intersection, nowMs }: { readonly intersection: string; readonly nowMs: number },
): boolean => {
  const served = descriptionOf(state, intersection);
  const gapMs = served ? computeLongestGapMs(served, interval.group) : 0;
  return computeClearTimeMs(state, interval) + gapMs > nowMs;
};

const grantRights = (state: State, command: GrantCommand): State => {
  const { intersection, term, grants, last } = command;
  const grantKeys = new Set(grants.map((one) => `${one.group} ${one.fromMs}`));
  const retained = (rightOf(state, intersection)?.intervals ?? []).filter(
    (interval) =>
      isRetained(state, interval, command) &&
      (interval.byOrder ||
        interval.term !== term ||
        !grantKeys.has(`${interval.group} ${interval.fromMs}`)),
  );
  const served = descriptionOf(state, intersection);
  const added = grants.map((one) => {
    const node = leaseholderOf(served, one.group);
    return { ...one, node, term, released: false };
  });
  const intervals = [...retained, ...added].sort(compareIntervals);
  return withRight(state, { intersection, last: { ...last, term }, intervals });
};

const compareIntervals = (a: Interval, b: Interval): number =>
  a.term - b.term || a.fromMs - b.fromMs || (a.group < b.group ? -1 : 1);

export const withRight = (state: State, right: RightOfWay): State => {
  const others = state.rights?.filter(({ intersection }) => intersection !== right.intersection);
  const rights = [...(others ?? []), right];
  return { ...state, rights: rights.sort((a, b) => (a.intersection < b.intersection ? -1 : 1)) };
};

const validateRelease = (state: State, command: ReleaseCommand): string[] => {
  const { node, incarnation, group } = command;
  const registeredIncarnation = state.entered?.find(
    (entered) => entered.node === node,
  )?.incarnation;
  if (registeredIncarnation !== incarnation)
    return [`this incarnation of ${node} is not registered`];
  const intervals = rightOf(state, command.intersection)?.intervals;
  const target = intervals?.find((interval) => matchesRelease(interval, command));
  const leaseholder =
    target?.node ?? leaseholderOf(descriptionOf(state, command.intersection), group);
  return leaseholder === node ? [] : [`${node} is not the holder of signal group ${group}`];
};

const matchesRelease = (interval: Interval, { group, term, fromMs }: ReleaseCommand): boolean =>
  interval.group === group && interval.term === term && interval.fromMs === fromMs;

const releaseRight = (state: State, command: ReleaseCommand): State => {
  const right = rightOf(state, command.intersection);
  if (!right) return state;
  const intervals = right.intervals.map((interval) =>
    matchesRelease(interval, command)
      ? { ...interval, released: true, untilMs: clampToInterval(interval, command.untilMs) }
      : interval,
  );
  return withRight(state, { ...right, intervals });
};

const clampToInterval = ({ fromMs, untilMs }: Interval, atMs: number): number =>
  Math.max(fromMs, Math.min(untilMs, atMs));

/**
 * Returns the registered node incarnations after a node is removed from the cluster. The removed
 * node stays registered while it holds right-of-way leases. Otherwise an earlier incarnation could
 * register again and release a lease that the newer incarnation is still using.
 */
export const removeRegistration = (
  { entered, rights }: State,
  dismissedNode: string,
): NodeRegistration[] | undefined => {
  const isLeaseholder = rights?.some(({ intervals }) =>
    intervals.some(({ node }) => node === dismissedNode),
  );
  return isLeaseholder ? entered : entered?.filter(({ node }) => node !== dismissedNode);
};

export const rightOfWayHandlers: CommandHandlers<
  'timescale.open' | 'right.enter' | 'right.grant' | 'right.release'
> = {
  'timescale.open': { validate: validateTimescaleOpening, apply: openTimescale, writes: null },
  'right.enter': { validate: validateRegistration, apply: registerNode, writes: null },
  'right.grant': {
    validate: (state, command) => [
      ...validateNoChangeover(state, command.intersection),
      ...validateGrantCommand(state, command),
    ],
    apply: grantRights,
    writes: null,
  },
  'right.release': { validate: validateRelease, apply: releaseRight, writes: null },
};
