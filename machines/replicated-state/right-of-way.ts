/**
 * Applies and checks the commands about rights of way. Pure helper functions for
 * `apply-command.ts`. A right of way is an interval on a timescale in which a signal group of a
 * shared intersection may be lit, with green, amber and red clearance.
 *
 * Why two conflicting groups are never lit together. Let `a` and `b` be rights of conflicting
 * groups of one intersection, both committed, and `b` the one that was committed later.
 * - A holder lights its group only between its own estimates of `fromMs` and `untilMs`, and only
 *   while that estimate is within `clockBoundMs` of the timescale. So on the ideal clock of the
 *   timescale, `a` is dark from `clockBoundMs` after its end, and `b` is dark until `clockBoundMs`
 *   before its start. The two intervals are at least both bounds apart.
 * - Timescales are the clocks of leaders, which drift. A leader that opens one states how far it
 *   may be from an earlier one; bounds add up along the chain and grow with drift. Where no
 *   relation is known, the horizon counts: every right in the log was proposed before the new
 *   timescale was opened, and ends within one horizon of its proposal.
 * - A right is final: it may be extended, or its holder may release the rest of it, but nobody else
 *   can take it. So whatever a cut-off, paused or late holder believes about its own rights is
 *   true, and it needs neither leader nor majority to use them. It learns from the log what its
 *   former incarnations released: a release counts only while `entered` has the holder's
 *   incarnation, and a holder shows red until it has applied its own entry.
 * - A release names its right by `fromMs`, and a released right is never extended, so a repeated
 *   release does nothing.
 * - Two clusters of one district never both serve an intersection: a grant needs a majority of the
 *   intersection's nodes, each of them known to have been in this cluster within the horizon before
 *   the end of the grant; and a node that comes to another cluster does not count there for one
 *   horizon.
 *
 * Rejected:
 * - a token or a lock that is held until it is released, because a holder that hangs never releases
 *   it;
 * - a request for each green when it is due, because then every lamp waits for a majority;
 * - converting intervals to the next leader's timescale, by an offset that nobody knows exactly;
 * - intervals in time of day, which may be wrong on any host;
 * - reading bound, horizon and drift from the contract of the node that judges, because under two
 *   contracts one right would be judged differently: each timescale carries those that it was
 *   opened with;
 * - a leader that withdraws rights, because the message to the holder may be lost;
 * - keeping releases on the holder's disk, which may be lost, and which knows nothing of messages
 *   that are still on their way.
 */

import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import { orderedLamps } from '../../protocol/cluster/orders.ts';

import type {
  Entered,
  Grant,
  Interval,
  RightOfWay,
  Timescale,
} from '../../protocol/cluster/right-of-way.ts';
import { conflictsOf } from '../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isShared, nodesOf } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';

type Open = Extract<Command, { kind: 'timescale.open' }>;
type Enter = Extract<Command, { kind: 'right.enter' }>;
type GrantRights = Extract<Command, { kind: 'right.grant' }>;
type Release = Extract<Command, { kind: 'right.release' }>;

/** How far two clocks may drift apart in `ms`, if each gains or loses `driftPpm`. */
export const driftMs = (ms: number, driftPpm: number): number =>
  (Math.abs(ms) * 2 * driftPpm) / 1e6;

/** The timescale on which rights are granted: the last one opened. */
export const newestOf = ({ timescales = [] }: State): Timescale | undefined => timescales.at(-1);

/** The node that controls a signal group. */
const holderOf = (intersection: Intersection | undefined, group: string): string =>
  intersection?.nodes?.[group] ?? '';

const intersectionOf = ({ members }: State, id: string): Intersection | undefined =>
  members.find(({ intersection }) => intersection?.id === id)?.intersection;

export const rightOf = ({ rights = [] }: State, id: string): RightOfWay | undefined =>
  rights.find(({ intersection }) => intersection === id);

