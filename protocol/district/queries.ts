/** Queries on a district, such as which nodes serve an intersection and which groups a stage lights. */
import type { Intersection, Stage } from './district.ts';

/** The nodes that serve an intersection, sorted by id. */
export const nodesOf = (intersection: Intersection): string[] =>
  intersection.node !== undefined
    ? [intersection.node]
    : [...new Set(Object.values(intersection.nodes ?? {}))].sort();

/** Whether several nodes serve the intersection. Then each green needs a committed right of way. */
export const isShared = (intersection: Intersection): boolean => nodesOf(intersection).length > 1;

/** The intersection that a node serves, if any. */
export const intersectionOf = (
  { intersections }: { readonly intersections: readonly Intersection[] },
  node: string,
): Intersection | undefined =>
  intersections.find((intersection) => nodesOf(intersection).includes(node));

/** The groups that are green in a stage, protected and permissive. */
export const litBy = (stage: Stage): string[] => [...stage.green, ...(stage.permissive ?? [])];

/**
 * The groups whose protected green cannot go on as a permissive one from one stage to the next,
 * because a movement that they then yield to starts there. Who was let in under protection is still
 * inside, so these groups pass through amber and red.
 */
export const losingProtection = (
  { yields }: Pick<Intersection, 'yields'>,
  from: Stage,
  to: Stage,
): string[] => {
  const lit = litBy(to);
  const isYielding = (group: string, other: string) =>
    yields.some(([a, b]) => a === group && b === other);
  return (to.permissive ?? []).filter(
    (group) =>
      from.green.includes(group) &&
      lit.some((other) => {
        const otherYields = to.permissive?.includes(other) && isYielding(other, group);
        return isYielding(group, other) && !otherYields;
      }),
  );
};

/** The street of a lane: SUMO numbers the lanes of one. */
export const streetOf = (lane: string): string => lane.replace(/_\d+$/, '');

/** Long enough to get a detector repaired on a working day. */
const FORCED_HOURS = 24;

/** The longest time for which people can force a sensor or an input, in milliseconds. */
export const forcedMsMax = ({ forcedHoursMax = FORCED_HOURS }: { forcedHoursMax?: number }) =>
  forcedHoursMax * 3_600_000;
