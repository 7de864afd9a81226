/**
 * Building blocks for a grant at a shared intersection: which signal groups can use the grant, when
 * it is clear of all conflicting rights, and how far it may extend. Pure helper functions for
 * `next-grant.ts`, which decides what to grant.
 */

import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type {
  Grant,
  Interval,
  RightOfWay,
  Timescale,
} from '../../protocol/cluster/right-of-way.ts';
import type { Group, Intersection, Stage } from '../../protocol/district/district.ts';
import { litBy, nodesOf } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { clearanceMs, minGreenMs } from '../intersection-model/stage-sequence.ts';
import { clearOf, isCompatible, isEmpty } from '../replicated-state/right-of-way.ts';

export type GrantRights = Extract<Command, { kind: 'right.grant' }>;

/** Margin reserved at the end of every right of way, in case a lamp switches to red late. */
export const LATE_MS = 250;
/** Time allowed for a grant to be committed and to reach a lamp driver. */
export const COMMIT_MS = 1_000;
/**
 * Length of the increments in which a stage is granted. Longer increments need fewer commands, but
 * fix the schedule further ahead.
 */
const PIECE_MS = 4_000;
/** Minimum lead time before a preemption's green can start. */
export const AT_ONCE_MS = 300;
/** Minimum gap between two separate greens of the same signal group. */
const APART_MS = 100;

export interface Outlook {
  readonly state: State;
  readonly timing: Timing;
  /** The current time on the newest timescale. */
  readonly nowMs: number;
  /**
   * For each node, the last time on the newest timescale at which it is known to have been in this
   * cluster.
   */
  readonly present: Readonly<Record<string, number>>;
  /**
   * The nodes in the membership view whose lamps are available. Other nodes receive no grants,
   * because they could not use them.
   */
  readonly here: readonly string[];
}

/**
 * Returns how far ahead rights must always be granted, so that the lamps keep running while a
 * failed leader is replaced.
 */
export const minAheadMs = (intersection: Intersection, timing: Timing): number =>
  timing.heartbeatTimeoutMs + 2 * timing.electionTimeoutMs + clearanceMs(intersection);

/** Returns the time from the end of a signal group's green to the end of its right of way. */
export const tailMs = ({ amberS, redClearanceS }: Group): number =>
  (amberS + redClearanceS) * 1000 + LATE_MS;

export interface GrantInput {
  readonly outlook: Outlook;
  readonly intersection: Intersection;
  readonly scale: Timescale;
  readonly right: RightOfWay | undefined;
  /** The latest time at which a right of way may end. */
  readonly limitMs: number;
}

export const isRelated = ({ term, related }: Timescale, other: number): boolean =>
  other === term || related.some((relation) => relation.term === other);

/** Returns the signal groups of a stage whose nodes are registered and available. */
export const usableGroups = (
  { outlook, intersection }: Pick<GrantInput, 'outlook' | 'intersection'>,
  stage: Stage,
): Group[] => {
  const lit = new Set(litBy(stage));
  return intersection.groups.filter(({ id }) => {
    const holder = intersection.nodes?.[id] ?? '';
    const isEntered = outlook.state.entered?.some(({ node }) => node === holder);
    return lit.has(id) && isEntered && outlook.here.includes(holder);
  });
};

export const lightOf = (stage: Stage, { id }: Group) => ({
  group: id,
  permissive: !stage.green.includes(id),
});

/**
 * Returns the signal group's right on the newest timescale if it can be extended. A right whose
 * green has ended cannot be extended.
 */
export const extendableInterval = (
  { right, scale, outlook: { nowMs } }: GrantInput,
  light: Light,
  group: Group,
): Interval | undefined => {
  const own = right?.intervals.findLast(
    ({ group, term, released, byOrder }) =>
      group === light.group && term === scale.term && !released && !byOrder,
  );
  const isStill =
    own && own.permissive === light.permissive && own.untilMs - tailMs(group) > nowMs + AT_ONCE_MS;
  return isStill && own.untilMs >= (right?.last.greenUntilMs ?? 0) ? own : undefined;
};

/** Returns the right under which a signal group is currently green, if that green can continue. */
const litInterval = (
  { right, scale, outlook: { nowMs } }: GrantInput,
  light: Light,
  group: Group,
): Interval | undefined =>
  right?.intervals.find(
    (own) =>
      own.group === light.group &&
      own.term === scale.term &&
      own.permissive === light.permissive &&
      !own.released &&
      !own.byOrder &&
      own.fromMs <= nowMs &&
      own.untilMs - tailMs(group) > nowMs + AT_ONCE_MS,
  );

/** Returns the earliest time at which a signal group is clear of all conflicting rights. */
export const clearMs = (place: GrantInput, light: Light): number => {
  const { outlook, intersection, right } = place;
  const isTogether = isCompatible(intersection);
  const others = (right?.intervals ?? []).filter(
    (interval) => !isEmpty(interval) && !isTogether(light, interval),
  );
  return Math.max(outlook.nowMs, ...others.map((interval) => clearOf(outlook.state, interval)));
};