/** The earliest instant of the newest timescale at which `interval` is certainly over. */
export const clearOf = (state: State, interval: Pick<Interval, 'term' | 'untilMs'>): number => {
  const newest = newestOf(state);
  const own = state.timescales?.find(({ term }) => term === interval.term);
  if (!newest || !own) return Number.POSITIVE_INFINITY;
  const boundsMs = newest.clockBoundMs + own.clockBoundMs;
  if (own === newest) return interval.untilMs + boundsMs;
  const { startMs } = newest;
  const driftPpm = Math.max(newest.driftPpm, own.driftPpm);
  const relation = newest.related.find(({ term }) => term === own.term);
  if (!relation) return startMs + longestMs(own.horizonMs, driftPpm) + boundsMs;
  const clearMs = interval.untilMs + boundsMs + relation.boundMs;
  return clearMs <= startMs ? startMs : startMs + (clearMs - startMs) / (1 - (2 * driftPpm) / 1e6);
};

/**
 * The most that one clock may show while another shows `ms`: (1 + δ) / (1 − δ) ≤ 1 + 3 δ, for δ up
 * to 1/3.
 */
const longestMs = (ms: number, driftPpm: number): number => ms + driftMs(ms, 1.5 * driftPpm);

/**
 * How long a node that comes to a cluster waits, by its own clock, before it counts there. By then
 * everything that was granted in its former cluster, as long as it was known there, has ended, and
 * its lamps are dark.
 */
export const settlingMs = (
  timing: Pick<Timing, 'rightHorizonMs' | 'clockBoundMsMax' | 'clockDriftPpmMax'>,
): number => longestMs(timing.rightHorizonMs + timing.clockBoundMsMax, timing.clockDriftPpmMax);

/** Whether nothing is left of a right, because it was released before it began. */
export const isEmpty = ({ fromMs, untilMs }: Pick<Interval, 'fromMs' | 'untilMs'>): boolean =>
  untilMs <= fromMs;

/**
 * Gives the test whether two rights may overlap: their groups do not conflict in the way in which
 * each is lit.
 */
export const isCompatible = (
  intersection: Pick<Intersection, 'groups' | 'conflicts' | 'yields'>,
): ((a: Light, b: Light) => boolean) => {
  const table = conflictsOf(intersection);
  const known = new Set(intersection.groups.map(({ id }) => id));
  return (a, b) => {
    if (a.byOrder || b.byOrder) return a.byOrder === b.byOrder;
    return (
      a.group === b.group ||
      (known.has(a.group) &&
        known.has(b.group) &&
        table.allows(a.group, a.permissive, b.group, b.permissive))
    );
  };
};
type Light = Pick<Interval, 'group' | 'permissive' | 'byOrder'>;

export const openProblems = (state: State, opening: Open): string[] => {
  const { term, to } = opening;
  const newest = newestOf(state);
  const problems: string[] = [];
  const { timing } = state.contract ?? {};
  // A leader that has not applied the change of the contract yet proposes again when it has.
  const isInForce =
    !timing ||
    (opening.horizonMs === timing.rightHorizonMs &&
      opening.clockBoundMs === timing.clockBoundMsMax &&
      opening.driftPpm === timing.clockDriftPpmMax);
  if (!isInForce) problems.push('horizon, bound and drift are not those of the contract in force');
  if (newest && term <= newest.term) problems.push(`timescale ${newest.term} is newer`);
  if (to && !state.timescales?.some((known) => known.term === to.term)) {
    problems.push(`no timescale ${to.term}`);
  }
  return problems;
};

export const openTimescale = (state: State, { kind: _, to, ...opened }: Open): State => {
  const named = new Set(state.rights?.flatMap(({ intervals }) => intervals.map((i) => i.term)));
  const older = (state.timescales ?? []).filter((known) => named.has(known.term));
  const base = state.timescales?.find(({ term }) => term === to?.term);
  const related = older.flatMap(({ term }) => {
    if (!to || !base) return [];
    if (term === to.term) return [to];
    const before = base.related.find((relation) => relation.term === term);
    if (!before) return [];
    const driftPpm = Math.max(opened.driftPpm, base.driftPpm);
    const grownMs = driftMs(opened.startMs - base.startMs, driftPpm);
    return [{ term, boundMs: to.boundMs + before.boundMs + grownMs }];
  });
  return { ...state, timescales: [...older, { ...opened, related }] };
};

