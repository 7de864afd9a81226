/**
 * The time that a plan gives each signal group. Minimum times count per signal group, not per
 * stage, so a split may be arbitrarily short if its groups are also green in a neighbouring stage.
 */
import type { Group, Intersection, Stage } from './district.ts';
import type { IntersectionPlan } from './plan.ts';
import { type ClearanceOptions, findGroupsLosingProtection, greenGroupsOf } from './queries.ts';
import { hasPair, statedIntergreenS } from './signal-rules.ts';

/** A run of consecutive stages of a plan in which a signal group stays green. */
export interface GreenWindow {
  readonly group: Group;
  /** Indexes of the splits, in the order in which they run. */
  readonly splits: readonly number[];
  /** Sum of the splits. */
  readonly lengthS: number;
  /** Leading interval, minimum green and intergreen to the next stage. */
  readonly requiredS: number;
}

/** Returns the stages of a plan in order, or undefined if the intersection lacks one of them. */
export const resolvePlanStages = (
  { stages }: Intersection,
  { splits }: IntersectionPlan,
): Stage[] | undefined => {
  const found = splits.flatMap(({ stage }) => stages.find(({ id }) => id === stage) ?? []);
  return found.length === splits.length ? found : undefined;
};

/** Returns the time for which the crossings among `starting` hold a turn that yields to them. */
export const computeLeadS = (
  { groups, yields }: Intersection,
  turn: Group,
  starting: readonly string[],
): number =>
  Math.max(
    0,
    ...groups.map(({ id, leadingIntervalS }) =>
      leadingIntervalS && starting.includes(id) && hasPair(yields, turn.id, id)
        ? leadingIntervalS
        : 0,
    ),
  );

/**
 * Returns the longest intergreen from a signal group to the conflicting groups of the next stage.
 * Red-amber counts only as part of a matrix entry, because plans that omit it have to remain valid.
 */
const computeExitS = (intersection: Intersection, group: Group, next: Stage): number => {
  const pairs = [...intersection.conflicts, ...intersection.yields];
  const clearanceS = group.amberS + group.redClearanceS;
  const intergreensS = greenGroupsOf(next)
    .filter((id) => hasPair(pairs, group.id, id) || hasPair(pairs, id, group.id))
    .map((id) => statedIntergreenS(intersection, group.id, id) ?? clearanceS);
  return intergreensS.length > 0 ? Math.max(...intergreensS) : clearanceS;
};

/**
 * Returns the windows of all signal groups. A signal group that is always green or always red has
 * none, and neither has any group of a plan with an unknown stage.
 */
export const listGreenWindows = (
  intersection: Intersection,
  planned: IntersectionPlan,
  options?: ClearanceOptions,
): GreenWindow[] => {
  const stages = resolvePlanStages(intersection, planned) ?? [];
  const changes = stages.map((stage, k) => {
    const next = stages[(k + 1) % stages.length] ?? stage;
    const interrupted = findGroupsLosingProtection(intersection, stage, next, options);
    const green = greenGroupsOf(stage);
    const continuing = greenGroupsOf(next).filter(
      (id) => green.includes(id) && !interrupted.includes(id),
    );
    return { next, green, continuing };
  });
  return changes.flatMap(({ green }, first) => {
    const starting = green.filter((id) => !changes.at(first - 1)?.continuing.includes(id));
    const ahead = changes.map((_, n) => (first + n) % changes.length);
    return intersection.groups.flatMap((group): GreenWindow[] => {
      if (!starting.includes(group.id)) return [];
      const last = ahead.findIndex((k) => !changes[k]?.continuing.includes(group.id));
      const splits = ahead.slice(0, last + 1);
      const next = changes[(first + last) % changes.length]?.next;
      if (!next) return [];
      const lengthS = splits.reduce((sum, k) => sum + (planned.splits[k]?.splitS ?? 0), 0);
      const requiredS =
        computeLeadS(intersection, group, starting) +
        group.minGreenS +
        computeExitS(intersection, group, next);
      return [{ group, splits, lengthS, requiredS }];
    });
  });
};

/**
 * Returns the windows that are too short for their signal group, except those of `onCall`
 * crossings, which may overrun. Of several groups with the same window, only the one that needs the
 * most time is returned.
 */
export const findShortWindows = (
  intersection: Intersection,
  planned: IntersectionPlan,
  options?: ClearanceOptions,
): GreenWindow[] => {
  const short = listGreenWindows(intersection, planned, options)
    .filter(({ group }) => !(group.kind === 'pedestrian' && group.onCall))
    .filter(({ lengthS, requiredS }) => lengthS < requiredS - 1e-6)
    .sort((a, b) => a.requiredS - b.requiredS);
  return [...new Map(short.map((window) => [window.splits.join(), window])).values()].sort(
    (a, b) => (a.splits[0] ?? 0) - (b.splits[0] ?? 0),
  );
};

/** Describes a window that is too short. The text belongs to the first split of the window. */
export const describeShortWindow = (
  { group, splits, lengthS, requiredS }: GreenWindow,
  planned: IntersectionPlan,
): string => {
  const stages = splits.map((k) => planned.splits[k]?.stage).join(', ');
  const given = `${+lengthS.toFixed(3)} s${splits.length > 1 ? ` for the stages ${stages}` : ''}`;
  return `${given} is less than the sum of minimum green and intergreen of ${group.id} (${+requiredS.toFixed(3)} s); lengthen the split`;
};