/**
 * Returns the earliest time at which a signal group can start a new green. A gap is required,
 * because adjacent rights are merged into one green.
 */
export const relightMs = ({ outlook, right, scale }: GrantInput, { group }: Light): number => {
  const own = (right?.intervals ?? []).filter((one) => one.group === group && !isEmpty(one));
  // Times on different timescales cannot be compared directly.
  const isHere = ({ term }: Interval) => term === scale.term;
  const greenEndMs = (one: Interval) =>
    isHere(one) ? one.untilMs + APART_MS : clearOf(outlook.state, one);
  return Math.max(Number.NEGATIVE_INFINITY, ...own.map(greenEndMs));
};

export type Light = Pick<Grant, 'group' | 'permissive'>;

/**
 * Returns a stage that gives signal group `group` a protected green. If the intersection defines no
 * such stage, creates one for that group alone.
 */
export const stageFor = ({ stages, groups }: Intersection, group: string): Stage | undefined =>
  stages.find(({ green }) => green.includes(group)) ??
  (groups.some(({ id }) => id === group) ? { id: group, green: [group] } : undefined);

/**
 * Returns the time until which the green of `groups` can be granted now. The result is limited by
 * the grant increment, the planned end and the horizon.
 */
export const endOf = (
  { outlook: { nowMs, timing }, intersection, limitMs }: GrantInput,
  groups: readonly Group[],
  { least, planned }: { least: number; planned: number },
): number => {
  const longestMs = Math.max(0, ...groups.map(tailMs));
  const enoughMs = nowMs + minAheadMs(intersection, timing) + PIECE_MS;
  const wanted = Math.max(least, Math.min(planned, enoughMs));
  return Math.min(wanted, limitMs - longestMs);
};

/**
 * Returns a start time that no existing right of these signal groups uses. A right is identified by
 * its start time, so a new right must not reuse the start time of a released one.
 */
export const uniqueStartMs = (
  { right, scale }: GrantInput,
  lights: readonly { readonly group: Group }[],
  startMs: number,
): number => {
  const isTaken = right?.intervals.some(
    (one) =>
      one.fromMs === startMs &&
      one.term === scale.term &&
      lights.some(({ group }) => group.id === one.group),
  );
  return isTaken ? startMs + APART_MS : startMs;
};

export interface StageRequest {
  readonly stage: Stage;
  readonly endMs: (startMs: number) => number;
  readonly groups: readonly Group[];
  readonly fromMs: number;
  /** The minimum lead time before the stage can start. */
  readonly soonMs?: number;
  /** The id of the preemption for which the stage starts immediately. */
  readonly call?: string;
  /** The plan and the transit call that determined the stage's duration. */
  readonly by?: Pick<RightOfWay['last'], 'plan' | 'call'>;
}

export const grantStage = (
  place: GrantInput,
  { stage, endMs, groups, fromMs, soonMs = COMMIT_MS, call, by = {} }: StageRequest,
): GrantRights | undefined => {
  const { outlook, intersection } = place;
  const lights = groups.map((group) => {
    const light = lightOf(stage, group);
    const own =
      call === undefined
        ? extendableInterval(place, light, group)
        : litInterval(place, light, group);
    return { group, light, own, clearMs: Math.max(clearMs(place, light), relightMs(place, light)) };
  });
  const starting = lights.filter(({ own }) => !own);
  const soonestMs = Math.max(
    fromMs,
    outlook.nowMs + soonMs,
    ...starting.map(({ clearMs: clear }) => clear),
  );
  const startMs = uniqueStartMs(place, starting, soonestMs);
  const redAmberMs = Math.max(0, ...starting.map(({ group }) => (group.redAmberS ?? 0) * 1000));
  const greenMs = startMs + redAmberMs;
  const least = greenMs + minGreenMs(intersection, { ...stage }) + LATE_MS;
  const plannedMs = Math.max(least, endMs(greenMs));
  const greenUntilMs = endOf(place, groups, { least, planned: plannedMs });
  if (greenUntilMs < least) return undefined;
  const words = { ...by, ...(call !== undefined && { call }) };
  const grants = lights.map(({ group, light, own }) => ({
    ...light,
    fromMs: own?.fromMs ?? startMs,
    untilMs: greenUntilMs + tailMs(group),
    ...(words.call !== undefined && { call: words.call }),
  }));
  const last = { stage: stage.id, fromMs: startMs, greenUntilMs, plannedMs, ...words };
  return grantCommand(place, last, grants);
};

export const grantCommand = (
  { outlook: { nowMs, present }, intersection, scale }: GrantInput,
  last: GrantRights['last'],
  grants: Grant[],
): GrantRights => ({
  kind: 'right.grant',
  intersection: intersection.id,
  term: scale.term,
  nowMs,
  present: nodesOf(intersection).flatMap((node) => {
    const sinceMs = present[node];
    return sinceMs === undefined ? [] : [{ node, sinceMs }];
  }),
  last,
  grants,
});