export const enterProblems = (state: State, { node, incarnation }: Enter): string[] => {
  const intersection = state.members.find((member) => member.node === node)?.intersection;
  const known = state.entered?.find((entered) => entered.node === node);
  if (!intersection || !isShared(intersection)) return [`${node} shares no intersection`];
  if (known && known.incarnation > incarnation) {
    return [`${node} has entered in a later life (${known.incarnation})`];
  }
  return [];
};

export const enterNode = (state: State, { node, incarnation }: Enter): State => {
  const others = (state.entered ?? []).filter((entered) => entered.node !== node);
  const entered = [...others, { node, incarnation }];
  return { ...state, entered: entered.sort((a, b) => (a.node < b.node ? -1 : 1)) };
};

export const grantProblems = (state: State, command: GrantRights): string[] => {
  const { term, nowMs, grants } = command;
  const newest = newestOf(state);
  const intersection = intersectionOf(state, command.intersection);
  if (!intersection || !isShared(intersection)) {
    return [`no shared intersection ${command.intersection}`];
  }
  if (term !== newest?.term) return [`timescale ${term} is not the newest`];
  if (nowMs < newest.startMs) return [`is of ${nowMs} ms, before its timescale was opened`];
  const problems: string[] = [];
  if (orderedLamps(state.orders?.filter((one) => one.intersection === intersection.id) ?? [])) {
    problems.push(`${intersection.id} has no signals, by order`);
  }
  const endMs = Math.max(...grants.map(({ untilMs }) => untilMs));
  const nodes = nodesOf(intersection);
  const reached = presentUntilMs(state, command, nodes) + newest.horizonMs;
  if (endMs > reached) {
    problems.push(`${endMs} ms is later than most of ${nodes.join(', ')} are known to be here for`);
  }
  for (const grant of grants)
    problems.push(...singleGrantProblems(state, command, { intersection, grant }));
  const isTogether = isCompatible(intersection);
  for (const [k, a] of grants.entries()) {
    for (const b of grants.slice(0, k)) {
      if (a.group === b.group) problems.push(`${a.group} is granted twice`);
      else if (!isTogether(a, b) && !areApart(a, b, 2 * newest.clockBoundMs)) {
        problems.push(`${a.group} and ${b.group} conflict`);
      }
    }
  }
  return problems;
};

/** Until when, at least, a majority of the intersection's nodes were in this cluster. */
const presentUntilMs = (state: State, { present, nowMs }: GrantRights, nodes: string[]): number => {
  const since = nodes.map((node) => {
    const isHere =
      state.entered?.some((entered) => entered.node === node) &&
      state.members.some((member) => member.node === node);
    const at = present.find((known) => known.node === node)?.sinceMs;
    return isHere && at !== undefined ? Math.min(at, nowMs) : Number.NEGATIVE_INFINITY;
  });
  return since.sort((a, b) => b - a)[Math.floor(nodes.length / 2)] ?? Number.NEGATIVE_INFINITY;
};

type Span = Pick<Grant, 'fromMs' | 'untilMs'>;
const areApart = (a: Span, b: Span, gapMs: number): boolean =>
  a.fromMs >= b.untilMs + gapMs || b.fromMs >= a.untilMs + gapMs;

const singleGrantProblems = (
  state: State,
  { term, nowMs }: GrantRights,
  { intersection, grant }: { intersection: Intersection; grant: Grant },
): string[] => {
  const { group, fromMs, untilMs } = grant;
  if (!intersection.groups.some(({ id }) => id === group)) return [`no group ${group}`];
  const problems: string[] = [];
  const intervals = rightOf(state, intersection.id)?.intervals ?? [];
  const own = intervals.filter(
    (known) => known.group === group && known.term === term && !known.byOrder,
  );
  const extended = own.find((known) => known.fromMs === fromMs);
  if (untilMs <= fromMs) problems.push(`${group}: ends before it begins`);
  if (extended) {
    if (extended.released) problems.push(`${group}: was given up`);
    if (extended.node !== holderOf(intersection, group)) {
      problems.push(`${group}: is ${extended.node}'s`);
    }
    // Otherwise it could extend over rights of others that have come and gone since.
    if (extended.untilMs < nowMs) problems.push(`${group}: has ended`);
    if (untilMs < extended.untilMs) problems.push(`${group}: would be shortened`);
    if (grant.permissive !== extended.permissive) problems.push(`${group}: would be lit otherwise`);
  } else {
    if (fromMs < nowMs) problems.push(`${group}: begins before it is granted`);
    const others = own.filter((known) => !isEmpty(known));
    if (others.some((known) => fromMs < known.untilMs && known.fromMs < untilMs)) {
      problems.push(`${group}: overlaps another of its rights`);
    }
  }
  const isTogether = isCompatible(intersection);
  const gapMs = 2 * (newestOf(state)?.clockBoundMs ?? 0);
  for (const other of intervals) {
    if (isEmpty(other) || isTogether(grant, other)) continue;
    const isApart = other.term === term && areApart(grant, other, gapMs);
    if (!isApart && fromMs < clearOf(state, other)) {
      problems.push(`${group}: is too close to the right of ${other.group}`);
    }
  }
  return problems;
};

export const grantRights = (state: State, command: GrantRights): State => {
  const { intersection, term, nowMs, grants, last } = command;
  const fromMs = new Set(grants.map((one) => `${one.group} ${one.fromMs}`));
  const before = (rightOf(state, intersection)?.intervals ?? []).filter(
    (known) =>
      clearOf(state, known) > nowMs &&
      (known.byOrder || known.term !== term || !fromMs.has(`${known.group} ${known.fromMs}`)),
  );
  const served = intersectionOf(state, intersection);
  const added = grants.map((one) => {
    const node = holderOf(served, one.group);
    return { ...one, node, term, released: false };
  });
  const intervals = [...before, ...added].sort(inOrder);
  return withRight(state, { intersection, last: { ...last, term }, intervals });
};

const inOrder = (a: Interval, b: Interval): number =>
  a.term - b.term || a.fromMs - b.fromMs || (a.group < b.group ? -1 : 1);

export const withRight = (state: State, right: RightOfWay): State => {
  const others = state.rights?.filter(({ intersection }) => intersection !== right.intersection);
  const rights = [...(others ?? []), right];
  return { ...state, rights: rights.sort((a, b) => (a.intersection < b.intersection ? -1 : 1)) };
};

export const releaseProblems = (state: State, command: Release): string[] => {
  const { node, incarnation, group } = command;
  const life = state.entered?.find((entered) => entered.node === node)?.incarnation;
  if (life !== incarnation) return [`${node} has not entered in this life`];
  const intervals = rightOf(state, command.intersection)?.intervals;
  const named = intervals?.find((known) => isNamed(known, command));
  const holder = named?.node ?? holderOf(intersectionOf(state, command.intersection), group);
  return holder === node ? [] : [`${group} is not ${node}'s`];
};

const isNamed = (known: Interval, { group, term, fromMs }: Release): boolean =>
  known.group === group && known.term === term && known.fromMs === fromMs;

export const releaseRight = (state: State, command: Release): State => {
  const right = rightOf(state, command.intersection);
  if (!right) return state;
  const intervals = right.intervals.map((known) =>
    isNamed(known, command)
      ? { ...known, released: true, untilMs: cut(known, command.untilMs) }
      : known,
  );
  return withRight(state, { ...right, intervals });
};

const cut = ({ fromMs, untilMs }: Interval, atMs: number): number =>
  Math.max(fromMs, Math.min(untilMs, atMs));

/**
 * The entered nodes without one that was dismissed. A node that holds rights is kept: otherwise an
 * earlier incarnation of it could enter again and release what the later one is using.
 */
export const enteredWithout = ({ entered, rights }: State, gone: string): Entered[] | undefined => {
  const isHolder = rights?.some(({ intervals }) => intervals.some(({ node }) => node === gone));
  return isHolder ? entered : entered?.filter(({ node }) => node !== gone);
};
